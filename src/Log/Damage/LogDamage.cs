using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log.Damage;

/// <summary>What is known of one log's damage, and whether readers must give it up. It is thread-safe.</summary>
/// <param name="log">The log.</param>
/// <param name="context">The services that all logs share.</param>
/// <param name="folder">The log's folder.</param>
/// <param name="holes">The ranges before the end that the start has missed.</param>
/// <param name="lostEnds">The ends that the log has lost at this start or an earlier one.</param>
/// <param name="unknownResults">The transactions that may have lost their marker.</param>
internal sealed class LogDamage(PartitionLog log, LogContext context, LogFolder folder, LostOffsets[] holes, LostOffsets[] lostEnds, UnknownResults unknownResults)
{
    private static readonly TimeSpan RemedyInterval = TimeSpan.FromMinutes(1);

    // Both are replaced, never changed, and nearly always empty.
    private volatile LostOffsets[] _holes = holes;
    private volatile LostOffsets[] _lostEnds = lostEnds;

    // The timestamp of the last remedy in the broker's log; long.MinValue if there was none.
    private long _remedyLoggedAt = long.MinValue;

    /// <summary>Whether damage in this log would stay, because no other replica can be whole.</summary>
    public bool IsFinal => !log.HasOtherReplicas || IsTolerated;

    /// <summary>Whether the replica serves with damage, because no whole copy exists.</summary>
    public bool IsTolerated
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>The transactions that may have lost their marker.</summary>
    public UnknownResults UnknownResults => unknownResults;

    /// <summary>Whether a replay reports a loss that a start has found. It does so even if the log has no record.</summary>
    public bool HasKnownLosses => FindKnownLosses(log.LogStartOffset).Count > 0;

    /// <summary>
    /// Reports that a read has failed. A concurrent truncation can cause that too, so only <see cref="Check"/> is proof. Later reads verify
    /// the suspected segments again.
    /// </summary>
    /// <param name="offset">The offset that was read; null if it is unknown.</param>
    public void Suspect(long? offset)
    {
        SegmentList segments = log.Segments;
        foreach (Segment segment in offset is { } known ? segments.AsSpan().Slice(Math.Max(0, segments.FloorIndex(known)), 1) : segments.AsSpan())
        {
            segment.Verified.Clear();
        }

        context.OnDamageSuspected?.Invoke(log, offset);
    }

    /// <summary>Reads segments with their checksums, and logs the first damage.</summary>
    /// <param name="offset">An offset of the one segment to read; null for all segments.</param>
    /// <param name="gaps">Gets the valid batches.</param>
    /// <param name="cancellation">Ends the check between two segments.</param>
    /// <returns>Null if the log has changed so that the result is void.</returns>
    public bool? Check(long? offset, OffsetGaps? gaps = null, CancellationToken cancellation = default)
    {
        int cuts = log.Cuts;
        LogOffsetMetadata end = log.End;
        SegmentList segments = log.Segments;
        int first = Math.Max(0, segments.FloorIndex(offset ?? log.LogStartOffset));
        int last = offset is null ? segments.Count - 1 : first;
        for (int index = first; index <= last; index++)
        {
            cancellation.ThrowIfCancellationRequested();
            Segment segment = segments[index];
            try
            {
                string? damage = SegmentCheck.FindDamage(segment, log.BoundsOf(segments, index, end), gaps);
                if (cuts != log.Cuts || log.IsClosed)
                {
                    return null;
                }

                if (damage is not null && Contains(segment))
                {
                    segment.Verified.Clear();
                    LogMessages.DamageFound(context.Logger, segment, damage);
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

    /// <summary>The first offset from which a follower at this offset could not go on; null if all later batches are valid.</summary>
    /// <exception cref="StorageFullException">The process has no file handle left.</exception>
    /// <exception cref="ObjectDisposedException">A segment was closed meanwhile.</exception>
    public long? FindFrom(long offset, CancellationToken cancellation)
    {
        LogOffsetMetadata end = log.End;
        SegmentList segments = log.Segments;
        long from = Math.Max(offset, log.LogStartOffset);
        for (int index = Math.Max(0, segments.FloorIndex(from)); index < segments.Count && from < end.Offset; index++)
        {
            cancellation.ThrowIfCancellationRequested();
            if (SegmentCheck.FindDamagedOffset(segments[index], log.BoundsOf(segments, index, end), from) is { } damage)
            {
                return damage;
            }
        }

        return null;
    }

    /// <summary>Reports the damage at which a read begins.</summary>
    /// <returns>The reader's error, and the offsets that it cannot read.</returns>
    public (ErrorCode Code, long From, long To) Refuse(long offset, DamagedRange damage, SegmentBounds bounds, bool isConsumer)
    {
        long from = Math.Min(damage.FromOffset, offset);
        long to = Math.Max(offset + 1, Math.Min(damage.ToOffset, bounds.EndOffset));
        return (Refuse(from, to, isConsumer, isFinal: Report(damage, bounds)), from, to);
    }

    /// <summary>The error for a consumer that has reached a range of <see cref="UnknownResults"/>.</summary>
    public ErrorCode RefuseUnknown(LostOffsets range) => Refuse(range.From, range.To, isConsumer: true, IsFinal);

    /// <summary>Returns whether the damage stays. The verified ranges remain valid, because none of them covers it.</summary>
    public bool Report(DamagedRange damage, SegmentBounds bounds)
    {
        if (damage.IsOldFormat)
        {
            return true;
        }

        bool isFinal = IsFinal;
        context.OnDamageSuspected?.Invoke(log, bounds.BaseOffset);
        return isFinal;
    }

    /// <summary>Whether an offset is missing here, and another replica may have it.</summary>
    public bool IsInHealableHole(long offset)
    {
        foreach (LostOffsets hole in _holes)
        {
            if (hole.From <= offset && offset < hole.To && hole.To >= log.LogStartOffset)
            {
                return !IsFinal;
            }
        }

        return false;
    }

    /// <summary>The offset at which the log began before it lost its first segments; null if no such loss has set its start.</summary>
    public long? FindLostStart()
    {
        foreach (LostOffsets hole in _holes)
        {
            if (hole.To == log.LogStartOffset && hole.To == log.FirstSegmentOffset)
            {
                return hole.From;
            }
        }

        return null;
    }

    /// <summary>The losses that a replay from an offset passes, in their order.</summary>
    public Queue<LostOffsets> FindKnownLosses(long fromOffset)
    {
        // A lost first segment has moved the log start past its hole.
        long start = log.LogStartOffset;
        long first = fromOffset <= start ? 0 : fromOffset;
        IEnumerable<LostOffsets> losses = _holes.Where(hole => hole.To >= start).Concat(FindLostEnds().Where(lost => lost.From >= start));
        return new Queue<LostOffsets>(losses.Where(lost => lost.From >= first).OrderBy(lost => lost.From));
    }

    /// <summary>Follows a truncation. The caller holds the log's lock.</summary>
    public void ForgetLossesAfter(long endOffset)
    {
        unknownResults.ForgetAfter(endOffset);
        _holes = Array.FindAll(_holes, hole => hole.To <= endOffset);
        _lostEnds = Array.ConvertAll(_lostEnds, lost => lost with { From = Math.Min(lost.From, endOffset) });
    }

    /// <summary>A follower gets the lost records again from its leader.</summary>
    public void ForgetLostEnds()
    {
        if (_lostEnds.Length > 0)
        {
            _lostEnds = [];
            context.Try(log, () => context.Storage.DeleteFile(folder.File(LogFiles.LostEnds.Name)));
        }
    }

    private LostOffsets[] FindLostEnds()
    {
        // A replica with a short log leads only if no other one has more, so its end is that of the partition.
        if (log.HasOtherReplicas)
        {
            return [];
        }

        return log.LoadReport.FormerEndOffset > 0 ? [new LostOffsets(0, LostOffsets.UnknownEnd), .. _lostEnds] : _lostEnds;
    }

    private ErrorCode Refuse(long from, long to, bool isConsumer, bool isFinal)
    {
        if (isConsumer && isFinal)
        {
            LogRemedy(from, to);
        }

        // At this error, every client asks for the leader again and retries without telling its application.
        return isConsumer && !isFinal ? ErrorCode.NotLeaderOrFollower : ErrorCode.CorruptMessage;
    }

    private void LogRemedy(long from, long to)
    {
        long last = Volatile.Read(ref _remedyLoggedAt);
        bool isDue = last == long.MinValue || context.Time.GetElapsedTime(last) >= RemedyInterval;
        if (!isDue || Interlocked.CompareExchange(ref _remedyLoggedAt, context.Time.GetTimestamp(), last) != last)
        {
            return;
        }

        (string topic, int partition) = (log.TopicPartition.Topic, log.TopicPartition.Partition);
        string skip = $"compat consumer-groups --bootstrap-server HOST:PORT --group GROUP --topic {topic}:{partition} --reset-offsets --to-offset {to} --execute";
        string delete = $$"""echo '{"version":1,"partitions":[{"topic":"{{topic}}","partition":{{partition}},"offset":{{to}}}]}'"""
            + " | compat delete-records --bootstrap-server HOST:PORT --offset-json-file /dev/stdin";
        LogMessages.ConsumersFail(context.Logger, log.TopicPartition, from, to - 1, skip, delete);
    }

    private bool Contains(Segment segment)
    {
        SegmentList segments = log.Segments;
        return segments.FloorIndex(segment.BaseOffset) is >= 0 and var index && segments[index] == segment;
    }
}
