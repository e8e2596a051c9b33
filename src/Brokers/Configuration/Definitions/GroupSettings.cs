using Compat.Log.Configuration;
using static Compat.Brokers.Configuration.Definitions.Definition;
using static Compat.Log.Configuration.ConfigRule;

namespace Compat.Brokers.Configuration.Definitions;

/// <summary>Consumer groups and their offsets.</summary>
internal static class GroupSettings
{
    /// <summary>The heading of the group in the documentation.</summary>
    public const string Title = "Groups";

    /// <summary>The settings of the group.</summary>
    public static ConfigDefinition[] All() =>
    [
        List("group.coordinator.rebalance.protocols", "classic,consumer,streams", ListOf(false, false, "consumer", "classic", "share", "streams"), "Enabled group protocols. The feature levels group.version, share.version and streams.version must also allow them."),
        Int("group.coordinator.threads", "4", AtLeast(1), "Number of threads of the group coordinator in Apache Kafka.").WithoutEffect(Reasons.Threads),
        Int("group.coordinator.background.threads", "2", AtLeast(1), "Number of background threads of the group coordinator in Apache Kafka.").WithoutEffect(Reasons.Threads),
        Int("group.coordinator.append.linger.ms", "-1", AtLeast(-1), "Time in milliseconds that the coordinator batches records before it writes them; -1 adapts to the load.").WithoutEffect(Reasons.NoLinger),
        Int("group.coordinator.cached.buffer.max.bytes", "1048588", AtLeast(524288), "Maximum size in bytes of a buffer that the coordinator keeps for reuse.").ClusterWide().WithoutEffect(Reasons.Pooled),
        Int("offsets.commit.timeout.ms", "5000", AtLeast(1), "Timeout in milliseconds for replicating an offset commit."),
        Int("offsets.load.buffer.size", "5242880", AtLeast(1), "Read buffer size in bytes for loading a partition of the offsets topic.").WithoutEffect(Reasons.FixedPieces),
        Short("offsets.topic.replication.factor", "3", AtLeast(1), "Number of replicas of the offsets topic. If not set, it is the number of brokers, up to 3, and replicas are added as brokers join."),
        Int("offsets.topic.num.partitions", "50", AtLeast(1), "Number of partitions of the offsets topic. It cannot change once groups exist."),
        Int("offsets.topic.segment.bytes", "104857600", AtLeast(1), "Segment size in bytes of the offsets topic. Small segments keep loading fast."),
        Int("offsets.topic.compression.codec", "0", null, "Compression codec id of the offsets topic: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd."),
        Int("offset.metadata.max.bytes", "4096", null, "Maximum size in bytes of the metadata stored with a committed offset."),
        Int("offsets.retention.minutes", "10080", AtLeast(1), "Time in minutes after which the offsets of an empty group expire."),
        Long("offsets.retention.check.interval.ms", "600000", AtLeast(1), "Interval in milliseconds between checks for expired offsets."),
        Int("group.min.session.timeout.ms", "6000", null, "Minimum session timeout in milliseconds that a member can request."),
        Int("group.max.session.timeout.ms", "1800000", null, "Maximum session timeout in milliseconds that a member can request."),
        Int("group.initial.rebalance.delay.ms", "3000", null, "Time in milliseconds that a new group waits for more members before its first rebalance."),
        Int("group.max.size", "2147483647", AtLeast(1), "Maximum number of members in a group."),
        Int("group.consumer.session.timeout.ms", "45000", AtLeast(1), "Time in milliseconds without a heartbeat after which a member is removed from its group."),
        Int("group.consumer.min.session.timeout.ms", "45000", AtLeast(1), "Minimum session timeout in milliseconds that a group can set."),
        Int("group.consumer.max.session.timeout.ms", "60000", AtLeast(1), "Maximum session timeout in milliseconds that a group can set."),
        Int("group.consumer.heartbeat.interval.ms", "5000", AtLeast(1), "Interval in milliseconds between a member's heartbeats."),
        Int("group.consumer.min.heartbeat.interval.ms", "5000", AtLeast(1), "Minimum heartbeat interval in milliseconds that a group can set."),
        Int("group.consumer.max.heartbeat.interval.ms", "15000", AtLeast(1), "Maximum heartbeat interval in milliseconds that a group can set."),
        Int("group.consumer.max.size", "2147483647", AtLeast(1), "Maximum number of members in a group."),
        List("group.consumer.assignors", "uniform,range", AssignorNames.Consumer.Rule, "Available assignors, by name or by Kafka's class name. The first is the default."),
        Text("group.consumer.migration.policy", "bidirectional", OneOfIgnoringCase("disabled", "downgrade", "upgrade", "bidirectional"), "Directions in which a group with members can migrate between the classic and consumer protocols."),
        Int("group.consumer.assignment.interval.ms", "1000", AtLeast(0), "Minimum time in milliseconds between computations of a group's assignment.").ClusterWide(),
        Int("group.consumer.min.assignment.interval.ms", "0", AtLeast(0), "Minimum assignment interval in milliseconds that a group can set."),
        Int("group.consumer.max.assignment.interval.ms", "15000", AtLeast(0), "Maximum assignment interval in milliseconds that a group can set."),
        Bool("group.consumer.assignor.offload.enable", "true", "Whether assignments are computed in the background.").ClusterWide().AfterKafka44().WithoutEffect(Reasons.QuickAssignments),
        Int("group.consumer.regex.refresh.interval.ms", "600000", AtLeast(10000), "Interval in milliseconds between refreshes of regular-expression subscriptions.").Internal().WithoutEffect(Reasons.PromptPatterns),
    ];
}
