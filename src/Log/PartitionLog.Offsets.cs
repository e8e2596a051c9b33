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
    public OffsetByTimestamp EarliestOffset()
    {
        long start = LogStartOffset;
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
    /// <exception cref="IOException">The device fails.</exception>
    public OffsetByTimestamp? OffsetForTimestamp(long timestamp)
    {
        SegmentList segments = Volatile.Read(ref _segments);
        long start = LogStartOffset;
        for (int index = 0; index < segments.Count; index++)
        {
            Segment segment = segments[index];
            if (segment.SettledMaximum.Timestamp >= timestamp && FirstAtOrAfter(segment, timestamp, start) is { } found)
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
        Segment? latest = null;
        foreach (Segment segment in Volatile.Read(ref _segments).AsSpan())
        {
            latest = latest is null || segment.SettledMaximum.Timestamp > latest.SettledMaximum.Timestamp ? segment : latest;
        }

        TimestampOffset maximum = latest!.SettledMaximum;
        return maximum.Timestamp < 0 ? null : FirstInBatches(latest, maximum.Offset, maximum.Timestamp, start: 0);
    }

    /// <summary>The end offset of a leader epoch (KIP-101).</summary>
    public EpochEndOffset EndOffsetForEpoch(int leaderEpoch) => _epochs.EndOffsetFor(leaderEpoch, LogEndOffset);

    /// <summary>The leader epoch of the record at an offset, -1 when it is not known.</summary>
    public int EpochForOffset(long offset) => _epochs.EpochFor(offset);

    // The time index gives an offset below which all timestamps are lower. The scan of the batches starts there.
    private static OffsetByTimestamp? FirstAtOrAfter(Segment segment, long timestamp, long start) =>
        FirstInBatches(segment, Math.Max(segment.OffsetBelowTimestamp(timestamp), start), timestamp, start);

    private static OffsetByTimestamp? FirstInBatches(Segment segment, long fromOffset, long timestamp, long start)
    {
        int size = segment.Size;
        if (size == 0)
        {
            return null;
        }

        using SharedFile file = segment.Records.Acquire();
        // Scan the headers, and read a whole batch only if it can contain the record.
        Span<byte> buffer = stackalloc byte[BatchHeaderScanner.BufferSize];
        BatchHeaderScanner scanner = new(file.File, segment.StartOfSearch(fromOffset, size), size, buffer);
        while (scanner.MoveNext() || segment.TryPassDamage(file.File, size, buffer, ref scanner))
        {
            if (scanner.Current.MaxTimestamp < timestamp || scanner.Current.LastOffset < start)
            {
                continue;
            }

            using BatchReader reader = new(file.File, scanner.Position, scanner.NextPosition);
            if (reader.MoveNext() && FirstInBatch(reader.Current, timestamp, start) is { } found)
            {
                return found;
            }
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
