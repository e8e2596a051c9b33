using Compat.Brokers.Configuration.Definitions;

namespace Compat.Brokers.Configuration;

/// <summary>How groups are coordinated whose partitions the broker assigns (KIP-848). A group may have its own times within the bounds.</summary>
public sealed record ConsumerGroupsConfig
{
    /// <summary>group.coordinator.rebalance.protocols: whether consumer is among them.</summary>
    public required bool IsOffered { get; init; }

    /// <summary>group.consumer.session.timeout.ms: how long a member may be silent.</summary>
    public required BoundedTime SessionTimeout { get; init; }

    /// <summary>group.consumer.heartbeat.interval.ms: how often members are to heartbeat.</summary>
    public required BoundedTime HeartbeatInterval { get; init; }

    /// <summary>group.consumer.assignment.interval.ms: the least time between two assignments of a group.</summary>
    public required BoundedTime AssignmentInterval { get; init; }

    /// <summary>group.consumer.max.size: members a group may have.</summary>
    public required int MaxSize { get; init; }

    /// <summary>group.consumer.assignors: the assignors that members may choose, the default first.</summary>
    public required IReadOnlyList<string> Assignors { get; init; }

    /// <summary>group.consumer.migration.policy: which groups with members may change their protocol.</summary>
    public required string MigrationPolicy { get; init; }

    internal static ConsumerGroupsConfig From(ConfigValues values) => new()
    {
        IsOffered = values.List("group.coordinator.rebalance.protocols").Contains("consumer"),
        SessionTimeout = new BoundedTime(
            values.Required<int>("group.consumer.session.timeout.ms"),
            values.Required<int>("group.consumer.min.session.timeout.ms"),
            values.Required<int>("group.consumer.max.session.timeout.ms")),
        HeartbeatInterval = new BoundedTime(
            values.Required<int>("group.consumer.heartbeat.interval.ms"),
            values.Required<int>("group.consumer.min.heartbeat.interval.ms"),
            values.Required<int>("group.consumer.max.heartbeat.interval.ms")),
        AssignmentInterval = new BoundedTime(
            values.Required<int>("group.consumer.assignment.interval.ms"),
            values.Required<int>("group.consumer.min.assignment.interval.ms"),
            values.Required<int>("group.consumer.max.assignment.interval.ms")),
        MaxSize = values.Required<int>("group.consumer.max.size"),
        Assignors = AssignorNames.Consumer.Resolve(values.List("group.consumer.assignors")),
        MigrationPolicy = values.Required<string>("group.consumer.migration.policy"),
    };
}

/// <summary>A time of groups, and what a group may set instead, milliseconds.</summary>
/// <param name="Ms">For groups that set nothing.</param>
/// <param name="MinMs">The least that a group may set.</param>
/// <param name="MaxMs">The most that a group may set.</param>
public readonly record struct BoundedTime(int Ms, int MinMs, int MaxMs);
