using Compat.Cluster.Tests.Brokers;
using Compat.Cluster.Tests.Workloads;
using Confluent.Kafka;

namespace Compat.Cluster.Tests;

/// <summary>Three processes with min.insync.replicas=1 lose their directories, and nobody types a command.</summary>
[Trait("Needs", "Time")]
public class LostDiskTests
{
    private const string Topic = "kept";
    private const string Group = "resuming";
    private const int Brokers = 3;

    [Fact]
    public async Task Each_directory_is_lost_in_turn_and_no_record_or_offset_with_it()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(Brokers, new Dictionary<string, string> { ["min.insync.replicas"] = "1" });
        await using Workload workload = new(() => cluster.Bootstrap, Topic, partitions: Brokers) { ReplicationFactor = Brokers };
        await workload.CreateTopicAsync();
        workload.Start();
        foreach (ClusterNode lost in cluster.Nodes)
        {
            await workload.ProgressAsync();
            Commit(cluster, offset: lost.Id);
            await InSyncAsync(cluster);

            // A paused process acknowledges nothing, so no broker becomes the only one with a record while the others end.
            foreach (ClusterNode node in cluster.Nodes)
            {
                node.Suspend();
            }

            foreach (ClusterNode node in cluster.Nodes)
            {
                node.Kill();
            }

            Directory.Delete(lost.DataDirectory, recursive: true);
            await cluster.StartAllAsync();

            await InSyncAsync(cluster);
            Assert.Equal(lost.Id, Committed(cluster));
        }

        await workload.ProgressAsync();
        Assert.Empty(await workload.FinishAsync());
    }

    private static IConsumer<Ignore, Ignore> NewConsumer(ProcessCluster cluster) =>
        new ConsumerBuilder<Ignore, Ignore>(new ConsumerConfig { BootstrapServers = cluster.Bootstrap, GroupId = Group, EnableAutoCommit = false }).Build();

    private static void Commit(ProcessCluster cluster, long offset)
    {
        using IConsumer<Ignore, Ignore> consumer = NewConsumer(cluster);

        // This waits for the group's coordinator, which a commit does not.
        consumer.Committed([new TopicPartition(Topic, 0)], Wait.Limit);
        consumer.Commit([new TopicPartitionOffset(Topic, 0, offset)]);
    }

    private static long Committed(ProcessCluster cluster)
    {
        using IConsumer<Ignore, Ignore> consumer = NewConsumer(cluster);
        return consumer.Committed([new TopicPartition(Topic, 0)], Wait.Limit).Single().Offset;
    }

    private static async Task InSyncAsync(ProcessCluster cluster)
    {
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = cluster.Bootstrap }).Build();
        await Wait.UntilAsync(
            () => admin.GetMetadata(Wait.Limit).Topics.SelectMany(topic => topic.Partitions).All(partition => partition.InSyncReplicas.Length == Brokers),
            () => $"all replicas are in sync\n{cluster.Output}");
    }
}
