using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Reading;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Tools.Reading;

/// <summary>Receives a record; false ends the scan.</summary>
internal delegate bool RecordVisitor(in Record record, FetchedRecords source);

/// <summary>A range of offsets in each partition of a topic.</summary>
internal sealed class TopicRanges(KafkaClient client, ReaderOptions options, LogWatch watch, CancellationToken cancellation)
{
    private const int MostToSort = 10_000;

    /// <summary>The offsets of a scan exist already, so a broker waits only where they have no records.</summary>
    private const int ScanWaitMs = 20;

    private List<OffsetRange> _ranges = [];

    /// <summary>Whether the records come from several partitions, and are few enough to be merged by time.</summary>
    public bool AreFewAndMixed => _ranges.Count(range => range.Size > 0) > 1 && _ranges.Sum(range => range.Size) <= MostToSort;

    /// <summary>Where the records after the ranges start. A partition that was added later has only such records.</summary>
    public long EndOf(TopicPartition partition) => _ranges.Find(range => range.Partition == partition)?.End ?? OffsetRequests.Earliest;

    /// <summary>Selects what the partitions hold now, between two times or from an offset.</summary>
    public async Task SelectAsync(List<TopicPartition> partitions, long? since, long? until, long? offset)
    {
        Dictionary<TopicPartition, long> ends = await watch.ReadEndsAsync(partitions, options.ReadCommitted);
        Dictionary<TopicPartition, long> starts = await OffsetsAsync(partitions, since ?? OffsetRequests.Earliest);
        Dictionary<TopicPartition, long> limits = until is { } time ? await OffsetsAsync(partitions, time) : ends;
        _ranges = partitions.ConvertAll(partition =>
        {
            long end = Math.Min(ends[partition], limits[partition]);
            return new OffsetRange(partition, Math.Min(Math.Max(starts[partition], offset ?? 0), end), end);
        });
    }

    /// <summary>Shrinks the ranges to the newest records of all partitions together.</summary>
    public async Task KeepLastAsync(long count)
    {
        if (_ranges.Sum(range => range.Size) <= count)
        {
            return;
        }

        // Transaction markers and compaction leave offsets without a record, so the search goes back in growing steps.
        Dictionary<TopicPartition, List<Mark>> tails = _ranges.ToDictionary(range => range.Partition, _ => new List<Mark>());
        List<OffsetRange> unread = count == 0 ? [] : _ranges;
        for (long step = count; unread.Count > 0; step *= 2)
        {
            Dictionary<TopicPartition, Queue<Mark>> found = unread.ToDictionary(range => range.Partition, _ => new Queue<Mark>());
            await ScanAsync(unread.ConvertAll(range => range with { Start = Math.Max(range.Start, range.End - step) }), (in record, source) =>
            {
                Queue<Mark> marks = found[source.Partition];
                marks.Enqueue(new Mark(source.Partition, record.Offset, record.Timestamp));
                return marks.Count <= count || marks.TryDequeue(out _);
            });
            unread.ForEach(range => AddOlder(tails[range.Partition], found[range.Partition]));
            unread = [.. unread.Select(range => range with { End = range.End - step }).Where(range => range.Size > 0 && tails[range.Partition].Count < count)];
        }

        Dictionary<TopicPartition, long> starts = [];
        foreach (Mark mark in tails.Values.SelectMany(tail => tail).OrderByDescending(mark => mark.Time).Take((int)Math.Min(count, int.MaxValue)))
        {
            starts[mark.Partition] = mark.Offset;
        }

        _ranges = _ranges.ConvertAll(range => range with { Start = starts.GetValueOrDefault(range.Partition, range.End) });
    }

    public Task ScanAsync(RecordVisitor visit, UncommittedRecords? uncommitted = null) => ScanAsync(_ranges, visit, uncommitted);

    /// <summary>Appends marks from the newest to the oldest. Their times never rise, so any number of the newest form the end of the partition.</summary>
    private static void AddOlder(List<Mark> tail, Queue<Mark> older)
    {
        foreach (Mark mark in older.Reverse())
        {
            tail.Add(tail is [.., var newer] && newer.Time < mark.Time ? mark with { Time = newer.Time } : mark);
        }
    }

    private async Task ScanAsync(List<OffsetRange> ranges, RecordVisitor visit, UncommittedRecords? uncommitted = null)
    {
        await using var reader = new PartitionReader(client, options with { MaxWaitMs = ScanWaitMs });
        Dictionary<TopicPartition, long> ends = [];
        foreach (OffsetRange range in ranges.Where(range => range.Size > 0))
        {
            reader.Assign(range.Partition, range.Start);
            ends[range.Partition] = range.End;
        }

        while (ends.Count > 0)
        {
            FetchedRecords records = await reader.ReadAsync(cancellation);
            watch.NoteRecords(records);
            long end = ends[records.Partition];
            uncommitted?.Observe(records, end);
            foreach (Record record in records)
            {
                if (record.Offset < end && !visit(record, records))
                {
                    return;
                }
            }

            if (records.NextOffset >= end || await IsTruncatedAsync(records, end))
            {
                ends.Remove(records.Partition);
                reader.Unassign(records.Partition);
            }
        }
    }

    /// <summary>A new leader's high watermark may only be behind. ListOffsets waits until it has caught up (KIP-207).</summary>
    private async Task<bool> IsTruncatedAsync(FetchedRecords records, long end)
    {
        if (records.NextOffset < records.HighWatermark
            || await client.ListOffsetAsync(records.Partition, OffsetRequests.Latest, cancellation: cancellation) >= end)
        {
            return false;
        }

        options.OnReset?.Invoke(records.Partition, records.NextOffset);
        return true;
    }

    /// <summary>The offset is the largest number if no record is as new as the timestamp.</summary>
    private async Task<Dictionary<TopicPartition, long>> OffsetsAsync(List<TopicPartition> partitions, long timestamp) =>
        (await client.ListOffsetsAsync(partitions, timestamp, options.ReadCommitted, cancellation)).Values
            .ToDictionary(result => result.Partition, result => result.OrThrow().Offset is >= 0 and var offset ? offset : long.MaxValue);

    private sealed record OffsetRange(TopicPartition Partition, long Start, long End)
    {
        public long Size => End - Start;
    }

    private sealed record Mark(TopicPartition Partition, long Offset, long Time);
}
