using System.Text;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Client.Reading;
using Compat.Testing;
using Compat.Wire;
using static Compat.Client.Tests.Clients;

namespace Compat.Client.Tests;

public class ProducerTests
{
    private static readonly ProducerOptions SmallBatches = new() { BatchBytes = 200 };

    [Fact]
    public async Task A_record_with_acks_0_fails_in_doubt_and_is_not_retried_if_its_connection_closes()
    {
        await using TestKafka kafka = await StartAsync();
        await using KafkaClient client = kafka.Connect();
        await using var producer = new Producer(client, ProducerOptions.From(Settings("acks=0")));
        KafkaFault fault = kafka.Faults.On(Api.Produce).Once().Close();
        Delivery lost = default;

        await producer.SendAsync(TextRecord("lost"), delivery => lost = delivery);

        await Assert.ThrowsAsync<KafkaException>(() => producer.FlushAsync());
        Assert.Equal(1, fault.Hits);
        Assert.True(lost.IsInDoubt);
        await client.WriteAsync(["next"]);
        Assert.Equal(["next"], await kafka.ValuesAsync());
    }

    /// <summary>The expected values are what Java's client computes.</summary>
    [Theory]
    [InlineData("21", -973932308)]
    [InlineData("abc", 479470107)]
    [InlineData("foobar", -790332482)]
    [InlineData("a-little-bit-long-string", -985981536)]
    public void Keys_hash_as_in_Java(string key, int hash)
    {
        Assert.Equal(hash, (int)Partitioner.Murmur2(Encoding.UTF8.GetBytes(key)));
        Assert.Equal((hash & int.MaxValue) % 7, Partitioner.PartitionOf(Encoding.UTF8.GetBytes(key), 7));
    }

    [Theory]
    [InlineData("acks=0")]
    [InlineData("acks=1")]
    [InlineData("compression.type=gzip")]
    [InlineData("compression.type=zstd")]
    public async Task Records_arrive_in_order(string setting)
    {
        await using TestKafka kafka = await StartAsync();
        await using KafkaClient client = kafka.Connect();
        await using var producer = new Producer(client, ProducerOptions.From(Settings(setting, "batch.size=500")));
        await producer.SendAsync(Numbers(1000));
        await producer.FlushAsync();
        Assert.Equal(Numbers(1000), (await kafka.Topic(Topic).ShouldHaveAsync(1000)).Select(record => record.Value));
    }

    [Fact]
    public async Task Lost_responses_and_errors_neither_duplicate_nor_reorder()
    {
        await using TestKafka kafka = await StartAsync();
        await using KafkaClient client = kafka.Connect();
        KafkaFault[] faults =
        [
            kafka.Faults.On(Api.Produce).WithProbability(0.1, seed: 1).Times(5).LoseAnswer(),
            kafka.Faults.On(Api.Produce).WithProbability(0.1, seed: 2).Times(5).Answer(ErrorCode.NotEnoughReplicas),
            kafka.Faults.On(Api.Produce).WithProbability(0.1, seed: 3).Times(5).Close(),
        ];
        await using var producer = new Producer(client, SmallBatches);
        List<long> offsets = [];
        foreach (string value in Numbers(2000))
        {
            await producer.SendAsync(TextRecord(value), delivery => offsets.Add(delivery.Offset));
        }

        await producer.FlushAsync();
        Assert.Equal(Numbers(2000), await kafka.ValuesAsync());
        Assert.Equal(Numbers(2000), offsets.Select(offset => $"{offset}"));
        Assert.All(faults, fault => Assert.NotEqual(0, fault.Hits));
    }

    [Fact]
    public async Task A_batch_that_is_too_large_is_split_and_only_an_oversized_record_fails()
    {
        await using TestKafka kafka = await StartAsync(topicSettings: "max.message.bytes=500");
        await using KafkaClient client = kafka.Connect();
        await using var producer = new Producer(client, new ProducerOptions { Linger = TimeSpan.FromDays(1) });
        Delivery oversized = default;
        await producer.SendAsync(Numbers(200));
        await producer.SendAsync(TextRecord(new string('x', 600)), delivery => oversized = delivery);
        await producer.SendAsync(Numbers(200, first: 200));

        Assert.Equal(ErrorCode.MessageTooLarge, (await Assert.ThrowsAsync<KafkaException>(() => producer.FlushAsync())).Error);
        Assert.Equal((-1, ErrorCode.MessageTooLarge), (oversized.Offset, oversized.Error!.Error));
        Assert.Equal(Numbers(400), await kafka.ValuesAsync());
        await producer.FlushAsync();
    }

    [Fact]
    public async Task Sending_waits_while_the_buffer_is_full()
    {
        await using TestKafka kafka = await StartAsync();
        await using KafkaClient client = kafka.Connect();
        await using var producer = new Producer(client, new ProducerOptions { BufferBytes = 1500 });
        KafkaFault hold = kafka.Faults.On(Api.Produce).Hold();
        await producer.SendAsync(TextRecord(new string('a', 1000)));
        ValueTask second = producer.SendAsync(TextRecord(new string('b', 1000)));
        await hold.HitAsync();
        Assert.False(second.IsCompleted);
        hold.Release();
        await second;

        Assert.Equal(ErrorCode.MessageTooLarge, (await Assert.ThrowsAsync<KafkaException>(() => producer.ProduceAsync(TextRecord(new string('c', 2000))))).Error);
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, (await Assert.ThrowsAsync<KafkaException>(() => producer.ProduceAsync(TextRecord("d", partition: 1)))).Error);
        Assert.Equal(2, (await producer.ProduceAsync(TextRecord("e"))).Offset);
    }

    [Fact]
    public async Task Records_expire_with_their_cause_and_later_ones_are_delivered()
    {
        await using TestKafka kafka = await StartAsync();
        await using KafkaClient client = kafka.Connect();
        await client.WriteAsync(["first"]);
        await using var producer = new Producer(client, SmallBatches with { DeliveryTimeout = TimeSpan.Zero });
        await producer.ProduceAsync(TextRecord("second"));
        using (kafka.Faults.On(Api.Produce).Answer(ErrorCode.NotEnoughReplicas))
        {
            await producer.SendAsync(Numbers(100));
            KafkaException error = await Assert.ThrowsAsync<KafkaException>(() => producer.FlushAsync());
            Assert.Equal($"timed out after 0 ms: {First}: {ErrorCode.NotEnoughReplicas.Message()}", error.Message);
        }

        await producer.ProduceAsync(TextRecord("last"));
        Assert.Equal(["first", "second", "last"], await kafka.ValuesAsync());
    }

    [Fact]
    public async Task Keys_choose_partitions_and_other_records_stay_together_without_allocations()
    {
        await using TestKafka kafka = await StartAsync(partitions: 4);
        await using KafkaClient client = kafka.Connect();
        await using var producer = new Producer(client, new ProducerOptions { Linger = TimeSpan.FromDays(1) });
        await producer.SendAsync(new ProducerRecord(Topic, "abc"u8.ToArray(), null) { Headers = [new("h", "v"u8.ToArray())], Timestamp = 1_700_000_000_000 });
        ProducerRecord record = TextRecord("x", partition: null);
        await producer.SendAsync(record);
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < 300; i++)
        {
            await producer.SendAsync(record);
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 300 * 8);
        await producer.FlushAsync();
        IReadOnlyList<KafkaRecord> records = await kafka.Topic(Topic).ShouldHaveAsync(302);
        KafkaRecord keyed = records.Single(each => each.Key is not null);
        Assert.Equal((479470107 % 4, null, "v", 1_700_000_000_000), (keyed.Partition, keyed.Value, keyed.Header("h"), keyed.Timestamp.ToUnixTimeMilliseconds()));
        Assert.Single(records.Where(each => each.Key is null).DistinctBy(each => each.Partition));
    }

    [Fact]
    public async Task A_failed_transaction_is_aborted_and_a_fenced_producer_stays_fenced()
    {
        await using TestKafka kafka = await StartAsync(topicSettings: "max.message.bytes=500");
        await using KafkaClient client = kafka.Connect();
        var options = new ProducerOptions { TransactionalId = "t" };
        await using var producer = new Producer(client, options);
        await producer.ProduceAsync(TextRecord("aborted"));
        await producer.SendAsync([new string('x', 600)]);
        await Assert.ThrowsAsync<KafkaException>(() => producer.CommitAsync());
        await producer.AbortAsync();
        await producer.SendAsync(["a"]);
        await producer.CommitAsync();
        await producer.ProduceAsync(TextRecord("fenced"));

        await using var successor = new Producer(client, options);
        await successor.SendAsync(["b"]);
        await successor.CommitAsync();
        await Assert.ThrowsAsync<KafkaException>(() => producer.CommitAsync());
        await Assert.ThrowsAsync<KafkaException>(() => producer.AbortAsync());
        await using PartitionReader reader = client.Reader(OffsetRequests.Earliest, "isolation.level=read_committed");
        Assert.Equal(["a", "b"], await reader.TakeAsync(2));
    }

    [Fact]
    public async Task Closing_fails_undelivered_records()
    {
        await using TestKafka kafka = await StartAsync();
        await using KafkaClient client = kafka.Connect();
        var producer = new Producer(client, new ProducerOptions());
        KafkaFault hold = kafka.Faults.On(Api.Produce).Hold();
        Task<Delivery> pending = producer.ProduceAsync(TextRecord("a"));
        await hold.HitAsync();
        await producer.DisposeAsync();
        Assert.Contains("the producer was closed", (await Assert.ThrowsAsync<KafkaException>(() => pending)).Message);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => producer.ProduceAsync(TextRecord("b")));
    }
}
