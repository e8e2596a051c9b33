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
        Int("group.streams.session.timeout.ms", "45000", AtLeast(1), "Time in milliseconds without a heartbeat after which a member counts as gone."),
        Int("group.streams.min.session.timeout.ms", "45000", AtLeast(1), "Shortest session timeout in milliseconds a group may set."),
        Int("group.streams.max.session.timeout.ms", "60000", AtLeast(1), "Longest session timeout in milliseconds a group may set."),
        Int("group.streams.heartbeat.interval.ms", "5000", AtLeast(1), "Time in milliseconds between two heartbeats of a member."),
        Int("group.streams.min.heartbeat.interval.ms", "5000", AtLeast(1), "Shortest heartbeat interval in milliseconds a group may set."),
        Int("group.streams.max.heartbeat.interval.ms", "15000", AtLeast(1), "Longest heartbeat interval in milliseconds a group may set."),
        Int("group.streams.max.size", "2147483647", AtLeast(1), "Number of members a group may have."),
        Int("group.streams.num.standby.replicas", "0", AtLeast(0), "Number of standby copies of each task."),
        Int("group.streams.max.standby.replicas", "2", AtLeast(0), "Highest number of standby copies a group may set."),
        Int("group.streams.initial.rebalance.delay.ms", "3000", AtLeast(0), "Time in milliseconds a new group waits for more members."),
        Int("group.streams.assignment.interval.ms", "1000", AtLeast(0), "Time in milliseconds between two assignments of a group.").ClusterWide(),
        Int("group.streams.min.assignment.interval.ms", "0", AtLeast(0), "Shortest assignment interval in milliseconds a group may set."),
        Int("group.streams.max.assignment.interval.ms", "15000", AtLeast(0), "Longest assignment interval in milliseconds a group may set."),
        List("group.streams.assignors", "sticky", AssignorNames.Streams.Rule, "Task assignors the broker offers, the default first.").WithoutEffect(Reasons.OneAssignor),
        Bool("group.streams.assignor.offload.enable", "true", "Whether assignments are computed in the background.").ClusterWide().AfterKafka44().WithoutEffect(Reasons.QuickAssignments),
        Int("group.streams.task.offset.interval.ms", "60000", AtLeast(1), "Time in milliseconds between two reports of task offsets.").AfterKafka44(),
        Int("group.streams.min.task.offset.interval.ms", "15000", AtLeast(1), "Shortest report interval in milliseconds a group may set.").AfterKafka44(),
        Int("group.streams.num.warmup.replicas", "0", AtLeast(0), "Number of tasks that may restore their state before they move; with 0, tasks move at once.").AfterKafka44(),
        Int("group.streams.max.warmup.replicas", "20", AtLeast(0), "Highest number of warming tasks a group may set.").AfterKafka44(),
        List("group.streams.rack.aware.assignment.tags", "", ListOf(true, false), "Client tags by which standby copies are spread."),
        Class("group.streams.topology.description.plugin.class", null, "Class that stores descriptions of topologies.").WithoutEffect(Reasons.JavaClass),
        Long("group.streams.acceptable.recovery.lag", "10000", AtLeast(0), "Number of offsets a client may be behind and still get an active task.").AfterKafka44(),
    ];
}
