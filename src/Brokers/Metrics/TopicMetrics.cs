using Compat.Brokers.Views;
using Compat.Replication.Partitions;

namespace Compat.Brokers.Metrics;

/// <summary>kafka_server_brokertopicmetrics_*: this broker's traffic by topic, with the total in a sample without labels.</summary>
internal sealed class TopicMetrics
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

    // A partition is removed before its counts are retired. These maximums keep a total from dropping in between.
    private readonly long[] _totals = new long[Families.Length];
    private readonly Lock _lock = new();

    public void Write(MetricWriter writer, ClusterState cluster)
    {
        PartitionCounters all = new();
        all.Add(cluster.Retired);
        List<(string Name, PartitionCounters Counters)> topics = [];
        foreach (TopicState topic in cluster.Topics)
        {
            PartitionCounters? counters = null;
            foreach (Partition replica in topic.Partitions.Select(partition => partition.Replica).OfType<Partition>())
            {
                (counters ??= new PartitionCounters()).Add(replica.Counters);
            }

            if (counters is not null)
            {
                topics.Add((topic.Name, counters));
                all.Add(counters);
            }
        }

        for (int i = 0; i < Families.Length; i++)
        {
            (string name, string help, Func<PartitionCounters, long> value) = Families[i];
            writer.Counter(Prefix + name, help).Sample(Total(i, value(all)));
            foreach ((string topic, PartitionCounters counters) in topics)
            {
                writer.Sample("topic", topic, value(counters));
            }
        }
    }

    private long Total(int family, long total)
    {
        lock (_lock)
        {
            return _totals[family] = Math.Max(_totals[family], total);
        }
    }
}
