using System.Globalization;
using Compat.Brokers.Views;
using Compat.Replication.Metadata;

namespace Compat.Brokers.Metrics;

/// <summary>The cluster's brokers and topics.</summary>
internal static class ClusterMetrics
{
    /// <summary>kafka_brokers and kafka_topic_partitions, as kafka_exporter reports them.</summary>
    public static void Write(MetricWriter writer, ClusterState cluster)
    {
        writer.Gauge("kafka_brokers", "Brokers in service.").Sample(cluster.Brokers.Length);
        writer.Gauge("kafka_broker_info", "A broker in service.");
        foreach (BrokerRegistration broker in cluster.Brokers)
        {
            if (broker.Endpoints is [var endpoint, ..])
            {
                writer.Sample("id", broker.Id.ToString(CultureInfo.InvariantCulture), "address", string.Create(CultureInfo.InvariantCulture, $"{endpoint.Host}:{endpoint.Port}"), 1);
            }
        }

        writer.Gauge("kafka_topic_partitions", "Partitions of the topic.").Samples("topic", cluster.Topics, topic => topic.Name, topic => topic.Partitions.Length);
    }

    /// <summary>kafka_controller_*.</summary>
    public static void WriteController(MetricWriter writer, ClusterState cluster, bool isActive, MetadataEvents events)
    {
        const string Prefix = "kafka_controller_kafkacontroller_";
        writer.Gauge(Prefix + "activecontrollercount", "1 if this node is the active controller.").Sample(isActive ? 1 : 0);
        writer.Gauge(Prefix + "activebrokercount", "Registered brokers that are in service.").Sample(cluster.Brokers.Length);
        writer.Gauge(Prefix + "fencedbrokercount", "Registered brokers that are out of service.").Sample(cluster.FencedBrokerCount);
        writer.Gauge(Prefix + "globaltopiccount", "Topics of the cluster.").Sample(cluster.Topics.Length);
        writer.Gauge(Prefix + "globalpartitioncount", "Partitions of the cluster.").Sample(cluster.Topics.Sum(topic => topic.Partitions.Length));
        writer.Gauge(Prefix + "offlinepartitionscount", "Partitions without a leader.").Sample(cluster.Partitions.Count(partition => !partition.HasLeader));
        writer.Gauge(Prefix + "preferredreplicaimbalancecount", "Partitions that their preferred replica does not lead.")
            .Sample(cluster.Partitions.Count(partition => !partition.IsLedByPreferredReplica));
        writer.Counter("kafka_controller_controllerstats_uncleanleaderelections_total", "Leaders elected by this controller although they may lack acknowledged records.")
            .Sample(events.UncleanElections);
    }
}
