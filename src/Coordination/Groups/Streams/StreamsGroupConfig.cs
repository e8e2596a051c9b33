namespace Compat.Coordination.Groups.Streams;

/// <summary>The configuration of streams groups, under Kafka's defaults.</summary>
public sealed record StreamsGroupConfig
{
    /// <summary>How long a member may be silent, milliseconds (group.streams.session.timeout.ms).</summary>
    public int SessionTimeoutMs { get; init; } = 45_000;

    /// <summary>How often members are to heartbeat, milliseconds (group.streams.heartbeat.interval.ms).</summary>
    public int HeartbeatIntervalMs { get; init; } = 5_000;

    /// <summary>The least time between two assignments of a group, milliseconds (group.streams.assignment.interval.ms). Kafka's default is 1000.</summary>
    public int AssignmentIntervalMs { get; init; }

    /// <summary>How long the first assignment of a group waits for more members, milliseconds (group.streams.initial.rebalance.delay.ms).</summary>
    public int InitialRebalanceDelayMs { get; init; } = 3_000;

    /// <summary>Members a group may have (group.streams.max.size).</summary>
    public int MaxSize { get; init; } = int.MaxValue;

    /// <summary>Copies of each state besides the active one (group.streams.num.standby.replicas).</summary>
    public int StandbyReplicas { get; init; }

    /// <summary>Tasks that may build up their state at a time before they move; with 0 they move at once (group.streams.num.warmup.replicas).</summary>
    public int WarmUpReplicas { get; init; }

    /// <summary>Records that a member may be behind and still take a task over (group.streams.acceptable.recovery.lag).</summary>
    public long AcceptableRecoveryLag { get; init; } = 10_000;

    /// <summary>How often members report how far their states are, milliseconds (group.streams.task.offset.interval.ms).</summary>
    public int TaskOffsetIntervalMs { get; init; } = 60_000;

    /// <summary>Client tags in which the copies of a state are to differ (group.streams.rack.aware.assignment.tags).</summary>
    public IReadOnlyList<string> RackAwareTags { get; init; } = [];
}
