using Compat.Log.Configuration;
using static Compat.Brokers.Configuration.Definitions.Definition;
using static Compat.Log.Configuration.ConfigRule;

namespace Compat.Brokers.Configuration.Definitions;

/// <summary>Groups of Kafka Streams applications.</summary>
internal static class StreamsGroupSettings
{
    /// <summary>The heading of the group in the documentation.</summary>
    public const string Title = "Streams groups";

    /// <summary>The settings of the group.</summary>
    public static ConfigDefinition[] All() =>
    [
        Int("group.streams.session.timeout.ms", "45000", AtLeast(1), "Time in milliseconds without a heartbeat after which a member is removed from its group."),
        Int("group.streams.min.session.timeout.ms", "45000", AtLeast(1), "Minimum session timeout in milliseconds that a group can set."),
        Int("group.streams.max.session.timeout.ms", "60000", AtLeast(1), "Maximum session timeout in milliseconds that a group can set."),
        Int("group.streams.heartbeat.interval.ms", "5000", AtLeast(1), "Interval in milliseconds between a member's heartbeats."),
        Int("group.streams.min.heartbeat.interval.ms", "5000", AtLeast(1), "Minimum heartbeat interval in milliseconds that a group can set."),
        Int("group.streams.max.heartbeat.interval.ms", "15000", AtLeast(1), "Maximum heartbeat interval in milliseconds that a group can set."),
        Int("group.streams.max.size", "2147483647", AtLeast(1), "Maximum number of members in a group."),
        Int("group.streams.num.standby.replicas", "0", AtLeast(0), "Number of standby replicas of each task."),
        Int("group.streams.max.standby.replicas", "2", AtLeast(0), "Maximum number of standby replicas that a group can set."),
        Int("group.streams.initial.rebalance.delay.ms", "3000", AtLeast(0), "Time in milliseconds that a new group waits for more members before its first rebalance."),
        Int("group.streams.assignment.interval.ms", "1000", AtLeast(0), "Minimum time in milliseconds between computations of a group's assignment.").ClusterWide(),
        Int("group.streams.min.assignment.interval.ms", "0", AtLeast(0), "Minimum assignment interval in milliseconds that a group can set."),
        Int("group.streams.max.assignment.interval.ms", "15000", AtLeast(0), "Maximum assignment interval in milliseconds that a group can set."),
        List("group.streams.assignors", "sticky", AssignorNames.Streams.Rule, "Available task assignors. The first is the default.").WithoutEffect(Reasons.OneAssignor),
        Bool("group.streams.assignor.offload.enable", "true", "Whether assignments are computed in the background.").ClusterWide().AfterKafka44().WithoutEffect(Reasons.QuickAssignments),
        Int("group.streams.task.offset.interval.ms", "60000", AtLeast(1), "Interval in milliseconds between a member's reports of task offsets.").AfterKafka44(),
        Int("group.streams.min.task.offset.interval.ms", "15000", AtLeast(1), "Minimum task offset interval in milliseconds that a group can set.").AfterKafka44(),
        Int("group.streams.num.warmup.replicas", "0", AtLeast(0), "Maximum number of warm-up tasks, which restore a task's state before the task moves. With 0, tasks move immediately.").AfterKafka44(),
        Int("group.streams.max.warmup.replicas", "20", AtLeast(0), "Maximum number of warm-up tasks that a group can set.").AfterKafka44(),
        List("group.streams.rack.aware.assignment.tags", "", ListOf(true, false), "Client tags used to distribute standby replicas."),
        Class("group.streams.topology.description.plugin.class", null, "Class that stores descriptions of topologies.").WithoutEffect(Reasons.JavaClass),
        Long("group.streams.acceptable.recovery.lag", "10000", AtLeast(0), "Maximum lag in offsets at which a client can still receive an active task.").AfterKafka44(),
    ];
}
