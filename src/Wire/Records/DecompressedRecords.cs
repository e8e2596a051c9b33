using System.Buffers;
using Compat.Wire.Records.Codecs;

namespace Compat.Wire.Records;

/// <summary>
/// The records of a compressed batch, decompressed on demand. Only the current record and the rest of its last chunk are in memory,
/// whatever the batch's decompressed size.
/// </summary>
/// <param name="batch">The batch.</param>
/// <param name="maxRecordBytes">The maximum size of a record.</param>
internal sealed class DecompressedRecords(in RecordBatch batch, int maxRecordBytes) : IDisposable
{
    private readonly CodecReader _reader = CodecReader.Open(batch.CompressionType, batch.Payload, int.MaxValue);
    private byte[] _buffer = [];
    private int _start;
    private int _end;
    private bool _isAtEnd;

    /// <summary>Whether more output follows. If so, the spans returned earlier are invalid.</summary>
    public bool HasMore() => !_isAtEnd && !_reader.ReadChunk().IsEmpty;

    /// <summary>Skips consumed bytes and returns the rest of the buffer, which has at least one whole record if any remains.</summary>
    /// <exception cref="WireFormatException">The bytes cannot be decompressed, or the record is too large.</exception>
    public ReadOnlySpan<byte> Skip(int count)
    {
        _start += count;
        while (!HasRecord())
        {
            Read();
        }

        return _buffer.AsSpan(_start, _end - _start);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _reader.Dispose();
        if (_buffer.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = [];
        }
    }

    private bool HasRecord()
    {
        ReadOnlySpan<byte> rest = _buffer.AsSpan(_start, _end - _start);
        if (_isAtEnd || rest.Length < RecordVarint.MaxSize32)
        {
            return _isAtEnd;
        }

        int position = 0;
        int size = RecordVarint.Read32(rest, ref position);
        return size <= maxRecordBytes
            ? size <= rest.Length - position
            : throw new WireFormatException($"A record has {size} bytes uncompressed, more than the limit of {maxRecordBytes}.");
    }

    private void Read()
    {
        ReadOnlySpan<byte> piece = _reader.ReadChunk();
        _isAtEnd = piece.IsEmpty;
        if (piece.Length > _buffer.Length - _end)
        {
            EnsureCapacity(piece.Length);
        }

        piece.CopyTo(_buffer.AsSpan(_end));
        _end += piece.Length;
    }

    private void EnsureCapacity(int size)
    {
        int left = _end - _start;
        byte[] buffer = _buffer;
        if (buffer.Length < (long)left + size)
        {
            buffer = ArrayPool<byte>.Shared.Rent((int)Math.Min(Math.Max((long)left + size, 2L * _buffer.Length), Array.MaxLength));
        }

        _buffer.AsSpan(_start, left).CopyTo(buffer);
        if (buffer != _buffer && _buffer.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
        }

        (_buffer, _start, _end) = (buffer, 0, left);
    }
}
