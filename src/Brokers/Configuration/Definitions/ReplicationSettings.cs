using Compat.Log.Configuration;
using static Compat.Brokers.Configuration.Definitions.Definition;
using static Compat.Log.Configuration.ConfigRule;

namespace Compat.Brokers.Configuration.Definitions;

/// <summary>Copies on other brokers.</summary>
internal static class ReplicationSettings
{
    /// <summary>The heading of the group in the documentation.</summary>
    public const string Title = "Replication";

    /// <summary>The settings of the group.</summary>
    public static ConfigDefinition[] All() =>
    [
        Int("controller.socket.timeout.ms", "30000", null, "Socket timeout in milliseconds for connections between controller and broker.").WithoutEffect(Reasons.OwnTimes),
        Long("replica.lag.time.max.ms", "30000", null, "Maximum time in milliseconds that a follower can lag before it is removed from the ISR."),
        Int("replica.socket.timeout.ms", "30000", null, "Timeout in milliseconds for a follower's request."),
        Int("replica.socket.receive.buffer.bytes", "65536", null, "Receive buffer in bytes of a follower's connection.").WithoutEffect(Reasons.SameBuffers),
        Int("replica.fetch.max.bytes", "1048576", AtLeast(0), "Maximum bytes that a follower requests per partition."),
        Int("replica.fetch.wait.max.ms", "500", null, "Maximum time in milliseconds that a follower's fetch waits for new records."),
        Int("replica.fetch.backoff.ms", "1000", AtLeast(0), "Maximum backoff in milliseconds after a follower's fetch fails."),
        Int("replica.fetch.min.bytes", "1", null, "Minimum bytes that a follower's fetch waits for."),
        Int("replica.fetch.response.max.bytes", "10485760", AtLeast(0), "Maximum bytes that a follower requests per fetch. A fetch for lagging partitions requests at most 1 MiB."),
        Int("num.replica.fetchers", "1", AtLeast(1), "Maximum number of concurrent fetches to each other broker.").ClusterWide(),
        Long("replica.high.watermark.checkpoint.interval.ms", "5000", null, "Interval in milliseconds between checkpoints of the high watermarks."),
        Bool("auto.leader.rebalance.enable", "true", "Whether leadership automatically returns to the preferred replicas."),
        Long("leader.imbalance.check.interval.seconds", "300", AtLeast(1), "Interval in seconds between checks for leader imbalance."),
        Long("unclean.leader.election.interval.ms", "300000", AtLeast(1), "Interval in milliseconds between checks for partitions that need an unclean election.").Internal(),
        TopicDefault("unclean.leader.election.enable"),
        Text("replica.selector.class", null, OneOf("", "org.apache.kafka.common.replica.LeaderSelector", "org.apache.kafka.common.replica.RackAwareReplicaSelector"), "Selects the replica that a consumer reads from: the leader, or a replica in the consumer's rack."),
        Bool("follower.fetch.last.tiered.offset.enable", "false", "Whether an empty follower starts after the last offset in remote storage.").ClusterWide().WithoutEffect(Reasons.NoRemote),
        Int("add.partitions.to.txn.retry.backoff.ms", "20", AtLeast(1), "Backoff in milliseconds between attempts to add a partition to a transaction."),
        Int("add.partitions.to.txn.retry.backoff.max.ms", "100", AtLeast(0), "Time in milliseconds after which the broker stops trying to add a partition to a transaction."),
    ];
}
