using Compat.Log.Damage;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log;

/// <summary>Keeps the records that a replica gives up.</summary>
public sealed partial class PartitionLog
{
    /// <summary>Like <see cref="TruncateTo"/>. Committed records are first copied to <c>.damaged</c> files, with a warning.</summary>
    /// <exception cref="IOException">The device fails. If it is only full, the log is unchanged.</exception>
    internal void TruncateAndKeepCommitted(long offset)
    {
        using Lock.Scope maintenance = _maintenanceLock.EnterScope();
        long highWatermark = HighWatermark;
        long first = Math.Max(offset, LogStartOffset);
        if (first < highWatermark && CopyFrom(first).Paths is [string file, ..])
        {
            LogMessages.CommittedTruncated(_context.Logger, TopicPartition, first, highWatermark - 1, file);
        }

        TruncateTo(offset);
    }

    // The maintenance lock is held.
    private DamagedFiles CopyFrom(long offset)
    {
        ThrowIfClosed();
        DamagedFiles copies = new(_context, _folder);
        SegmentList segments = Segments;
        for (int index = Math.Max(0, segments.FloorIndex(offset)); index < segments.Count; index++)
        {
            Segment segment = segments[index];
            (int position, long first) = offset > segment.BaseOffset ? segment.FindTruncationPoint(offset) : (0, segment.BaseOffset);
            try
            {
                if (position < segment.Size)
                {
                    copies.Add(segment, first, position);
                }
            }
            catch (IOException exception) when (exception is not StorageFullException && SegmentCheck.FindDamage(segment, segment.Size) is not null)
            {
                // The segment's file is gone or unreadable, so its copy has all that can be kept.
            }
        }

        copies.Flush();
        return copies;
    }
}
