using Compat.Testing.Tests.Clients;
using Confluent.Kafka;

namespace Compat.Testing.Tests;

public sealed class ClusterMemoryTests
{
    private const string Setting = "log.dirs.memory.max.bytes";

    private static readonly byte[] Large = new byte[600_000];

    private static TestKafkaOptions Limited => new()
    {
        Settings = new Dictionary<string, string> { [Setting] = "1000000", ["log.segment.delete.delay.ms"] = "3600000" },
        OnWarning = _ => { },
    };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_full_cluster_warns_and_accepts_records_again_after_a_deletion(bool deletesTopic)
    {
        await using TestKafka kafka = await TestKafka.StartAsync(Limited);
        await kafka.Topic("first").ProduceBytesAsync(null, Large);

        // The limit must also apply to a restored copy.
        await kafka.RestoreAsync(await kafka.SnapshotAsync());
        Task<long> rejected = kafka.Topic("second").ProduceBytesAsync(null, Large);
        await kafka.WaitUntilAsync(() => kafka.Warnings.Count > 0);
        Assert.Matches($"limit of 1000000 bytes.*Raise the setting {Setting}", Assert.Single(kafka.Warnings));
        Assert.False(rejected.IsCompleted);

        await (deletesTopic ? kafka.DeleteTopicAsync("first") : kafka.EmptyTopicAsync("first"));

        Assert.Equal(0, await rejected);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Deleted_records_cause_no_rejection(int brokers)
    {
        await using TestKafka kafka = await TestKafka.StartAsync(Limited with { Brokers = brokers });
        await kafka.Topic("orders").ProduceBytesAsync(null, Large);
        await kafka.ResetAsync();
        Assert.True(kafka.StoredBytes < Large.Length);

        await kafka.Topic("orders").ProduceBytesAsync(null, Large);
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = kafka.BootstrapServers }).Build();
        await admin.DeleteRecordsAsync([new TopicPartitionOffset("orders", 0, Offset.End)]);
        await kafka.WaitUntilAsync(() => kafka.StoredBytes < Large.Length);

        await kafka.Topic("orders").ProduceBytesAsync(null, Large);
        await kafka.DeleteTopicAsync("orders");
        await kafka.WaitUntilAsync(() => kafka.StoredBytes < Large.Length);
        Assert.Empty(kafka.Warnings);
    }

    [Fact]
    public async Task A_reset_frees_a_follower_that_cannot_catch_up()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(Limited with { Brokers = 3 });
        await kafka.CreateTopicAsync("single", replicas: 1);
        await kafka.CreateTopicAsync("orders", replicas: 3);
        await kafka.MoveLeaderAsync("single", 0, kafka.Brokers[0]);
        await kafka.MoveLeaderAsync("orders", 0, kafka.Brokers[1]);
        await kafka.Topic("single").ProduceBytesAsync(null, Large);
        using IProducer<string, string> producer = kafka.CreateProducer(config => (config.Acks, config.EnableIdempotence) = (Acks.Leader, false));
        await producer.ProduceAsync("orders", new() { Value = new string('x', Large.Length) }, TestContext.Current.CancellationToken);
        await kafka.WaitUntilAsync(() => kafka.Warnings.Count > 0);

        await kafka.ResetAsync();

        Assert.True(kafka.StoredBytes < Large.Length);
        Assert.Equal(1, await kafka.Topic("orders").ProduceBytesAsync(null, Large));
    }

    [Fact]
    public async Task A_reset_aborts_a_transaction_whose_marker_does_not_fit()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(Limited);
        using IProducer<string, string> producer = kafka.CreateProducer(config => config.TransactionalId = "id");
        producer.InitTransactions(Eventually.Patience);
        producer.BeginTransaction();
        await producer.ProduceAsync("orders", new() { Value = new string('x', 980_000) }, TestContext.Current.CancellationToken);

        // Metadata may exceed the limit.
        await kafka.CreateTopicAsync("wide", partitions: 300);
        Assert.True(kafka.StoredBytes > 1_000_000);

        await kafka.ResetAsync();

        // The record and the marker precede it.
        Assert.Equal(2, await kafka.Topic("orders").ProduceBytesAsync(null, Large));
    }

    [Fact]
    public async Task Metadata_uses_the_reserve()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(Limited with { Settings = new Dictionary<string, string> { [Setting] = "1" } });

        await kafka.CreateTopicAsync("orders");
        await kafka.DeleteTopicAsync("orders");

        Assert.Empty(kafka.Warnings);
    }

    [Fact]
    public async Task A_disposed_cluster_keeps_no_data()
    {
        TestKafka kafka = await TestKafka.StartAsync();
        await kafka.Topic("orders").ProduceBytesAsync(null, Large);
        Assert.True(kafka.StoredBytes > Large.Length);

        await kafka.DisposeAsync();

        Assert.Equal(0, kafka.StoredBytes);
    }
}
