using System.Globalization;
using Compat.Brokers.Views;
using Compat.Client.Peers;
using Compat.Log;
using Compat.Replication.Metadata;

namespace Compat.Brokers.Metrics;

/// <summary>kafka_brokers and kafka_topic_*: what kafka_exporter would ask this cluster for.</summary>
internal sealed class ClusterMetricSource : IMetricSource
{
    /// <summary>kafka_topic_partition_*.</summary>
    public static IEnumerable<IMetricSource> OfPartitions { get; } =
    [
        Family("kafka_topic_partition_current_offset", "High watermark of the partition.", partition => partition.Replica?.Log.EndFor(FetchIsolation.HighWatermark)),
        Family("kafka_topic_partition_oldest_offset", "First offset of the partition.", partition => partition.Replica?.Log.LogStartOffset),
        Family("kafka_topic_partition_leader", "Node that leads the partition.", partition => partition.Registration.Leader),
        Family("kafka_topic_partition_replicas", "Replicas of the partition.", partition => partition.ReplicaCount),
        Family("kafka_topic_partition_in_sync_replica", "Replicas of the partition that are in sync.", partition => partition.InSyncCount),
        Family("kafka_topic_partition_leader_is_preferred", "1 if the preferred replica leads.", partition => partition.IsLedByPreferredReplica ? 1 : 0),
        Family("kafka_topic_partition_under_replicated_partition", "1 if a replica is not in sync.", partition => partition.IsUnderReplicated ? 1 : 0),
    ];

    /// <inheritdoc/>
    public void Write(MetricWriter writer, ClusterState cluster)
    {
        WriteBrokers(writer, cluster.Brokers);
        writer.Gauge("kafka_topic_partitions", "Partitions of the topic.");
        foreach (TopicState topic in cluster.Topics)
        {
            writer.Sample("topic", topic.Name, topic.Partitions.Length);
        }
    }

    private static PartitionMetricSource Family(string name, string help, Func<PartitionState, double?> valueOf) =>
        new(name, help, cluster => cluster.Partitions, valueOf);

    private static void WriteBrokers(MetricWriter writer, BrokerRegistration[] brokers)
    {
        writer.Gauge("kafka_brokers", "Brokers in service.").Sample(brokers.Length);
        writer.Gauge("kafka_broker_info", "A broker in service.");
        foreach (BrokerRegistration broker in brokers)
        {
            foreach (BrokerEndpoint endpoint in broker.Endpoints.Take(1))
            {
                writer.Sample(
                    "id", broker.Id.ToString(CultureInfo.InvariantCulture),
                    "address", string.Create(CultureInfo.InvariantCulture, $"{endpoint.Host}:{endpoint.Port}"), 1);
            }
        }
    }
}
