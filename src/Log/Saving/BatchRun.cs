using Compat.Platform.Files;
using Compat.Wire.Records;

namespace Compat.Log.Saving;

/// <summary>Adjacent intact batches in one segment of a <see cref="FrozenLog"/>.</summary>
public sealed class BatchRun
{
    private readonly FrozenSegment _segment;
    private readonly int _start;

    internal BatchRun(FrozenSegment segment, int start, long baseOffset)
    {
        _segment = segment;
        _start = start;
        BaseOffset = baseOffset;
    }

    /// <summary>The base offset of the first batch.</summary>
    public long BaseOffset { get; }

    /// <summary>The offset after the last batch.</summary>
    public long NextOffset { get; private set; }

    /// <summary>The size of the batches in bytes.</summary>
    public int Length { get; private set; }

    /// <summary>Reads at a position in the run, and returns the number of bytes read.</summary>
    public int Read(Span<byte> destination, long position)
    {
        using IStorageFile file = _segment.Open();
        return file.Read(destination, _start + position);
    }

    internal bool EndsAt(FrozenSegment segment, int position) => segment == _segment && position == _start + Length;

    internal void Add(in RecordBatch batch)
    {
        Length += batch.SizeInBytes;
        NextOffset = batch.NextOffset;
    }
}
