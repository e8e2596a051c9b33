using System.Buffers;
using Compat.Platform.Files;
using Compat.Wire.Records;

namespace Compat.Log.Segments;

/// <summary>
/// Iterates over a segment's complete batches with large reads. They share one buffer, so each is valid until the next is read.
/// </summary>
/// <param name="file">The segment's file.</param>
/// <param name="position">Where the first batch begins.</param>
/// <param name="end">Where the last one ends.</param>
/// <param name="chunkBytes">The size of one read.</param>
/// <param name="onDispose">Releases the file, if it was acquired for this reader.</param>
internal sealed class BatchReader(IStorageFile file, int position, int end, int chunkBytes = BatchReader.ChunkBytes, Action? onDispose = null) : IDisposable
{
    /// <summary>The size of one read. A larger batch is read on its own.</summary>
    public const int ChunkBytes = 1 << 20;

    private byte[] _buffer = ArrayPool<byte>.Shared.Rent(Math.Clamp(end - position, RecordBatch.HeaderSize, Math.Max(chunkBytes, RecordBatch.HeaderSize)));
    private int _bufferStart;
    private int _bufferLength;
    private int _next = position;
    private BatchOrder? _order;

    /// <summary>The first position at which an intact batch can begin, after <see cref="Verify"/> has refused one.</summary>
    public int ResumePosition => _order?.ResumePosition ?? 0;

    /// <summary>The current batch.</summary>
    public RecordBatch Current { get; private set; }

    /// <summary>The start of the current batch.</summary>
    public int Position { get; private set; }

    /// <summary>The start of the next batch. Everything before it was read.</summary>
    public int NextPosition => _next;

    /// <summary>The position at which reading ends.</summary>
    public int End => end;

    /// <summary>Why the reader stopped early, or null.</summary>
    public string? Problem { get; private set; }

    /// <summary>Whether the reader stopped at a batch of the formats before magic 2, which Kafka 4 no longer writes.</summary>
    public bool IsOldMagic { get; private set; }

    /// <summary>Advances to the next batch; false at the end or at bytes that are not a complete batch.</summary>
    public bool MoveNext()
    {
        if (_next >= end || Problem is not null)
        {
            return false;
        }

        if (!TryFill(RecordBatch.HeaderSize))
        {
            return Stop("a batch header is cut off");
        }

        RecordBatchHeader header = RecordBatchHeader.Read(_buffer.AsSpan(_next - _bufferStart));
        if (header.Magic != RecordBatch.CurrentMagic)
        {
            // A torn header reads as zeros, which look like magic 0 but must not stop the startup.
            IsOldMagic = header.SizeInBytes > 0 && header.SizeInBytes <= end - _next && TryFill((int)header.SizeInBytes)
                && LegacyMessage.IsValid(_buffer.AsSpan(_next - _bufferStart, (int)header.SizeInBytes));
            return Stop($"a batch has magic {header.Magic}");
        }

        if (header.SizeInBytes < RecordBatch.HeaderSize || header.SizeInBytes > end - _next)
        {
            return Stop($"a batch claims {header.SizeInBytes} bytes of {end - _next}");
        }

        return TryFill((int)header.SizeInBytes) ? Take((int)header.SizeInBytes) : Stop("a batch is cut off");
    }

    /// <summary>Why the current batch is corrupt, or null. Call it once for each batch, because it compares neighbors.</summary>
    /// <param name="baseOffset">The lowest offset of the segment.</param>
    /// <param name="endOffset">The offset after the segment, if it is known.</param>
    /// <param name="epochFor">The leader epoch of an offset, if the log's epochs are loaded.</param>
    public string? Verify(long baseOffset, long endOffset = long.MaxValue, Func<long, int>? epochFor = null)
    {
        if (_order?.Place.Position != Position)
        {
            _order = new BatchOrder(file, new SegmentBounds(baseOffset, end, endOffset, epochFor), new BatchPlace(Position, _order?.Place.NextOffset ?? baseOffset));
        }

        return _order.Verify(Current);
    }

    public void Dispose()
    {
        ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = [];
        onDispose?.Invoke();
    }

    private bool Take(int size)
    {
        Current = new RecordBatch(_buffer.AsMemory(_next - _bufferStart, size));
        Position = _next;
        _next += size;
        return true;
    }

    private bool Stop(string problem)
    {
        Problem = problem;
        return false;
    }

    // Makes the bytes from the next batch on contiguous in the buffer.
    private bool TryFill(int count)
    {
        if (_next >= _bufferStart && _next + count <= _bufferStart + _bufferLength)
        {
            return true;
        }

        if (end - _next < count)
        {
            return false;
        }

        if (count > _buffer.Length)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = ArrayPool<byte>.Shared.Rent(count);
        }

        _bufferStart = _next;
        _bufferLength = file.Read(_buffer.AsSpan(0, Math.Min(_buffer.Length, end - _next)), _next);
        return _bufferLength >= count;
    }
}
