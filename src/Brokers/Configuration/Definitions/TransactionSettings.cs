using Compat.Log.Configuration;
using static Compat.Brokers.Configuration.Definitions.Definition;
using static Compat.Log.Configuration.ConfigRule;

namespace Compat.Brokers.Configuration.Definitions;

/// <summary>Transactions and idempotent producers.</summary>
internal static class TransactionSettings
{
    /// <summary>The heading of the group in the documentation.</summary>
    public const string Title = "Transactions";

    /// <summary>The settings of the group.</summary>
    public static ConfigDefinition[] All() =>
    [
        Int("transaction.state.log.min.isr", "2", AtLeast(1), "Minimum number of in-sync replicas for the transaction topic."),
        Int("transaction.state.log.load.buffer.size", "5242880", AtLeast(1), "Read buffer size in bytes for loading transaction state.").WithoutEffect(Reasons.FixedPieces),
        Short("transaction.state.log.replication.factor", "3", AtLeast(1), "Number of replicas of the transaction topic."),
        Int("transaction.state.log.num.partitions", "50", AtLeast(1), "Number of partitions of the transaction topic."),
        Int("transaction.state.log.segment.bytes", "104857600", AtLeast(1), "Segment size in bytes of the transaction topic."),
        Bool("transaction.partition.verification.enable", "true", "Whether the broker verifies a transactional write with the coordinator before it appends the records.").ClusterWide(),
        Int("transactional.id.expiration.ms", "604800000", AtLeast(1), "Time in milliseconds after which an unused transactional id expires."),
        Int("transaction.max.timeout.ms", "900000", AtLeast(1), "Maximum transaction timeout in milliseconds that a producer can request."),
        Int("transaction.abort.timed.out.transaction.cleanup.interval.ms", "10000", AtLeast(1), "Interval in milliseconds between checks for timed-out transactions.").WithoutEffect(Reasons.AbortsOnTime),
        Int("transaction.remove.expired.transaction.cleanup.interval.ms", "3600000", AtLeast(1), "Interval in milliseconds between checks for expired transactional ids."),
        Bool("transaction.two.phase.commit.enable", "false", "Whether an external coordinator may take part in a transaction.").WithoutEffect(Reasons.NoTwoPhaseCommit),
        Int("producer.id.expiration.ms", "86400000", AtLeast(1), "Time in milliseconds without writes after which a producer id expires on a partition.").ClusterWide(),
        Int("producer.id.expiration.check.interval.ms", "600000", AtLeast(1), "Interval in milliseconds between checks for expired producer ids.").Internal(),
    ];
}
