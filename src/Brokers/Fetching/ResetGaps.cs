using System.Collections.Concurrent;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Brokers.Fetching;

/// <summary>
/// The offsets that a test cluster's resets have removed. Consumers pass them like a compacted range. OFFSET_OUT_OF_RANGE would send
/// them to the end, past the next test's records. All brokers of the cluster share it, and it has at most one entry for each partition.
/// </summary>
internal sealed class ResetGaps
{
    private readonly ConcurrentDictionary<(Uuid Topic, int Partition), long> _ends = new();

    /// <summary>Whether a topic gets gaps. Kafka Streams needs the error in a changelog to discard its outdated local state.</summary>
    public static bool AppliesTo(string topic) => !topic.EndsWith("-changelog", StringComparison.Ordinal);

    /// <summary>Makes all offsets below an end a gap. Call it before their deletion, so that no fetch gets the error in between.</summary>
    public void Extend(Partition partition, long end)
    {
        if (AppliesTo(partition.TopicPartition.Topic))
        {
            _ends[(partition.TopicId, partition.TopicPartition.Partition)] = end;
        }
    }

    /// <summary>The end of the gap that contains an offset; null if none does.</summary>
    public long? FindEnd(Uuid topic, int partition, long offset) =>
        _ends.TryGetValue((topic, partition), out long end) && offset >= 0 && offset < end ? end : null;

    public void ForgetDeletedTopics(TopicsImage topics)
    {
        foreach ((Uuid Topic, int Partition) key in _ends.Keys)
        {
            if (!topics.TryGet(key.Topic, out _))
            {
                _ends.TryRemove(key, out _);
            }
        }
    }
}
