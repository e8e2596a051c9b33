using Compat.Coordination.Groups.Assignors;
using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Coordination.Groups.Consumer;

/// <summary>The settings of a consumer group (KIP-848).</summary>
public sealed record ConsumerGroupConfig(SettingReader Read = default) : SettingSet
{
    public int SessionTimeoutMs { get; init; } = Read.PerGroup(
            min: Bound("group.consumer.min.session.timeout.ms", 45_000, AtLeast(1), "Minimum session timeout in milliseconds that a group can set."),
            max: Bound("group.consumer.max.session.timeout.ms", 60_000, AtLeast(1), "Maximum session timeout in milliseconds that a group can set."))
        .Int("group.consumer.session.timeout.ms", 45_000, AtLeast(1),
            "Time in milliseconds without a heartbeat after which a member is removed from its group.");

    public int HeartbeatIntervalMs { get; init; } = Read.PerGroup(
            min: Bound("group.consumer.min.heartbeat.interval.ms", 5000, AtLeast(1), "Minimum heartbeat interval in milliseconds that a group can set."),
            max: Bound("group.consumer.max.heartbeat.interval.ms", 15_000, AtLeast(1), "Maximum heartbeat interval in milliseconds that a group can set."))
        .Int("group.consumer.heartbeat.interval.ms", 5000, AtLeast(1),
            "Interval in milliseconds between a member's heartbeats.");

    public int MaxSize { get; init; } = Read.Int("group.consumer.max.size", int.MaxValue, AtLeast(1),
        "Maximum number of members in a group.");

    public IReadOnlyList<string> Assignors { get; init; } = AssignorNames.Consumer.Resolve(Read.List("group.consumer.assignors", "uniform,range", AssignorNames.Consumer.Rule,
        "Available assignors, by name or by Kafka's class name. The first is the default."));

    public GroupMigrationPolicy MigrationPolicy { get; init; } = PolicyOf(Read.Text("group.consumer.migration.policy", "bidirectional", OneOfIgnoringCase("disabled", "downgrade", "upgrade", "bidirectional"),
        "Directions in which a group with members can migrate between the classic and consumer protocols."));

    public int AssignmentIntervalMs { get; init; } = Read.ClusterWide.PerGroup(
            min: Bound("group.consumer.min.assignment.interval.ms", 0, AtLeast(0), "Minimum assignment interval in milliseconds that a group can set."),
            max: Bound("group.consumer.max.assignment.interval.ms", 15_000, AtLeast(0), "Maximum assignment interval in milliseconds that a group can set."))
        .Int("group.consumer.assignment.interval.ms", 1000, AtLeast(0),
            "Minimum time in milliseconds between computations of a group's assignment.");

    private static GroupMigrationPolicy PolicyOf(string name) => name.ToLowerInvariant() switch
    {
        "disabled" => GroupMigrationPolicy.Disabled,
        "upgrade" => GroupMigrationPolicy.Upgrade,
        "downgrade" => GroupMigrationPolicy.Downgrade,
        _ => GroupMigrationPolicy.Bidirectional,
    };
}

/// <summary>Which groups with members may change their protocol. Groups without members always may.</summary>
[Flags]
public enum GroupMigrationPolicy
{
    /// <summary>None.</summary>
    Disabled = 0,

    /// <summary>Classic groups may become consumer groups.</summary>
    Upgrade = 1,

    /// <summary>Consumer groups may become classic groups.</summary>
    Downgrade = 2,

    /// <summary>Both.</summary>
    Bidirectional = Upgrade | Downgrade,
}
