using Compat.Brokers.Views;
using Compat.Replication.Partitions;

namespace Compat.Brokers.Metrics;

/// <summary>kafka_server_brokertopicmetrics_*: this broker's traffic by topic, with the total in a sample without labels.</summary>
internal static class TopicMetrics
{
    private const string Prefix = "kafka_server_brokertopicmetrics_";

    private static readonly (string Name, string Help, Func<PartitionCounters, long> Value)[] Families =
    [
        ("messagesin_total", "Records appended.", counters => counters.MessagesIn),
        ("bytesin_total", "Bytes of records appended.", counters => counters.BytesIn),
        ("bytesout_total", "Bytes of records sent to clients.", counters => counters.BytesOut),
        ("totalproducerequests_total", "Appends to partitions.", counters => counters.ProduceRequests),
        ("failedproducerequests_total", "Appends to partitions that failed.", counters => counters.FailedProduceRequests),
        ("totalfetchrequests_total", "Reads of partitions.", counters => counters.FetchRequests),
        ("failedfetchrequests_total", "Reads of partitions that failed.", counters => counters.FailedFetchRequests),
    ];

    public static void Write(MetricWriter writer, ClusterState cluster)
    {
        (PartitionCounters total, Dictionary<string, PartitionCounters> byTopic) = cluster.Traffic;
        string[] topics = [.. cluster.Topics.Select(topic => topic.Name).Where(byTopic.ContainsKey)];
        foreach ((string name, string help, Func<PartitionCounters, long> value) in Families)
        {
            writer.Counter(Prefix + name, help).Sample(value(total));
            writer.Samples("topic", topics, topic => value(byTopic[topic]));
        }

        writer.Counter(Prefix + "replicationbytesout_total", "Bytes of records sent to followers.").Sample(total.ReplicationBytesOut);
    }
}
