using Compat.Log.Damage;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log;

/// <summary>Finds damage.</summary>
public sealed partial class PartitionLog
{
    /// <summary>Whether damage in this log would stay, because no other replica can be whole.</summary>
    public bool IsDamageFinal => !HasOtherReplicas || IsDamageTolerated;

    /// <summary>Whether the replica serves with damage, because no whole copy exists.</summary>
    internal bool IsDamageTolerated
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>What the log lacked when it was opened.</summary>
    internal LogLoss LossAtOpen { get; }

    /// <summary>Whether no segment existed when the log was opened. Only the metadata can tell a new log from a lost one.</summary>
    internal bool IsNew { get; }

    /// <summary>The end offset that the checkpoints had for a log whose directory was missing; otherwise 0.</summary>
    internal long FormerEndOffset { get; set; }

    /// <summary>Whether the log is new although its log directory shows that it has existed. A crash can also precede a log's creation.</summary>
    internal bool HasLostFiles { get; set; }

    /// <summary>Reports that a read has failed. A concurrent truncation can cause that too, so only <see cref="HasDamage"/> is proof.</summary>
    /// <param name="offset">The offset that was read; null if it is unknown.</param>
    internal void SuspectDamage(long? offset) => _context.OnDamageSuspected?.Invoke(this, offset);

    /// <summary>Reads segments with their checksums, and logs the first damage.</summary>
    /// <param name="offset">An offset of the one segment to read; null for all segments.</param>
    /// <param name="gaps">Gets the valid batches.</param>
    /// <param name="cancellation">Ends the check between two segments.</param>
    /// <returns>Null if the log has changed so that the result is void.</returns>
    internal bool? HasDamage(long? offset, OffsetGaps? gaps = null, CancellationToken cancellation = default)
    {
        int cuts = Cuts;
        LogOffsetMetadata end = Volatile.Read(ref _end);
        SegmentList segments = Segments;
        int first = Math.Max(0, segments.FloorIndex(offset ?? LogStartOffset));
        int last = offset is null ? segments.Count - 1 : first;
        for (int index = first; index <= last; index++)
        {
            cancellation.ThrowIfCancellationRequested();
            Segment segment = segments[index];
            try
            {
                string? damage = SegmentCheck.FindDamage(segment, LimitOf(segment, end), gaps);
                if (cuts != Cuts || IsClosed)
                {
                    return null;
                }

                if (damage is not null && Contains(segment))
                {
                    LogMessages.DamageFound(_context.Logger, segment, damage);
                    return true;
                }
            }
            catch (ObjectDisposedException) when (!Contains(segment))
            {
                // Retention has removed the segment, or compaction has read it whole and replaced it.
            }
            catch (Exception exception) when (exception is ObjectDisposedException or StorageFullException)
            {
                return null;
            }
        }

        return false;
    }

    /// <summary>Whether a range of offsets has a readable batch. One after damage within the range is not found.</summary>
    /// <param name="from">The first offset of the range.</param>
    /// <param name="to">The offset after the range.</param>
    /// <exception cref="IOException">The device fails.</exception>
    internal bool HasBatchIn(long from, long to) => FindHeaderFrom(Math.Max(from, LogStartOffset))?.BaseOffset < to;

    private bool Contains(Segment segment)
    {
        SegmentList segments = Segments;
        return segments.FloorIndex(segment.BaseOffset) is >= 0 and var index && segments[index] == segment;
    }
}
