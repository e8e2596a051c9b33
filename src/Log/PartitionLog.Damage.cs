using Compat.Log.Damage;
using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log;

/// <summary>Finds damage.</summary>
public sealed partial class PartitionLog
{
    private static readonly TimeSpan RemedyInterval = TimeSpan.FromMinutes(1);

    // The timestamp of the last remedy in the broker's log; long.MinValue if there was none.
    private long _remedyLoggedAt = long.MinValue;

    /// <summary>Whether damage in this log would stay, because no other replica can be whole.</summary>
    public bool IsDamageFinal => !HasOtherReplicas || IsDamageTolerated;

    /// <summary>Whether the replica serves with damage, because no whole copy exists.</summary>
    internal bool IsDamageTolerated
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>
    /// Reports that a read has failed. A concurrent truncation can cause that too, so only <see cref="HasDamage"/> is proof. Later reads verify
    /// the suspected segments again.
    /// </summary>
    /// <param name="offset">The offset that was read; null if it is unknown.</param>
    internal void SuspectDamage(long? offset)
    {
        SegmentList segments = Segments;
        foreach (Segment segment in offset is { } known ? segments.AsSpan().Slice(Math.Max(0, segments.FloorIndex(known)), 1) : segments.AsSpan())
        {
            segment.Verified.Clear();
        }

        _context.OnDamageSuspected?.Invoke(this, offset);
    }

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
                string? damage = SegmentCheck.FindDamage(segment, BoundsOf(segments, index, end), gaps);
                if (cuts != Cuts || IsClosed)
                {
                    return null;
                }

                if (damage is not null && Contains(segment))
                {
                    segment.Verified.Clear();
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

    private LogReadResult Refuse(long offset, DamagedRange damage, SegmentBounds bounds, FetchIsolation isolation, LogOffsetMetadata end)
    {
        long from = Math.Min(damage.FromOffset, offset);
        long to = Math.Max(offset + 1, Math.Min(damage.ToOffset, bounds.EndOffset));
        bool isFinal = ReportDamage(damage, bounds);
        bool isConsumer = isolation != FetchIsolation.LogEnd;
        if (isConsumer && isFinal)
        {
            LogRemedy(from, to);
        }

        // At this error, every client asks for the leader again and retries without telling its application.
        ErrorCode code = isConsumer && !isFinal ? ErrorCode.NotLeaderOrFollower : ErrorCode.CorruptMessage;
        return Result(code, RecordsPayload.Empty, end, null) with { DamagedOffsets = (from, to) };
    }

    // Returns whether the damage stays. The verified ranges remain valid, because none of them covers it.
    private bool ReportDamage(DamagedRange damage, SegmentBounds bounds)
    {
        if (damage.IsOldFormat)
        {
            return true;
        }

        bool isFinal = IsDamageFinal;
        _context.OnDamageSuspected?.Invoke(this, bounds.BaseOffset);
        return isFinal;
    }

    private void LogRemedy(long from, long to)
    {
        long last = Volatile.Read(ref _remedyLoggedAt);
        bool isDue = last == long.MinValue || _context.Time.GetElapsedTime(last) >= RemedyInterval;
        if (!isDue || Interlocked.CompareExchange(ref _remedyLoggedAt, _context.Time.GetTimestamp(), last) != last)
        {
            return;
        }

        (string topic, int partition) = (TopicPartition.Topic, TopicPartition.Partition);
        string skip = $"compat consumer-groups --bootstrap-server HOST:PORT --group GROUP --topic {topic}:{partition} --reset-offsets --to-offset {to} --execute";
        string delete = $$"""echo '{"version":1,"partitions":[{"topic":"{{topic}}","partition":{{partition}},"offset":{{to}}}]}'"""
            + " | compat delete-records --bootstrap-server HOST:PORT --offset-json-file /dev/stdin";
        LogMessages.ConsumersFail(_context.Logger, TopicPartition, from, to - 1, skip, delete);
    }

    private bool Contains(Segment segment)
    {
        SegmentList segments = Segments;
        return segments.FloorIndex(segment.BaseOffset) is >= 0 and var index && segments[index] == segment;
    }
}
