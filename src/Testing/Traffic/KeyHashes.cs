using Compat.Client.Producing;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Testing.Traffic;

/// <summary>
/// Lets a test's records use the application's hash of keys, and warns if it is too late for that. It samples the first 100 records of
/// each of 1,000 topics.
/// </summary>
internal sealed class KeyHashes(Action<string> warn)
{
    private const int MaxTopics = 1000;
    private const int MaxSamples = 100;

    private readonly Lock _lock = new();
    private readonly Dictionary<Uuid, Usage> _topics = [];

    /// <summary>The hash for a key of the test. The first key fixes it for its topic.</summary>
    public KeyHash Choose(TopicImage topic, KeyHash usual)
    {
        lock (_lock)
        {
            Usage usage = UsageOf(topic);
            usage.OfTest ??= usage.OfClients is [var only] ? only : usual;
            return usage.OfTest.Value;
        }
    }

    /// <summary>Rules out the hashes that do not explain a client's batch.</summary>
    public void Observe(TopicImage topic, ProducedBatch batch)
    {
        if (topic.Partitions.Length == 1)
        {
            return;
        }

        lock (_lock)
        {
            Usage usage = UsageOf(topic);
            if (usage.Samples >= MaxSamples)
            {
                return;
            }

            foreach (byte[] key in batch.Keys(MaxSamples - usage.Samples))
            {
                usage.Samples++;
                usage.OfClients.RemoveAll(hash => key.Length > 0 && PartitionOf(key, hash, topic.Partitions.Length) != batch.Partition.Partition);
            }

            if (usage is { OfTest: { } ofTest, OfClients: [var only] } && only != ofTest)
            {
                warn($"The test and a client send the same keys of {topic.Name} to different partitions. "
                    + $"Start the cluster with the setting init.partitioner={NameOf(only)}.");
            }
        }
    }

    /// <summary>The hash for a value of <c>init.partitioner</c>.</summary>
    public static KeyHash Named(string name) => Enum.GetValues<KeyHash>().FirstOrDefault(hash => NameOf(hash) == name, KeyHash.Murmur2);

    public static int PartitionOf(ReadOnlySpan<byte> key, KeyHash hash, int partitions) => hash switch
    {
        KeyHash.Crc32 => Partitioner.Crc32PartitionOf(key, partitions),
        KeyHash.Fnv1a => Partitioner.Fnv1aPartitionOf(key, partitions),
        _ => Partitioner.PartitionOf(key, partitions),
    };

    private static string NameOf(KeyHash hash) => hash switch
    {
        KeyHash.Crc32 => KeyPartitioner.Librdkafka.Name,
        KeyHash.Fnv1a => KeyPartitioner.Sarama.Name,
        _ => KeyPartitioner.Java.Name,
    };

    private Usage UsageOf(TopicImage topic)
    {
        if (_topics.TryGetValue(topic.Id, out Usage? usage))
        {
            return usage;
        }

        if (_topics.Count == MaxTopics)
        {
            return new Usage { Samples = MaxSamples };
        }

        usage = new Usage();
        _topics[topic.Id] = usage;
        return usage;
    }

    private sealed class Usage
    {
        public KeyHash? OfTest { get; set; }

        public List<KeyHash> OfClients { get; } = [KeyHash.Crc32, KeyHash.Murmur2];

        public int Samples { get; set; }
    }
}
