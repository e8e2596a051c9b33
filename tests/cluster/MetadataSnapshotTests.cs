using Compat.Cluster.Tests.Brokers;
using Compat.Cluster.Tests.Workloads;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Cluster.Tests;

/// <summary>
/// A start reads the metadata from a snapshot and the log behind it. What the disk has of topics that only the log knows is theirs,
/// also while no leader has said yet how much of that log is committed.
/// </summary>
public class MetadataSnapshotTests
{
    private const string Topic = "made-after-the-snapshot";
    private const int Records = 30;

    [Fact]
    public async Task Records_of_topics_made_after_the_last_snapshot_outlive_a_restart_of_all()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(settings: new Dictionary<string, string>
        {
            ["metadata.log.max.record.bytes.between.snapshots"] = "20000",
        });
        using (IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = cluster.Bootstrap }).Build())
        {
            // Enough records of metadata for a snapshot, and then too few for another one.
            await admin.CreateTopicsAsync([new TopicSpecification { Name = "many", NumPartitions = 300, ReplicationFactor = 1 }]);
            await Wait.UntilAsync(() => cluster.Nodes.All(HasSnapshot), "every node has a snapshot");
            await admin.CreateTopicsAsync([new TopicSpecification { Name = Topic, NumPartitions = 1, ReplicationFactor = 3 }]);
        }

        await ProduceAsync(cluster);
        foreach (ClusterNode node in cluster.Nodes)
        {
            node.Kill();
        }

        await cluster.StartAllAsync();

        Assert.Equal(Enumerable.Range(0, Records), await Task.Run(() => ReadAsync(cluster)));
        Assert.DoesNotContain(cluster.Nodes.SelectMany(node => Directory.GetDirectories(node.DataDirectory)), name => name.EndsWith("-stray", StringComparison.Ordinal));
    }

    private static bool HasSnapshot(ClusterNode node) =>
        Directory.GetFiles(Path.Combine(node.DataDirectory, "__cluster_metadata-0"), "*.checkpoint").Any(name => !Path.GetFileName(name).StartsWith("00000000000000000000-", StringComparison.Ordinal));

    private static async Task ProduceAsync(ProcessCluster cluster)
    {
        using IProducer<Null, int> producer = new ProducerBuilder<Null, int>(new ProducerConfig { BootstrapServers = cluster.Bootstrap, Acks = Acks.All }).Build();
        await Task.WhenAll(Enumerable.Range(0, Records).Select(value => producer.ProduceAsync(Topic, new Message<Null, int> { Value = value })));
    }

    private static async Task<List<int>> ReadAsync(ProcessCluster cluster)
    {
        using IConsumer<Null, int> consumer = new ConsumerBuilder<Null, int>(new ConsumerConfig { BootstrapServers = cluster.Bootstrap, GroupId = "reader", EnableAutoCommit = false }).Build();
        TopicPartition partition = new(Topic, 0);
        long end = (await PartitionEnds.OfAsync(consumer, Topic, partitions: 1, Wait.Limit))[0];
        consumer.Assign(new TopicPartitionOffset(partition, Offset.Beginning));
        List<int> values = [];
        while (values.Count < end && consumer.Consume(Wait.Limit) is { } record)
        {
            values.Add(record.Message.Value);
        }

        return values;
    }
}
