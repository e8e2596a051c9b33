using System.Globalization;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Coordination.Transactions;

/// <summary>The settings of transactions.</summary>
public sealed record TransactionCoordinatorConfig(SettingReader Read = default) : SettingSet
{
    public int TopicMinInsyncReplicas { get; init; } = Read.Int("transaction.state.log.min.isr", 2, AtLeast(1),
        "Minimum number of in-sync replicas for the transaction topic.");

    public short? TopicReplicationFactor { get; init; } = Read.ShortIfSet("transaction.state.log.replication.factor", InternalTopic.MaxDefaultReplicas, AtLeast(1),
        "Number of replicas of the transaction topic.");

    public int TopicPartitions { get; init; } = Read.Int("transaction.state.log.num.partitions", 50, AtLeast(1),
        "Number of partitions of the transaction topic.");

    public int TopicSegmentBytes { get; init; } = Read.Int("transaction.state.log.segment.bytes", 104_857_600, AtLeast(1),
        "Segment size in bytes of the transaction topic.");

    public bool VerifiesPartitions { get; init; } = Read.ClusterWide.Bool("transaction.partition.verification.enable", true,
        "Whether the broker verifies a transactional write with the coordinator before it appends the records.");

    public long IdExpirationMs { get; init; } = Read.Int("transactional.id.expiration.ms", 604_800_000, AtLeast(1),
        "Time in milliseconds after which an unused transactional id expires.");

    public int MaxTimeoutMs { get; init; } = Read.Int("transaction.max.timeout.ms", 900_000, AtLeast(1),
        "Maximum transaction timeout in milliseconds that a producer can request.");

    public long IdExpirationCheckIntervalMs { get; init; } = Read.Int("transaction.remove.expired.transaction.cleanup.interval.ms", 3_600_000, AtLeast(1),
        "Interval in milliseconds between checks for expired transactional ids.");

    public TimeSpan AddRetryPause { get; init; } = ConfigTime.Milliseconds(Read.Int("add.partitions.to.txn.retry.backoff.ms", 20, AtLeast(1),
        "Backoff in milliseconds between attempts to add a partition to a transaction."));

    public TimeSpan AddRetryFor { get; init; } = ConfigTime.Milliseconds(Read.Int("add.partitions.to.txn.retry.backoff.max.ms", 100, AtLeast(0),
        "Time in milliseconds after which the broker stops trying to add a partition to a transaction."));

    /// <summary>How long a response waits for its records to be committed.</summary>
    public int CommitTimeoutMs { get; init; } = 5_000;

    /// <summary>How <c>__transaction_state</c> is created.</summary>
    public InternalTopic DescribeTopic() => new(TopicName.TransactionState, TopicPartitions, TopicReplicationFactor, new Dictionary<string, string>
    {
        ["cleanup.policy"] = "compact",
        ["compression.type"] = "uncompressed",
        ["min.insync.replicas"] = TopicMinInsyncReplicas.ToString(CultureInfo.InvariantCulture),
        ["segment.bytes"] = TopicSegmentBytes.ToString(CultureInfo.InvariantCulture),
        ["unclean.leader.election.enable"] = "false",
    });
}
