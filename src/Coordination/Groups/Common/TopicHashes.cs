using System.Collections.Concurrent;
using System.IO.Hashing;
using System.Numerics;
using System.Runtime.InteropServices;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Coordination.Groups.Common;

/// <summary>
/// Hashes of topics' partitions and racks. A group logs the hash of all its topics, so its next coordinator can detect changes. Apache Kafka computes the same hashes, so
/// a group that moves between the two is not reassigned. Thread-safe.
/// </summary>
internal sealed class TopicHashes
{
    private const byte Version = 0;

    // The cache has one entry per subscribed topic. It is cleared at this size, because deleted topics would otherwise accumulate.
    private const int MaxRemembered = 100_000;

    private readonly ConcurrentDictionary<Uuid, (TopicImage Topic, ClusterImage Cluster, long Hash)> _hashes = new();

    /// <summary>The combined hash of topics, which must be sorted by name; 0 if there are none.</summary>
    public long Of(IEnumerable<TopicImage> topics, ClusterImage cluster)
    {
        XxHash3? hash = null;
        foreach (TopicImage topic in topics)
        {
            Append(hash ??= new XxHash3(), Of(topic, cluster));
        }

        return hash is null ? 0 : (long)hash.GetCurrentHashAsUInt64();
    }

    private long Of(TopicImage topic, ClusterImage cluster)
    {
        if (_hashes.TryGetValue(topic.Id, out (TopicImage Topic, ClusterImage Cluster, long Hash) known)
            && ReferenceEquals(known.Topic, topic) && ReferenceEquals(known.Cluster, cluster))
        {
            return known.Hash;
        }

        if (_hashes.Count >= MaxRemembered)
        {
            _hashes.Clear();
        }

        long hash = Compute(topic, cluster);
        _hashes[topic.Id] = (topic, cluster, hash);
        return hash;
    }

    private static long Compute(TopicImage topic, ClusterImage cluster)
    {
        var hash = new XxHash3();
        hash.Append([Version]);
        Append(hash, (long)topic.Id.High);
        Append(hash, (long)topic.Id.Low);
        Append(hash, topic.Name);
        Append(hash, topic.Partitions.Length);
        for (int partition = 0; partition < topic.Partitions.Length; partition++)
        {
            Append(hash, partition);
            foreach (string rack in RacksOf(topic.Partitions[partition], cluster))
            {
                Append(hash, rack.Length);
                Append(hash, rack);
            }
        }

        return (long)hash.GetCurrentHashAsUInt64();
    }

    // One for each replica, not for each rack: two replicas in one rack count twice.
    private static IEnumerable<string> RacksOf(PartitionRegistration partition, ClusterImage cluster) => partition.Replicas
        .Select(replica => cluster.TryGetBroker(replica, out BrokerRegistration? broker) ? broker.Rack : null)
        .OfType<string>()
        .Order(StringComparer.Ordinal);

    private static void Append<T>(XxHash3 hash, T value)
        where T : IBinaryInteger<T>
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        hash.Append(bytes[..value.WriteLittleEndian(bytes)]);
    }

    // Hashes the UTF-16 code units and their count. All supported platforms are little-endian.
    private static void Append(XxHash3 hash, string text)
    {
        hash.Append(MemoryMarshal.AsBytes(text.AsSpan()));
        Append(hash, text.Length);
    }
}
