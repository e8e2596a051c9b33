using Compat.Log.Epochs;
using Compat.Log.Segments;
using Compat.Wire.Records;

namespace Compat.Log;

/// <summary>Finding offsets by time and by leader epoch.</summary>
public sealed partial class PartitionLog
{
    /// <summary>The base offset of the first segment. It is below the log start offset if that segment still has deleted records.</summary>
    public long FirstSegmentOffset => Volatile.Read(ref _segments).First.BaseOffset;

    /// <summary>The log start offset and the epoch of its record, as ListOffsets returns for EARLIEST and EARLIEST_LOCAL.</summary>
    /// <exception cref="LogDamagedException">The first segment is lost, and another replica may have it.</exception>
    public OffsetByTimestamp EarliestOffset()
    {
        long start = LogStartOffset;
        if (Damage.IsInHealableHole(start - 1))
        {
            throw new LogDamagedException($"This replica of {TopicPartition} has lost its first records, and another replica may have them.");
        }

        int epoch = _epochs.Earliest is { } earliest && earliest.StartOffset <= start ? earliest.Epoch : RecordBatch.NoPartitionLeaderEpoch;
        return new OffsetByTimestamp(RecordBatch.NoTimestamp, start, epoch);
    }

    /// <summary>The first offsets of the segments that were last written by a time, descending. The log end leads them unless that time is past.</summary>
    /// <param name="timestamp">ms since 1970.</param>
    /// <exception cref="IOException">The device fails.</exception>
    public IEnumerable<long> SegmentOffsetsBefore(long timestamp)
    {
        SegmentList segments = Volatile.Read(ref _segments);
        long start = LogStartOffset;
        bool isReached = timestamp >= _context.NowMs;
        if (isReached)
        {
            yield return LogEndOffset;
        }

        for (int index = segments.Count - 1; index >= 0; index--)
        {
            isReached = isReached || segments[index].LastModifiedMs <= timestamp;
            if (isReached)
            {
                yield return Math.Max(segments[index].BaseOffset, start);
            }
        }
    }

    /// <summary>The first record at or after a timestamp, or null. The result is exact, because the record's batch is read.</summary>
    /// <param name="timestamp">ms since 1970.</param>
    /// <exception cref="IOException">The device fails, or the search meets damage while another replica may be whole.</exception>
    public OffsetByTimestamp? OffsetForTimestamp(long timestamp)
    {
        if (!Damage.IsFinal && Damage.HasKnownLosses)
        {
            throw new LogDamagedException($"This replica of {TopicPartition} has lost records of unknown times, and another replica may have them.");
        }

        LogOffsetMetadata end = Volatile.Read(ref _end);
        SegmentList segments = Volatile.Read(ref _segments);
        long start = LogStartOffset;
        for (int index = 0; index < segments.Count; index++)
        {
            Segment segment = segments[index];

            // A rebuilt index lacks the timestamps of damaged batches.
            if (segment.SettledMaximum.Timestamp < timestamp && (Damage.IsFinal || !segment.HasKnownDamage))
            {
                continue;
            }

            // The time index gives an offset below which all timestamps are lower. The scan of the batches starts there.
            long from = Math.Max(segment.OffsetBelowTimestamp(timestamp), start);
            if (FirstInBatches(segment, BoundsOf(segments, index, end), from, timestamp, start) is { } found)
            {
                return found;
            }
        }

        return null;
    }

    /// <summary>
    /// The first record with the highest timestamp in the log's files; null if there are no records. As in Kafka, it may be below the log
    /// start offset while its segment exists.
    /// </summary>
    /// <exception cref="IOException">The device fails.</exception>
    public OffsetByTimestamp? OffsetOfMaxTimestamp()
    {
        SegmentList segments = Volatile.Read(ref _segments);
        int latest = 0;
        for (int index = 1; index < segments.Count; index++)
        {
            latest = segments[index].SettledMaximum.Timestamp > segments[latest].SettledMaximum.Timestamp ? index : latest;
        }

        TimestampOffset maximum = segments[latest].SettledMaximum;

        // The maximum can belong to a batch whose append has not published the log end yet.
        SegmentBounds bounds = BoundsOf(segments, latest, Volatile.Read(ref _end));
        bounds = latest + 1 < segments.Count ? bounds : bounds with { EndOffset = long.MaxValue };
        return maximum.Timestamp < 0 ? null : FirstInBatches(segments[latest], bounds with { Size = segments[latest].Size }, maximum.Offset, maximum.Timestamp, start: 0);
    }

    /// <summary>The end offset of a leader epoch (KIP-101).</summary>
    public EpochEndOffset EndOffsetForEpoch(int leaderEpoch) => _epochs.EndOffsetFor(leaderEpoch, LogEndOffset);

    /// <summary>The leader epoch of the record at an offset, -1 when it is not known.</summary>
    public int EpochForOffset(long offset) => _epochs.EpochFor(offset);

    private OffsetByTimestamp? FirstInBatches(Segment segment, SegmentBounds bounds, long fromOffset, long timestamp, long start)
    {
        int cuts = segment.Records.Cuts;
        int limit = Math.Min(bounds.Size, segment.Size);
        if (limit == 0)
        {
            return null;
        }

        using SharedFile file = segment.Records.Acquire();
        IntactSearch search = new(segment, file.File, bounds, limit, cuts);
        for (long next = fromOffset; next < bounds.EndOffset && search.Find(next, maxBytes: 0, timestamp) is { } batches;)
        {
            if (batches.Damage is { } damage)
            {
                // Another replica may have an earlier record of that time than those that follow here.
                next = Damage.Report(damage, bounds) ? damage.ToOffset : throw new LogDamagedException($"{segment} is damaged from offset {damage.FromOffset} on.");
                continue;
            }

            using BatchReader reader = new(file.File, batches.Position, batches.Position + batches.FirstSize);
            if (!reader.MoveNext() || !reader.Current.IsCrcValid())
            {
                Damage.Suspect(segment.BaseOffset);
                throw new LogDamagedException($"A batch of {segment} has changed since it was written or verified.");
            }

            if (FirstInBatch(reader.Current, timestamp, start) is { } found)
            {
                return found;
            }

            next = reader.Current.NextOffset;
        }

        return null;
    }

    private static OffsetByTimestamp? FirstInBatch(in RecordBatch batch, long timestamp, long start) =>
        RecordTimes.FirstAtOrAfter(batch, timestamp, start) is { } found
            ? new OffsetByTimestamp(found.Timestamp, found.Offset, batch.PartitionLeaderEpoch)
            : null;

    /// <inheritdoc cref="RecordCounter.CountRecords"/>
    public void CountRecords(RecordCount count) => NewCounter().CountRecords(count);

    /// <inheritdoc cref="RecordCounter.OffsetsSince"/>
    public long OffsetsSince(long timestamp) => NewCounter().OffsetsSince(timestamp);

    /// <inheritdoc cref="RecordCounter.NewestTimestamp"/>
    public long NewestTimestamp() => NewCounter().NewestTimestamp();

    private RecordCounter NewCounter() => new(LogStartOffset, LogEndOffset, Segments);
}
