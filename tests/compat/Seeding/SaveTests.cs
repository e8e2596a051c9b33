using System.Buffers.Binary;
using Compat.Clients.Tests.Drivers;
using Confluent.Kafka;

namespace Compat.Clients.Tests.Seeding;

/// <summary>compat save and compat restore, seen by real clients.</summary>
public class SaveTests
{
    [Fact]
    public async Task A_small_file_has_the_records_and_the_group_of_an_ephemeral_broker()
    {
        using var source = new SavingBroker();
        await source.StartAsync("--ephemeral");
        string[] values = [.. Enumerable.Range(0, 20_000).Select(index => $$"""{"id":{{index}},"customer":"customer-{{index * 7919 % 1000}}"}""".PadRight(235, '.'))];
        await Reference.CreateTopicAsync(source.Bootstrap, "orders", 1, ("retention.ms", "123456789"));
        await Reference.ProduceAsync(source.Bootstrap, "orders", values);
        await CommitAsync(source, "billing", 5000);
        using (IAdminClient admin = Reference.Admin(source.Bootstrap))
        {
            await admin.DeleteRecordsAsync([new TopicPartitionOffset("orders", 0, 7)]);
        }

        string file = source.PathOf("state.tar.zst");
        Assert.StartsWith("Saved 1 topic, 1 partition and 1 group", await source.RunAsync("save", file, "--ephemeral"), StringComparison.Ordinal);

        Assert.InRange(new FileInfo(file).Length, 1, 1_000_000);
        using var target = new SavingBroker();
        await target.StartAsync("--ephemeral", "--from", file, "--override", "node.id=5");
        Assert.Equal(values[7..], await target.ReadAsync("orders"));
        Assert.Equal(5000, (await Reference.CommittedAsync(target.Bootstrap, "billing", "orders", 1))[0]);
        Assert.Equal("123456789", await Reference.TopicConfigAsync(target.Bootstrap, "orders", "retention.ms"));
    }

    [Fact]
    public async Task A_transaction_is_whole_although_markers_are_missing()
    {
        using var source = new SavingBroker();
        await source.StartAsync();
        await Reference.CreateTopicAsync(source.Bootstrap, "orders", 2);
        using (IProducer<Null, string> producer = source.Producer("shop"))
        using (IConsumer<Null, string> consumer = Consumer(source, "billing", GroupProtocol.Classic))
        {
            producer.BeginTransaction();
            await SendAsync(producer, "aborted");
            producer.AbortTransaction();
            producer.BeginTransaction();
            await SendAsync(producer, "committed");
            await SendAsync(producer, "committed", partition: 1);
            producer.SendOffsetsToTransaction([new TopicPartitionOffset("orders", 0, 3)], consumer.ConsumerGroupMetadata, Wait.Limit);
            producer.CommitTransaction();
        }

        await Wait.UntilAsync(() => !LastBatchOf(source, "__transaction_state").Contains("orders", StringComparison.Ordinal), "the commit is complete");
        source.Kill();

        // This is the moment at which only the first partition has its marker.
        foreach (string log in (string[])["orders-1", "__consumer_offsets", "__transaction_state"])
        {
            (string path, byte[] bytes, int last) = LogOf(source, log);
            await File.WriteAllBytesAsync(path, bytes[..last], TestContext.Current.CancellationToken);
        }

        await source.RunAsync("save", source.PathOf("state.tar.gz"));
        using var target = new SavingBroker();
        await target.StartAsync("--from", source.PathOf("state.tar.gz"));
        Assert.Equal(["committed"], await target.ReadAsync("orders", 0));
        Assert.Equal(["committed"], await target.ReadAsync("orders", 1));
        Assert.Equal(3, (await Reference.CommittedAsync(target.Bootstrap, "billing", "orders", 1))[0]);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Running_clients_continue_after_a_restore(int brokers)
    {
        using var broker = new SavingBroker();
        await broker.StartAsync("--brokers", $"{brokers}");
        await Reference.CreateTopicAsync(broker.Bootstrap, "orders", 1);
        using IProducer<Null, string> idempotent = broker.Producer();
        using IProducer<Null, string> transactional = broker.Producer("shop");
        using IConsumer<Null, string> classic = Consumer(broker, "classic", GroupProtocol.Classic);
        using IConsumer<Null, string> modern = Consumer(broker, "modern", GroupProtocol.Consumer);
        IConsumer<Null, string>[] consumers = [classic, modern];
        Array.ForEach(consumers, consumer => consumer.Subscribe("orders"));
        await SendAsync(idempotent, "a");
        await SendAsync(idempotent, "b");
        Array.ForEach(consumers, consumer => consumer.Commit(Expect(consumer, "a")));
        await broker.RunAsync("save", broker.PathOf("state.tar.zst"));
        await SendAsync(idempotent, "later");
        Array.ForEach(consumers, consumer => consumer.Commit(Expect(consumer, "b", "later")));
        await Reference.CreateTopicAsync(broker.Bootstrap, "other", 1);
        transactional.BeginTransaction();
        await SendAsync(transactional, "first half");
        string cluster = await ClusterIdAsync(broker);

        await broker.RunAsync("restore", broker.PathOf("state.tar.zst"));

        await SendAsync(idempotent, "c");
        await SendAsync(transactional, "second half");
        Assert.Throws<KafkaTxnRequiresAbortException>(() => transactional.CommitTransaction(Wait.Limit));
        transactional.AbortTransaction(Wait.Limit);
        transactional.BeginTransaction();
        await SendAsync(transactional, "d");
        transactional.CommitTransaction(Wait.Limit);
        foreach (IConsumer<Null, string> consumer in consumers)
        {
            // Until a member has joined again, it may read on from its old position.
            await Wait.UntilAsync(() => consumer.Consume(100)?.Message.Value == "b", "the member reads from the saved position");
            consumer.Commit(Expect(consumer, "c", "d"));
        }

        Assert.Equal(["a", "b", "c", "d"], await broker.ReadAsync("orders"));
        Assert.Equal(cluster, await ClusterIdAsync(broker));
        Assert.Equal(["orders"], TopicsOf(broker));

        await broker.RunAsync("restore", "--undo");
        Assert.Equal(["a", "b", "later"], await broker.ReadAsync("orders"));
        Assert.Equal(["orders", "other"], TopicsOf(broker));
    }

    [Fact]
    public async Task A_stopped_broker_is_restored_by_its_next_start_and_only_by_that()
    {
        using var broker = new SavingBroker();
        string first = broker.PathOf("first.tar.zst");
        await broker.StartAsync();
        await Reference.ProduceAsync(broker.Bootstrap, "orders", ["a"]);
        await Reference.ProduceAsync(broker.Bootstrap, "prices", ["1"]);
        await broker.RunAsync("save", first);
        await Reference.ProduceAsync(broker.Bootstrap, "orders", ["b"]);
        await broker.StopAsync();

        await broker.RunAsync("restore", first);
        await broker.RunAsync("save", broker.PathOf("pending.tar"));
        await broker.StartAsync();
        await Reference.ProduceAsync(broker.Bootstrap, "orders", ["c"]);
        using (IAdminClient admin = Reference.Admin(broker.Bootstrap))
        {
            await admin.DeleteTopicsAsync(["prices"]);
        }

        broker.Kill();
        await broker.RunAsync("restore", "--add", broker.PathOf("pending.tar"));
        await broker.StartAsync();
        Assert.Equal(["a", "c"], await broker.ReadAsync("orders"));
        Assert.Equal(["1"], await broker.ReadAsync("prices"));

        byte[] bytes = await File.ReadAllBytesAsync(first, TestContext.Current.CancellationToken);
        await File.WriteAllBytesAsync(first, bytes[..^9], TestContext.Current.CancellationToken);
        (int code, _, string error) = await broker.TryRunAsync("restore", first);
        Assert.Equal(1, code);
        Assert.StartsWith($"compat restore: {first}: ", error, StringComparison.Ordinal);
        Assert.Equal(["a", "c"], await broker.ReadAsync("orders"));
        Assert.Equal(
            ["before-restore-1.tar.zst", "before-restore.tar.zst"],
            Directory.GetFiles(broker.DataDirectory, "*restore*").Select(Path.GetFileName).Order(StringComparer.Ordinal));
    }

    private static Task<DeliveryResult<Null, string>> SendAsync(IProducer<Null, string> producer, string value, int partition = 0) =>
        producer.ProduceAsync(new Confluent.Kafka.TopicPartition("orders", partition), new() { Value = value }).WaitAsync(Wait.Limit);

    private static IConsumer<Null, string> Consumer(SavingBroker broker, string group, GroupProtocol protocol) => new ConsumerBuilder<Null, string>(new ConsumerConfig
    {
        BootstrapServers = broker.Bootstrap,
        GroupId = group,
        GroupProtocol = protocol,
        EnableAutoCommit = false,
        AutoOffsetReset = AutoOffsetReset.Earliest,
        ReconnectBackoffMaxMs = 200,
        HeartbeatIntervalMs = protocol == GroupProtocol.Classic ? 200 : null,
    }).SetLogHandler((_, _) => { }).Build();

    private static ConsumeResult<Null, string> Expect(IConsumer<Null, string> consumer, params string[] values)
    {
        ConsumeResult<Null, string>[] results = Array.ConvertAll(values, _ => consumer.Consume(Wait.Limit));
        Assert.Equal(values, results.Select(result => result?.Message.Value));
        return results[^1];
    }

    private static async Task CommitAsync(SavingBroker broker, string group, long offset)
    {
        using IAdminClient admin = Reference.Admin(broker.Bootstrap);
        await admin.AlterConsumerGroupOffsetsAsync([new ConsumerGroupTopicPartitionOffsets(group, [new TopicPartitionOffset("orders", 0, offset)])]);
    }

    private static async Task<string> ClusterIdAsync(SavingBroker broker)
    {
        using IAdminClient admin = Reference.Admin(broker.Bootstrap);
        return (await admin.DescribeClusterAsync()).ClusterId;
    }

    private static string[] TopicsOf(SavingBroker broker)
    {
        using IAdminClient admin = Reference.Admin(broker.Bootstrap);
        return [.. admin.GetMetadata(Wait.Limit).Topics.Select(topic => topic.Topic).Where(name => name[0] != '_').Order(StringComparer.Ordinal)];
    }

    /// <summary>The only segment with records among the partitions with a prefix, and the position of its last batch.</summary>
    private static (string Path, byte[] Bytes, int Last) LogOf(SavingBroker broker, string prefix)
    {
        string path = Directory.GetDirectories(broker.DataDirectory, $"{prefix}*").SelectMany(folder => Directory.GetFiles(folder, "*.log")).Single(file => new FileInfo(file).Length > 0);
        byte[] bytes = File.ReadAllBytes(path);
        int last = 0;
        int recordsEnd = bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1;
        for (int next = 0; next < recordsEnd; next += 12 + BinaryPrimitives.ReadInt32BigEndian(bytes.AsSpan(next + 8)))
        {
            last = next;
        }

        return (path, bytes, last);
    }

    private static string LastBatchOf(SavingBroker broker, string prefix)
    {
        (_, byte[] bytes, int last) = LogOf(broker, prefix);
        return System.Text.Encoding.Latin1.GetString(bytes[last..]);
    }
}
