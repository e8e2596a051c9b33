using Compat.Platform.Files;
using Compat.Wire.Records;

namespace Compat.Log.Segments;

/// <summary>
/// Checks the header fields that the checksum does not cover: the base offset and the leader epoch. Compaction and imports leave gaps, so
/// only a contradiction with other batches proves damage.
/// </summary>
/// <param name="file">The segment's file.</param>
/// <param name="bounds">The segment.</param>
/// <param name="start">The place of the first batch to check.</param>
internal sealed class BatchOrder(IStorageFile file, SegmentBounds bounds, BatchPlace start)
{
    private int _suspectEnd;

    /// <summary>The place after the last accepted batch.</summary>
    public BatchPlace Place { get; private set; } = start;

    /// <summary>The first position at which an intact batch can begin, if the one at <see cref="Place"/> is damaged.</summary>
    public int ResumePosition => Math.Max(Place.Position, _suspectEnd) + 1;

    /// <summary>Whether the batch after the refused one may be the damaged one instead.</summary>
    public bool IsNextSuspect => _suspectEnd > Place.Position;

    /// <summary>Verifies the checksum of the batch at <see cref="Place"/>, and then calls <see cref="Accept"/>.</summary>
    public string? Verify(in RecordBatch batch) => batch.IsCrcValid() ? Accept(batch.Header) : DescribeWrongChecksum(batch.Header);

    /// <summary>Advances past the batch at <see cref="Place"/>, whose checksum is valid.</summary>
    /// <returns>Why the batch cannot be the next one; null if it can.</returns>
    public string? Accept(in RecordBatchHeader batch)
    {
        int end = Place.Position + (int)batch.SizeInBytes;
        bool isOutside = batch.BaseOffset < Place.NextOffset || batch.LastOffsetDelta < 0
            || batch.BaseOffset - bounds.BaseOffset > int.MaxValue - batch.LastOffsetDelta;
        if (isOutside || (batch.BaseOffset > Place.NextOffset && IsRaised(batch, end)))
        {
            return $"a batch has the offsets {batch.BaseOffset} to {batch.LastOffset} where {Place.NextOffset} is next";
        }

        if (batch.PartitionLeaderEpoch != Place.LeaderEpoch && HasWrongEpoch(batch, end))
        {
            return $"the batch at offset {batch.BaseOffset} has the wrong leader epoch {batch.PartitionLeaderEpoch}";
        }

        Place = new BatchPlace(end, batch.NextOffset, batch.PartitionLeaderEpoch);
        return null;
    }

    /// <summary>The problem of a batch whose checksum is wrong.</summary>
    public static string DescribeWrongChecksum(in RecordBatchHeader batch) => $"the batch at offset {batch.BaseOffset} has a wrong checksum";

    // A raised base offset leaves a gap before its batch, and an overlap after it.
    private bool IsRaised(in RecordBatchHeader batch, int end)
    {
        if (batch.NextOffset > bounds.EndOffset)
        {
            return true;
        }

        // No overlap can follow the last batch, also before zeros. But without its gap, it would end exactly where the log was flushed.
        if (HeaderAt(end) is not { } next)
        {
            return Place.NextOffset + batch.LastOffsetDelta + 1 == bounds.FlushedOffset;
        }

        // A next batch that leaves no room for this one is wrong itself.
        if (next.BaseOffset >= batch.NextOffset || next.BaseOffset <= Place.NextOffset + batch.LastOffsetDelta)
        {
            return false;
        }

        // The gap may be real and the next offset lowered instead. That leaves another gap, and then neither batch can be trusted.
        long following = HeaderAt(end + (int)next.SizeInBytes)?.BaseOffset ?? bounds.EndOffset;
        bool fillsGap = next.BaseOffset == Place.NextOffset + batch.LastOffsetDelta + 1;
        if (following != next.NextOffset && !(following == long.MaxValue && fillsGap))
        {
            _suspectEnd = end;
        }

        return true;
    }

    // The epoch file has no checksum, and epochs go back when older metadata is restored. So the file and the neighbors must all agree.
    private bool HasWrongEpoch(in RecordBatchHeader batch, int end)
    {
        int stored = batch.PartitionLeaderEpoch;
        int expected = bounds.EpochFor?.Invoke(batch.BaseOffset) ?? RecordBatch.NoPartitionLeaderEpoch;
        if (expected < 0 || stored == expected || stored == RecordBatch.NoPartitionLeaderEpoch)
        {
            return false;
        }

        return (stored > expected || Place.LeaderEpoch == expected) && HeaderAt(end)?.PartitionLeaderEpoch == expected;
    }

    private RecordBatchHeader? HeaderAt(int position)
    {
        BatchHeaderScanner scanner = new(file, position, bounds.Size, stackalloc byte[RecordBatch.HeaderSize]);
        return scanner.MoveNext() ? scanner.Current : null;
    }
}
