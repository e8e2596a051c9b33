using System.Collections.Concurrent;
using System.Text;
using Compat.Client.Admin;
using Compat.Client.Producing;
using Compat.Clients.Tests.LostResponses;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Clients.Tests.LogShapes;

/// <summary>Writes the same batches to each partition of a replicated topic, and knows which records the partitions must have.</summary>
internal sealed class ShapedTopic(TableCluster cluster, string name)
{
    private static readonly TimeSpan SegmentAge = TimeSpan.FromMinutes(15);

    private readonly List<Written> _written = [];

    public static int[] Partitions { get; } = [.. Enumerable.Range(0, TableCluster.Partitions)];

    public string Name => name;

    /// <summary>Creates the topic. Its compaction starts with <see cref="CompactAsync"/>.</summary>
    public Task CreateAsync() => cluster.CreateTopicAsync(name, new Dictionary<string, string>
    {
        ["segment.ms"] = $"{(long)SegmentAge.TotalMilliseconds}",
        ["min.cleanable.dirty.ratio"] = "0",
        ["delete.retention.ms"] = "0",
    });

    /// <summary>A producer that sends only when it is flushed, so that each write becomes one batch.</summary>
    public Producer CreateProducer(bool isIdempotent = false, string? transactionalId = null, CompressionType codec = CompressionType.None) =>
        new(cluster.Admin, new ProducerOptions
        {
            IsIdempotent = isIdempotent || transactionalId is not null,
            TransactionalId = transactionalId,
            TransactionTimeout = 2 * Wait.Limit,
            Compression = Compression.Of(codec),
            Linger = Wait.Limit,
        });

    /// <summary>Writes one batch. A null value deletes its key.</summary>
    public Task WriteAsync(Producer producer, params (string Key, string? Value)[] records) => WriteAsync(producer, records, timestamp: null, isAborted: false);

    /// <summary>Writes a record of a transaction that will be aborted.</summary>
    public Task WriteDoomedAsync(Producer producer, string key) => WriteAsync(producer, [(key, "aborted")], timestamp: null, isAborted: true);

    /// <summary>Waits for the markers of a transaction's end, so that they precede the next write.</summary>
    public async Task EndAsync(Task ending)
    {
        await ending;
        await UntilEachLogAsync(
            async log => await cluster.Admin.ListOffsetAsync(new TopicPartition(name, log.Partition), OffsetRequests.Latest, readCommitted: true) == log.End,
            "has no open transaction");
    }

    public async Task DeleteBeforeAsync(int partition, string value)
    {
        long start = _written.Single(record => record.Partition == partition && record.Value == value).Offset;
        var results = await cluster.Admin.DeleteRecordsAsync([new TopicPartition(name, partition)], _ => start);
        Assert.Equal(start, results.Values.Single().OrThrow().LowWatermark);
        _written.RemoveAll(record => record.Partition == partition && record.Offset < start);
    }

    /// <summary>Closes the segment and waits until it has only the latest records and a number of markers.</summary>
    public async Task CompactAsync(int markers)
    {
        await using (Producer producer = CreateProducer())
        {
            long late = (TimeProvider.System.GetUtcNow() + (2 * SegmentAge)).ToUnixTimeMilliseconds();
            await WriteAsync(producer, [("roll", "begins the active segment")], late, isAborted: false);
        }

        Written[] latest = [.. _written.Where(record => !record.IsAborted).GroupBy(record => (record.Partition, record.Key)).Select(group => group.Last())];
        _written.RemoveAll(record => record.Value is null || !latest.Contains(record));
        await cluster.StartCompactionAsync(name);
        await UntilEachLogAsync(log => IsCompactedAsync(log, markers), "is compacted");
    }

    /// <summary>The records that a consumer must get, by partition and offset.</summary>
    public List<(int Partition, long Offset, string Value)> Expected(bool isCommitted) =>
        [.. _written.Where(record => !(isCommitted && record.IsAborted)).Select(record => (record.Partition, record.Offset, record.Value!)).Order()];

    public Task<ServedLog> LogAsync(int partition) => ServedLog.OfAsync(cluster.Admin, name, partition);

    private async Task WriteAsync(Producer producer, (string Key, string? Value)[] records, long? timestamp, bool isAborted)
    {
        ConcurrentQueue<Written> delivered = [];
        foreach (int partition in Partitions)
        {
            foreach ((string key, string? value) in records)
            {
                byte[]? bytes = value is null ? null : Encoding.ASCII.GetBytes(value);
                ProducerRecord record = new(name, Encoding.ASCII.GetBytes(key), ProducerRecord.BytesOf(bytes)) { Partition = partition, Timestamp = timestamp };
                await producer.SendAsync(record, delivery => delivered.Enqueue(new Written(partition, delivery.Offset, key, value, isAborted)));
            }
        }

        await producer.FlushAsync();
        await Wait.UntilAsync(() => delivered.Count == Partitions.Length * records.Length, "every record has its offset");
        _written.AddRange(delivered);
    }

    private async Task<bool> IsCompactedAsync(ServedLog log, int markers)
    {
        List<RecordBatch> batches = await log.ReadAsync();
        IEnumerable<long> offsets = batches.Where(batch => !batch.IsControl).SelectMany(ShapeCheck.OffsetsOf).Where(offset => offset >= log.Start);
        IEnumerable<long> expected = _written.Where(record => record.Partition == log.Partition).Select(record => record.Offset);
        return offsets.SequenceEqual(expected) && batches.Count(batch => batch.IsControl && batch.RecordCount > 0) == markers;
    }

    private async Task UntilEachLogAsync(Func<ServedLog, Task<bool>> condition, string what)
    {
        foreach (int partition in Partitions)
        {
            await Wait.UntilAsync(async () => await condition(await LogAsync(partition)), () => Task.FromResult($"{name}-{partition} {what}"));
        }
    }

    private sealed record Written(int Partition, long Offset, string Key, string? Value, bool IsAborted);
}
