using Compat.Brokers.Views;
using Compat.Log;

namespace Compat.Brokers.Metrics;

/// <summary>Partitions and their replicas.</summary>
internal static class ReplicaMetrics
{
    private const string Prefix = "kafka_server_replicamanager_";

    /// <summary>Kafka gives a coordinator this much time beyond the longest transaction timeout.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(5);

    /// <summary>The families with a sample for each partition. Each is a separate source, so that a large page is sent in pieces.</summary>
    public static MetricSource[] OfPartitions() =>
    [
        OfLed("underreplicated", "1 if fewer replicas are in sync than the replication factor.", partition => partition.IsBelowReplicationFactor ? 1 : 0),
        OfLed("underminisr", "1 if fewer replicas are in sync than min.insync.replicas.", partition => partition.SpareInSyncCount < 0 ? 1 : 0),
        OfLed("atminisr", "1 if exactly min.insync.replicas are in sync.", partition => partition.SpareInSyncCount == 0 ? 1 : 0),
        OfLed("replicascount", "Replicas of the partition.", partition => partition.ReplicaCount),
        OfLed("insyncreplicascount", "Replicas of the partition that are in sync.", partition => partition.InSyncCount),
        OfLed("laststableoffsetlag", "Offsets below the high watermark that readers of committed records wait for, because a transaction is open.", partition => partition.UnstableCount),
        OfAll("current_offset", "High watermark of the partition.", partition => partition.Replica?.Log.EndFor(FetchIsolation.HighWatermark)),
        OfAll("oldest_offset", "First offset of the partition.", partition => partition.Replica?.Log.LogStartOffset),
        OfAll("leader", "Node that leads the partition.", partition => partition.Registration.Leader),
        OfAll("replicas", "Replicas of the partition.", partition => partition.ReplicaCount),
        OfAll("in_sync_replica", "Replicas of the partition that are in sync.", partition => partition.InSyncCount),
        OfAll("leader_is_preferred", "1 if the preferred replica leads.", partition => partition.IsLedByPreferredReplica ? 1 : 0),
        OfAll("under_replicated_partition", "1 if a replica is not in sync.", partition => partition.IsUnderReplicated ? 1 : 0),
    ];

    /// <summary>kafka_server_replicamanager_*: this broker's replicas, and the followers of those that it leads.</summary>
    public static void Write(MetricWriter writer, ClusterState cluster, MetadataEvents events)
    {
        PartitionState[] led = cluster.Led;
        writer.Gauge(Prefix + "partitioncount", "Replicas on this broker.").Sample(cluster.LocalCount);
        writer.Gauge(Prefix + "offlinereplicacount", "Replicas of this broker whose log cannot be used.").Sample(cluster.OfflineReplicaCount);
        writer.Gauge(Prefix + "underreplicatedpartitions", "Partitions led here with fewer replicas in sync than the replication factor.")
            .Sample(led.Count(partition => partition.IsBelowReplicationFactor));
        writer.Gauge(Prefix + "underminisrpartitioncount", "Partitions led here with fewer replicas in sync than min.insync.replicas.")
            .Sample(led.Count(partition => partition.SpareInSyncCount < 0));
        writer.Gauge(Prefix + "atminisrpartitioncount", "Partitions led here with exactly min.insync.replicas in sync.")
            .Sample(led.Count(partition => partition.SpareInSyncCount == 0));
        writer.Gauge(Prefix + "reassigningpartitions", "Partitions led here that are moving.").Sample(led.Count(partition => partition.Replica!.Registration.IsReassigning));
        writer.Counter(Prefix + "isrshrinks_total", "ISR shrinks of partitions led here.").Sample(events.IsrShrinks);
        writer.Counter(Prefix + "isrexpands_total", "ISR expansions of partitions led here.").Sample(events.IsrExpands);
    }

    /// <summary>Dashboards count brokers by these series, so a dedicated controller must not have them.</summary>
    public static void WriteBroker(MetricWriter writer, ClusterState cluster)
    {
        const int Running = 3;
        writer.Gauge("kafka_server_kafkaserver_brokerstate", "State of the broker; 3 is running.").Sample(Running);
        writer.Gauge(Prefix + "leadercount", "Partitions this broker leads.").Sample(cluster.Led.Length);
    }

    /// <summary>The producer state of this broker's replicas.</summary>
    public static void WriteProducers(MetricWriter writer, ClusterState cluster, TimeSpan maxTransactionTimeout, DateTimeOffset now)
    {
        long lateBeforeMs = (now - maxTransactionTimeout - Grace).ToUnixTimeMilliseconds();
        PartitionLog[] logs = [.. cluster.Partitions.Select(partition => partition.Replica?.Log).OfType<PartitionLog>()];
        writer.Gauge(Prefix + "produceridcount", "Idempotent and transactional producers that partitions remember.").Sample(logs.Sum(log => (long)log.ProducerCount));
        writer.Gauge(Prefix + "partitionswithlatetransactionscount", "Partitions with a transaction that has been open for longer than the maximum timeout.")
            .Sample(logs.Count(log => log.OldestTransactionMs < lateBeforeMs));
    }

    private static MetricSource OfLed(string name, string help, Func<PartitionState, double?> valueOf) =>
        (writer, cluster) => WriteEach(writer.Gauge("kafka_cluster_partition_" + name, help), cluster.Led, valueOf);

    private static MetricSource OfAll(string name, string help, Func<PartitionState, double?> valueOf) =>
        (writer, cluster) => WriteEach(writer.Gauge("kafka_topic_partition_" + name, help), cluster.Partitions, valueOf);

    private static void WriteEach(MetricWriter writer, IEnumerable<PartitionState> partitions, Func<PartitionState, double?> valueOf)
    {
        foreach (PartitionState partition in partitions)
        {
            if (valueOf(partition) is { } value)
            {
                writer.Sample(partition.Topic, partition.Index, value);
            }
        }
    }
}
