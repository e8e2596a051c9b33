using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Testing.Cluster;
using Compat.Testing.Records;

namespace Compat.Testing;

/// <summary>Compaction on request.</summary>
public sealed partial class KafkaTopic
{
    /// <summary>
    /// Compacts the topic immediately, regardless of its dirty ratio, and keeps the last record of each key. The topic must have <c>cleanup.policy=compact</c>.
    /// A tombstone stays for <c>delete.retention.ms</c> on <see cref="TestKafka.Clock"/> after its first compaction, and while a replica is out of sync.
    /// </summary>
    /// <exception cref="InvalidOperationException">The topic does not exist, or is not compacted.</exception>
    /// <exception cref="TimeoutException">It cannot be compacted, for example because a transaction is open.</exception>
    public async Task CompactAsync()
    {
        TopicsImage topics = _kafka.Client.Image.Topics;
        if (!topics.TryGet(Name, out TopicImage? topic))
        {
            throw new InvalidOperationException(Report.NoPartition(topics, Name, partition: 0));
        }

        await _kafka.LargeCounts.LoadAsync();
        await CompactReplicasAsync(topic);

        // An expired tombstone goes only after the other replicas have confirmed their compaction.
        await Task.WhenAll(_kafka.Brokers.Select(broker => broker.Awake?.Parts.Compaction.AskAsync() ?? Task.CompletedTask));
        await CompactReplicasAsync(topic, onlyReleased: true);
    }

    private Task CompactReplicasAsync(TopicImage topic, bool onlyReleased = false) => Task.WhenAll(
        from broker in _kafka.Brokers
        where broker.Awake is not null
        from partition in Enumerable.Range(0, topic.Partitions.Length)
        select CompactAsync(broker, topic, partition, onlyReleased));

    private async Task CompactAsync(KafkaBroker broker, TopicImage topic, int partition, bool onlyReleased)
    {
        if (broker.Awake is not { } awake || !awake.Parts.Partitions.TryGet(topic.Id, partition, out Partition? replica))
        {
            return;
        }

        PartitionLog log = replica.Log;
        if (!log.Config.CleanupCompact)
        {
            throw new InvalidOperationException($"{Name} is not compacted: its cleanup.policy is not compact.");
        }

        if (onlyReleased && !log.Tombstones.IsReleased)
        {
            return;
        }

        // The cleaner compacts only the committed records of closed segments.
        long end = log.LogEndOffset;
        log.Roll();
        await Patience.RetryAsync(() => Task.Run(() => awake.Parts.Logs.Cleaner.Clean(log) && (log.CleanedOffset ?? 0) >= end
            ? null
            : $"{Name}-{partition} is compacted up to offset {log.CleanedOffset ?? 0} and not {end}: a transaction may be open, or min.compaction.lag.ms be set"));
    }
}
