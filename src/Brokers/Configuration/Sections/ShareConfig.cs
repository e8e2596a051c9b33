namespace Compat.Brokers.Configuration;

/// <summary>How share groups are served.</summary>
public sealed record ShareConfig
{
    /// <summary>group.share.session.timeout.ms: how long a member may be silent.</summary>
    public required BoundedTime SessionTimeout { get; init; }

    /// <summary>group.share.heartbeat.interval.ms: how often members are to heartbeat.</summary>
    public required BoundedTime HeartbeatInterval { get; init; }

    /// <summary>group.share.assignment.interval.ms: the least time between two assignments of a group.</summary>
    public required BoundedTime AssignmentInterval { get; init; }

    /// <summary>group.share.record.lock.duration.ms: how long a member has for a record.</summary>
    public required BoundedTime LockDuration { get; init; }

    /// <summary>group.share.delivery.count.limit: how often a record is delivered.</summary>
    public required BoundedCount DeliveryCount { get; init; }

    /// <summary>group.share.partition.max.record.locks: how many records may be in hands.</summary>
    public required BoundedCount RecordLocks { get; init; }

    /// <summary>errors.deadletterqueue.auto.create.topics.enable: whether a missing dead-letter topic is created.</summary>
    public required bool CreatesDeadLetterTopics { get; init; }

    /// <summary>errors.deadletterqueue.topic.name.prefix: how the name of a dead-letter topic has to begin.</summary>
    public required string DeadLetterPrefix { get; init; }

    /// <summary>group.share.max.size.</summary>
    public required int MaxSize { get; init; }

    /// <summary>group.share.max.share.sessions: members that may read from this broker at the same time.</summary>
    public required int MaxSessions { get; init; }

    /// <summary>share.coordinator.state.topic.num.partitions.</summary>
    public required int TopicPartitions { get; init; }

    /// <summary>share.coordinator.state.topic.replication.factor.</summary>
    public required short TopicReplicationFactor { get; init; }

    /// <summary>share.coordinator.state.topic.min.isr.</summary>
    public required short TopicMinInsyncReplicas { get; init; }

    /// <summary>share.coordinator.state.topic.segment.bytes.</summary>
    public required int TopicSegmentBytes { get; init; }

    /// <summary>share.coordinator.state.topic.compression.codec.</summary>
    public required int TopicCompressionCodec { get; init; }

    /// <summary>share.coordinator.state.topic.prune.interval.ms.</summary>
    public required int PruneIntervalMs { get; init; }

    /// <summary>share.coordinator.snapshot.update.records.per.snapshot.</summary>
    public required int UpdatesPerSnapshot { get; init; }

    /// <summary>share.coordinator.write.timeout.ms.</summary>
    public required int WriteTimeoutMs { get; init; }

    internal static ShareConfig From(ConfigValues values) => new()
    {
        SessionTimeout = new BoundedTime(
            values.Required<int>("group.share.session.timeout.ms"),
            values.Required<int>("group.share.min.session.timeout.ms"),
            values.Required<int>("group.share.max.session.timeout.ms")),
        HeartbeatInterval = new BoundedTime(
            values.Required<int>("group.share.heartbeat.interval.ms"),
            values.Required<int>("group.share.min.heartbeat.interval.ms"),
            values.Required<int>("group.share.max.heartbeat.interval.ms")),
        AssignmentInterval = new BoundedTime(
            values.Required<int>("group.share.assignment.interval.ms"),
            values.Required<int>("group.share.min.assignment.interval.ms"),
            values.Required<int>("group.share.max.assignment.interval.ms")),
        LockDuration = new BoundedTime(
            values.Required<int>("group.share.record.lock.duration.ms"),
            values.Required<int>("group.share.min.record.lock.duration.ms"),
            values.Required<int>("group.share.max.record.lock.duration.ms")),
        DeliveryCount = new BoundedCount(
            values.Required<int>("group.share.delivery.count.limit"),
            values.Required<int>("group.share.min.delivery.count.limit"),
            values.Required<int>("group.share.max.delivery.count.limit")),
        RecordLocks = new BoundedCount(
            values.Required<int>("group.share.partition.max.record.locks"),
            values.Required<int>("group.share.min.partition.max.record.locks"),
            values.Required<int>("group.share.max.partition.max.record.locks")),
        CreatesDeadLetterTopics = values.Required<bool>("errors.deadletterqueue.auto.create.topics.enable"),
        DeadLetterPrefix = values.Text("errors.deadletterqueue.topic.name.prefix") ?? "",
        MaxSize = values.Required<int>("group.share.max.size"),
        MaxSessions = values.Required<int>("group.share.max.share.sessions"),
        TopicPartitions = values.Required<int>("share.coordinator.state.topic.num.partitions"),
        TopicReplicationFactor = values.Required<short>("share.coordinator.state.topic.replication.factor"),
        TopicMinInsyncReplicas = values.Required<short>("share.coordinator.state.topic.min.isr"),
        TopicSegmentBytes = values.Required<int>("share.coordinator.state.topic.segment.bytes"),
        TopicCompressionCodec = values.Required<int>("share.coordinator.state.topic.compression.codec"),
        PruneIntervalMs = values.Required<int>("share.coordinator.state.topic.prune.interval.ms"),
        UpdatesPerSnapshot = values.Required<int>("share.coordinator.snapshot.update.records.per.snapshot"),
        WriteTimeoutMs = values.Required<int>("share.coordinator.write.timeout.ms"),
    };
}

/// <summary>A number of groups, and what a group may set instead.</summary>
/// <param name="Count">For groups that set nothing.</param>
/// <param name="Min">The least that a group may set.</param>
/// <param name="Max">The most that a group may set.</param>
public readonly record struct BoundedCount(int Count, int Min, int Max);
