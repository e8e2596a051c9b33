namespace Compat.Log.Segments;

/// <summary>What a log knows about the batches of a segment without reading them.</summary>
/// <param name="BaseOffset">The segment's base offset.</param>
/// <param name="Size">The position at which the batches end.</param>
/// <param name="EndOffset">The base offset of the next segment, or the log end offset.</param>
/// <param name="EpochFor">The leader epoch of an offset, if the log's epochs are loaded.</param>
internal readonly record struct SegmentBounds(long BaseOffset, int Size, long EndOffset = long.MaxValue, Func<long, int>? EpochFor = null)
{
    /// <summary>An offset at which the log has ended at a flush; 0 if none is known.</summary>
    public long FlushedOffset { get; init; }

    /// <summary>The place of the first batch.</summary>
    public BatchPlace Start => new(0, BaseOffset);
}
