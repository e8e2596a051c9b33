using Compat.Log.Configuration;
using static Compat.Brokers.Configuration.Definitions.Definition;
using static Compat.Log.Configuration.ConfigRule;

namespace Compat.Brokers.Configuration.Definitions;

/// <summary>Share groups and their state.</summary>
internal static class ShareGroupSettings
{
    /// <summary>The heading of the group in the documentation.</summary>
    public const string Title = "Share groups";

    /// <summary>The settings of the group.</summary>
    public static ConfigDefinition[] All() =>
    [
        Int("group.share.session.timeout.ms", "45000", AtLeast(1), "Time in milliseconds without a heartbeat after which a member is removed from its group."),
        Int("group.share.min.session.timeout.ms", "45000", AtLeast(1), "Minimum session timeout in milliseconds that a group can set."),
        Int("group.share.max.session.timeout.ms", "60000", AtLeast(1), "Maximum session timeout in milliseconds that a group can set."),
        Int("group.share.heartbeat.interval.ms", "5000", AtLeast(1), "Interval in milliseconds between a member's heartbeats."),
        Int("group.share.min.heartbeat.interval.ms", "5000", AtLeast(1), "Minimum heartbeat interval in milliseconds that a group can set."),
        Int("group.share.max.heartbeat.interval.ms", "15000", AtLeast(1), "Maximum heartbeat interval in milliseconds that a group can set."),
        Int("group.share.max.size", "200", Between(1, 1000), "Maximum number of members in a group."),
        List("group.share.assignors", "simple", ListOf(false, false), "The assignor of share groups.").WithoutEffect(Reasons.OneShareAssignor),
        Int("group.share.assignment.interval.ms", "1000", AtLeast(0), "Minimum time in milliseconds between computations of a group's assignment.").ClusterWide(),
        Int("group.share.min.assignment.interval.ms", "0", AtLeast(0), "Minimum assignment interval in milliseconds that a group can set."),
        Int("group.share.max.assignment.interval.ms", "15000", AtLeast(0), "Maximum assignment interval in milliseconds that a group can set."),
        Bool("group.share.assignor.offload.enable", "true", "Whether assignments are computed in the background.").ClusterWide().AfterKafka44().WithoutEffect(Reasons.QuickAssignments),
        Int("group.share.initialize.retry.interval.ms", "30000", AtLeast(1), "Interval in milliseconds between attempts to initialize a group's state.").Internal().WithoutEffect(Reasons.RetriesSoon),
        Int("group.share.delivery.count.limit", "5", Between(2, 10), "Maximum number of delivery attempts for a record."),
        Int("group.share.max.delivery.count.limit", "10", Between(5, 25), "Maximum delivery count limit that a group can set."),
        Int("group.share.min.delivery.count.limit", "2", Between(2, 5), "Minimum delivery count limit that a group can set."),
        Int("group.share.record.lock.duration.ms", "30000", Between(1000, 3600000), "Time in milliseconds that a member holds the lock on a delivered record."),
        Int("group.share.min.record.lock.duration.ms", "15000", Between(1000, 30000), "Minimum lock duration in milliseconds that a group can set."),
        Int("group.share.max.record.lock.duration.ms", "60000", Between(30000, 3600000), "Maximum lock duration in milliseconds that a group can set."),
        Int("group.share.partition.max.record.locks", "2000", Between(100, 10000), "Maximum number of locked records per partition."),
        Int("group.share.max.partition.max.record.locks", "4000", Between(2000, 10000), "Maximum record lock limit that a group can set."),
        Int("group.share.min.partition.max.record.locks", "100", Between(100, 2000), "Minimum record lock limit that a group can set."),
        Int("group.share.max.share.sessions", "2000", AtLeast(1), "Maximum number of share sessions on the broker."),
        Text("group.share.persister.class.name", "org.apache.kafka.server.share.persister.DefaultStatePersister", null, "Class that stores the state of share groups.").Internal().WithoutEffect(Reasons.JavaClass),
        Text("group.share.dlq.manager.class.name", "org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager", null, "Class that writes undeliverable records.").Internal().WithoutEffect(Reasons.JavaClass),
        Int("share.fetch.purgatory.purge.interval.requests", "1000", null, "Number of requests after which Apache Kafka purges completed share fetches from its purgatory.").WithoutEffect(Reasons.Purgatory),
        Bool("errors.deadletterqueue.auto.create.topics.enable", "false", "Whether a missing dead-letter topic is created (KIP-1191).").ClusterWide(),
        Text("errors.deadletterqueue.topic.name.prefix", "dlq.", null, "Required prefix for the names of dead-letter topics; empty allows any name.").ClusterWide(),
        Int("share.coordinator.state.topic.num.partitions", "50", AtLeast(1), "Number of partitions of the share state topic."),
        Short("share.coordinator.state.topic.replication.factor", "3", AtLeast(1), "Number of replicas of the share state topic."),
        Short("share.coordinator.state.topic.min.isr", "2", AtLeast(1), "Minimum number of in-sync replicas for the share state topic."),
        Int("share.coordinator.state.topic.segment.bytes", "104857600", AtLeast(1), "Segment size in bytes of the share state topic."),
        Int("share.coordinator.state.topic.compression.codec", "0", null, "Compression codec id of the share state topic."),
        Int("share.coordinator.state.topic.prune.interval.ms", "300000", AtLeast(1), "Interval in milliseconds between deletions of obsolete share state.").Internal(),
        Int("share.coordinator.cold.partition.snapshot.interval.ms", "300000", AtLeast(1), "Interval in milliseconds between snapshots of idle share partitions.").Internal().WithoutEffect(Reasons.SnapshotsByGrowth),
        Int("share.coordinator.threads", "1", AtLeast(1), "Number of threads of the share coordinator in Apache Kafka.").WithoutEffect(Reasons.Threads),
        Int("share.coordinator.snapshot.update.records.per.snapshot", "500", Between(0, 500), "Number of updates between snapshots of a share partition."),
        Int("share.coordinator.load.buffer.size", "5242880", AtLeast(1), "Read buffer size in bytes for loading share state.").WithoutEffect(Reasons.FixedPieces),
        Int("share.coordinator.append.linger.ms", "-1", AtLeast(-1), "Time in milliseconds that the share coordinator batches records before it writes them.").WithoutEffect(Reasons.NoLinger),
        Int("share.coordinator.write.timeout.ms", "5000", AtLeast(1), "Timeout in milliseconds for replicating a write of share state."),
        Int("share.coordinator.cached.buffer.max.bytes", "1048588", AtLeast(524288), "Maximum size in bytes of a buffer that the share coordinator keeps for reuse.").ClusterWide().WithoutEffect(Reasons.Pooled),
    ];
}
