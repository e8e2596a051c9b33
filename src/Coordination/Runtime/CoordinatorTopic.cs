using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Coordination.Runtime;

/// <summary>A coordinator's internal topic, and the mapping of keys to its partitions.</summary>
/// <param name="name">The topic's name.</param>
/// <param name="initialPartitions">The partition count at creation.</param>
/// <param name="metadata">The cluster's metadata.</param>
internal sealed class CoordinatorTopic(string name, int initialPartitions, MetadataLoader metadata)
{
    // 0 while the topic does not exist.
    private volatile int _partitions;

    /// <summary>The topic's name.</summary>
    public string Name => name;

    /// <summary>The cluster's metadata.</summary>
    public MetadataLoader Metadata => metadata;

    /// <summary>Whether this broker knows the topic.</summary>
    public bool Exists => metadata.Image.Topics.TryGet(name, out _);

    /// <summary>The broker that coordinates a key; null while its partition has no leader.</summary>
    public int? LeaderOf(string key) =>
        metadata.Image.Topics.Partition(new TopicPartition(name, PartitionFor(key))) is { Leader: >= 0 } partition ? partition.Leader : null;

    /// <summary>The partition that a key belongs to.</summary>
    public int PartitionFor(string key)
    {
        // The count is cached, so that no key moves if partitions are added while the broker runs.
        int count = _partitions;
        if (count == 0)
        {
            count = metadata.Image.Topics.TryGet(name, out TopicImage? topic) ? _partitions = topic.Partitions.Length : initialPartitions;
        }

        return PartitionFor(key, count);
    }

    /// <summary>
    /// The absolute value of java.lang.String.hashCode, modulo the number of partitions. Kafka uses the same rule for groups,
    /// transactions and share groups. Stored data depends on it, so it must never change.
    /// </summary>
    public static int PartitionFor(string key, int partitions)
    {
        int hash = 0;
        foreach (char unit in key)
        {
            hash = unchecked((31 * hash) + unit);
        }

        return (hash == int.MinValue ? 0 : Math.Abs(hash)) % partitions;
    }

    /// <summary>Resets the cached partition count if this topic was deleted, because a recreated topic may have another count.</summary>
    public void OnTopicsDeleted(IEnumerable<TopicImage> topics)
    {
        if (topics.Any(topic => topic.Name == name))
        {
            _partitions = 0;
        }
    }
}
