using System.Buffers;
using Compat.Platform.Files;
using Compat.Wire.Records;

namespace Compat.Log.Segments;

/// <summary>Iterates over the headers of intact batches. The records only pass through a small buffer, for their checksum.</summary>
/// <param name="file">The segment's file.</param>
/// <param name="bounds">The segment.</param>
/// <param name="start">The place of the first batch.</param>
/// <param name="upTo">Batches that begin at or after this position are not read.</param>
internal sealed class BatchVerifier(IStorageFile file, SegmentBounds bounds, BatchPlace start, int upTo = int.MaxValue) : IDisposable
{
    // The bytes stay in the processor's cache between the read and the checksum.
    private const int BufferBytes = 128 << 10;

    // The checksum covers a batch from its attributes on.
    private const int ChecksumStart = 21;

    private readonly BatchOrder _order = new(file, bounds, start);
    private readonly byte[] _buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
    private readonly int _upTo = Math.Min(upTo, bounds.Size);
    private int _bufferStart;
    private int _bufferEnd;

    /// <summary>The current header.</summary>
    public RecordBatchHeader Current { get; private set; }

    /// <summary>The start of the current batch.</summary>
    public int Position { get; private set; }

    /// <inheritdoc cref="BatchOrder.Place"/>
    public BatchPlace Place => _order.Place;

    /// <inheritdoc cref="BatchOrder.ResumePosition"/>
    public int ResumePosition => _order.ResumePosition;

    /// <summary>Why the bytes at <see cref="Place"/> are no intact batch, or null.</summary>
    public string? Problem { get; private set; }

    /// <summary>Advances to the next batch; false at the end or at damage.</summary>
    public bool MoveNext()
    {
        if (Place.Position >= _upTo || Problem is not null)
        {
            return false;
        }

        Problem = VerifyNext();
        return Problem is null;
    }

    public void Dispose() => ArrayPool<byte>.Shared.Return(_buffer);

    private string? VerifyNext()
    {
        int position = Place.Position;
        if (_bufferEnd - position < RecordBatch.HeaderSize && Fill(position, _upTo) < RecordBatch.HeaderSize)
        {
            return $"a batch header is cut off at offset {Place.NextOffset}";
        }

        var header = RecordBatchHeader.Read(_buffer.AsSpan(position - _bufferStart));
        if (header.Magic != RecordBatch.CurrentMagic)
        {
            return $"a batch has magic {header.Magic} at offset {Place.NextOffset}";
        }

        if (header.SizeInBytes < RecordBatch.HeaderSize || header.SizeInBytes > bounds.Size - position)
        {
            return $"a batch claims {header.SizeInBytes} bytes of {bounds.Size - position} at offset {Place.NextOffset}";
        }

        uint crc = 0;
        int end = position + (int)header.SizeInBytes;
        for (int at = position + ChecksumStart; at < end; at = _bufferEnd)
        {
            if (at == _bufferEnd && Fill(at, Math.Max(end, _upTo)) == 0)
            {
                return $"a batch is cut off at offset {Place.NextOffset}";
            }

            crc = Crc32C.Append(crc, _buffer.AsSpan(at - _bufferStart, Math.Min(end, _bufferEnd) - at));
        }

        Current = header;
        Position = position;
        return crc == header.Crc ? _order.Accept(header) : BatchOrder.DescribeWrongChecksum(header);
    }

    private int Fill(int position, int neededEnd)
    {
        int wanted = Math.Clamp(neededEnd - position, RecordBatch.HeaderSize, BufferBytes);
        int read = file.Read(_buffer.AsSpan(0, Math.Min(wanted, bounds.Size - position)), position);
        _bufferStart = position;
        _bufferEnd = position + read;
        return read;
    }
}
