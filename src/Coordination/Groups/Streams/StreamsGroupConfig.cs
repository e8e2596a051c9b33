using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Coordination.Groups.Streams;

/// <summary>The settings of a streams group (KIP-1071).</summary>
public sealed record StreamsGroupConfig(SettingReader Read = default) : SettingSet
{
    public int SessionTimeoutMs { get; init; } = Read.PerGroup(
            min: Bound("group.streams.min.session.timeout.ms", 45_000, AtLeast(1), "Minimum session timeout in milliseconds that a group can set."),
            max: Bound("group.streams.max.session.timeout.ms", 60_000, AtLeast(1), "Maximum session timeout in milliseconds that a group can set."))
        .Int("group.streams.session.timeout.ms", 45_000, AtLeast(1),
            "Time in milliseconds without a heartbeat after which a member is removed from its group.");

    public int HeartbeatIntervalMs { get; init; } = Read.PerGroup(
            min: Bound("group.streams.min.heartbeat.interval.ms", 5000, AtLeast(1), "Minimum heartbeat interval in milliseconds that a group can set."),
            max: Bound("group.streams.max.heartbeat.interval.ms", 15_000, AtLeast(1), "Maximum heartbeat interval in milliseconds that a group can set."))
        .Int("group.streams.heartbeat.interval.ms", 5000, AtLeast(1),
            "Interval in milliseconds between a member's heartbeats.");

    public int MaxSize { get; init; } = Read.Int("group.streams.max.size", int.MaxValue, AtLeast(1),
        "Maximum number of members in a group.");

    public int StandbyReplicas { get; init; } = Read.PerGroup(
            max: Bound("group.streams.max.standby.replicas", 2, AtLeast(0), "Maximum number of standby replicas that a group can set."))
        .Int("group.streams.num.standby.replicas", 0, AtLeast(0),
            "Number of standby replicas of each task.");

    public int InitialRebalanceDelayMs { get; init; } = Read.PerGroup().Int("group.streams.initial.rebalance.delay.ms", 3000, AtLeast(0),
        "Time in milliseconds that a new group waits for more members before its first rebalance.");

    public int AssignmentIntervalMs { get; init; } = Read.ClusterWide.PerGroup(
            min: Bound("group.streams.min.assignment.interval.ms", 0, AtLeast(0), "Minimum assignment interval in milliseconds that a group can set."),
            max: Bound("group.streams.max.assignment.interval.ms", 15_000, AtLeast(0), "Maximum assignment interval in milliseconds that a group can set."))
        .Int("group.streams.assignment.interval.ms", 1000, AtLeast(0),
            "Minimum time in milliseconds between computations of a group's assignment.");

    public int TaskOffsetIntervalMs { get; init; } = Read.Internal.PerGroup(
            min: Bound("group.streams.min.task.offset.interval.ms", 15_000, AtLeast(1), "Minimum task offset interval in milliseconds that a group can set."))
        .Int("group.streams.task.offset.interval.ms", 60_000, AtLeast(1),
            "Interval in milliseconds between a member's reports of task offsets.");

    public int WarmUpReplicas { get; init; } = Read.Internal.PerGroup(
            max: Bound("group.streams.max.warmup.replicas", 20, AtLeast(0), "Maximum number of warm-up tasks that a group can set."))
        .Int("group.streams.num.warmup.replicas", 0, AtLeast(0),
            "Maximum number of warm-up tasks, which restore a task's state before the task moves. With 0, tasks move immediately.");

    public IReadOnlyList<string> RackAwareTags { get; init; } = Read.PerGroup().List("group.streams.rack.aware.assignment.tags", "", ListOf(true, false),
        "Client tags used to distribute standby replicas.");

    public long AcceptableRecoveryLag { get; init; } = Read.Internal.PerGroup().Long("group.streams.acceptable.recovery.lag", 10_000, AtLeast(0),
        "Maximum lag in offsets at which a client can still receive an active task.");
}
