using System.Text.Json;
using Compat.Cluster.Tests.Brokers;
using Compat.Cluster.Tests.Workloads;
using Confluent.Kafka;

namespace Compat.Cluster.Tests;

/// <summary>Consumers read from the replica in their own rack (KIP-392), which saves the way to the leader's.</summary>
public class NearbyReplicaTests
{
    private const string Topic = "nearby";
    private const int Partitions = 3;

    [Fact]
    public async Task A_consumer_reads_all_partitions_from_the_broker_in_its_rack()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(
            settings: new Dictionary<string, string> { ["replica.selector.class"] = "org.apache.kafka.common.replica.RackAwareReplicaSelector" },
            settingsOf: id => new Dictionary<string, string> { ["broker.rack"] = $"rack-{id}" });
        Metadata metadata = await RoundTrip.AssertAsync(cluster.Bootstrap, Topic, Partitions, [1, 2, 3]);
        Assert.Equal([1, 2, 3], metadata.Topics.Single().Partitions.Select(partition => partition.Leader).Order());

        int[] readFrom = [];
        using IConsumer<Null, string> consumer = new ConsumerBuilder<Null, string>(new ConsumerConfig
        {
            BootstrapServers = cluster.Bootstrap,
            GroupId = "near",
            ClientRack = "rack-2",
            StatisticsIntervalMs = 100,
        }).SetStatisticsHandler((_, json) => readFrom = SourcesIn(json)).Build();
        consumer.Assign(Enumerable.Range(0, Partitions).Select(partition => new TopicPartitionOffset(Topic, partition, Offset.Beginning)));
        int records = 0;
        await Wait.UntilAsync(
            () =>
            {
                records += consumer.Consume(TimeSpan.FromMilliseconds(10)) is null ? 0 : 1;
                return records == RoundTrip.RecordsAPartition * Partitions && readFrom.SequenceEqual([2, 2, 2]);
            },
            () => $"all is read from broker 2, but {records} records are from {string.Join(", ", readFrom)}\n{cluster.Output}");
    }

    /// <summary>The brokers that each partition is fetched from.</summary>
    private static int[] SourcesIn(string statistics)
    {
        using JsonDocument document = JsonDocument.Parse(statistics);
        return !document.RootElement.GetProperty("topics").TryGetProperty(Topic, out JsonElement topic) ? [] :
        [
            .. topic.GetProperty("partitions").EnumerateObject().Where(partition => partition.Name != "-1")
                .Select(partition => partition.Value.GetProperty("broker").GetInt32()),
        ];
    }
}
