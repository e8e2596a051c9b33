using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Reading;
using Compat.Testing;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using static Compat.Client.Tests.Clients;

namespace Compat.Client.Tests;

public class ReaderTests
{
    [Fact]
    public async Task Partitions_take_turns_when_a_response_holds_one_batch()
    {
        await using TestKafka kafka = await StartAsync(partitions: 2);
        await using KafkaClient client = kafka.Connect();
        foreach (string value in Numbers(6))
        {
            await client.WriteAsync([value], partition: int.Parse(value) % 2);
        }

        await using PartitionReader reader = client.Reader(0, "fetch.max.bytes=1");
        reader.Assign(new TopicPartition(Topic, 1), OffsetRequests.Earliest);
        Assert.Equal(Numbers(6), await reader.TakeAsync(6));
    }

    [Fact]
    public async Task It_prefetches_one_response_and_a_seek_discards_it()
    {
        await using TestKafka kafka = await StartAsync();
        await using KafkaClient client = kafka.Connect();
        await client.WriteAsync(["a", "b"]);
        await client.WriteAsync(["c"]);
        await client.WriteAsync(["d"]);
        await using PartitionReader reader = client.Reader(1, "fetch.max.bytes=1");
        Assert.Equal(["b"], await reader.TakeAsync(1));
        await kafka.WaitUntilAsync(() => kafka.Traffic.Count(request => request.Api == Api.Fetch) == 2);
        reader.Assign(First, 3);
        Assert.Equal(["d"], await reader.TakeAsync(1));
        FetchedRecords end = await reader.ReadAsync();
        Assert.Equal((0, 4, 4), (end.Batches.Count, end.NextOffset, end.HighWatermark));
    }

    [Fact]
    public async Task An_offset_out_of_range_is_reset_or_reported()
    {
        await using TestKafka kafka = await StartAsync();
        await using KafkaClient client = kafka.Connect();
        await client.WriteAsync(["a"]);
        await using PartitionReader earliest = client.Reader(99, "auto.offset.reset=earliest");
        Assert.Equal(["a"], await earliest.TakeAsync(1));
        await using PartitionReader latest = client.Reader(99);
        Assert.Equal(1, (await latest.ReadAsync()).NextOffset);
        await using PartitionReader strict = client.Reader(99, "auto.offset.reset=none");
        KafkaException error = await Assert.ThrowsAsync<KafkaException>(() => strict.TakeAsync(1));
        Assert.Equal((ErrorCode.OffsetOutOfRange, First), (error.Error, error.Partition));
    }

    [Fact]
    public async Task After_a_truncation_it_continues_where_the_logs_diverge()
    {
        await using TestKafka kafka = await StartAsync();
        await using KafkaClient client = kafka.Connect();
        await client.WriteAsync(["kept"]);
        KafkaMoment moment = await kafka.SnapshotAsync();
        await client.WriteAsync(["lost", "lost too"]);
        await using PartitionReader reader = client.Reader();
        await using PartitionReader strict = client.Reader(0, "auto.offset.reset=none");
        await reader.TakeAsync(3);
        await strict.TakeAsync(3);

        await kafka.RestoreAsync(moment);
        await client.WriteAsync(Numbers(5));

        Assert.Equal(Numbers(5), await reader.TakeAsync(5));
        Assert.Contains("truncated at offset 1", (await Assert.ThrowsAsync<KafkaException>(() => strict.TakeAsync(1))).Message);
    }

    [Fact]
    public async Task Failures_are_retried_until_the_deadline_and_a_cancelled_call_loses_nothing()
    {
        await using TestKafka kafka = await StartAsync();
        await using KafkaClient client = kafka.Connect();
        await client.WriteAsync(["a"]);
        KafkaFault hold = kafka.Faults.On(Api.Fetch).Hold();
        await using PartitionReader reader = client.Reader(0);
        using var cancellation = new CancellationTokenSource();
        Task cancelled = reader.ReadAsync(cancellation.Token).AsTask();
        await hold.HitAsync();
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        hold.Release();
        Assert.Equal(["a"], await reader.TakeAsync(1));

        kafka.Faults.On(Api.Fetch).Times(2).Close();
        await client.WriteAsync(["b"]);
        await using PartitionReader retrying = client.Reader(1);
        Assert.Equal(["b"], await retrying.TakeAsync(1));

        await using KafkaClient impatient = kafka.Connect("default.api.timeout.ms=30", "request.timeout.ms=60000");
        await using var missing = new PartitionReader(impatient, new ReaderOptions());
        missing.Assign(new TopicPartition("missing", 0), 0);
        Assert.StartsWith("timed out after 30 ms: missing-0", (await Assert.ThrowsAsync<KafkaException>(() => missing.TakeAsync(1))).Message);
    }

    [Fact]
    public void A_corrupt_batch_is_reported()
    {
        using var builder = new RecordBatchBuilder();
        builder.Append(0, null, "value"u8.ToArray());
        byte[] batch = builder.Build();
        batch[^2] ^= 1;
        Assert.Contains("wrong checksum", Assert.Throws<KafkaException>(() => new FetchedRecords(First, 0, new FetchResponse.PartitionData { Records = batch })).Message);
    }
}
