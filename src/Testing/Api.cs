namespace Compat.Testing;

/// <summary>The client APIs that a test can inject faults into, by their Kafka names.</summary>
public enum Api : short
{
    /// <summary>A producer sends records.</summary>
    Produce = 0,

    /// <summary>A consumer reads records.</summary>
    Fetch = 1,

    /// <summary>A consumer looks up the first offset, the last one, or one by timestamp.</summary>
    ListOffsets = 2,

    /// <summary>A client asks for brokers, topics and leaders.</summary>
    Metadata = 3,

    /// <summary>A consumer commits offsets.</summary>
    OffsetCommit = 8,

    /// <summary>A consumer asks for committed offsets.</summary>
    OffsetFetch = 9,

    /// <summary>A client looks for the coordinator of a group or a transaction.</summary>
    FindCoordinator = 10,

    /// <summary>A consumer joins a classic group.</summary>
    JoinGroup = 11,

    /// <summary>A member of a classic group renews its session.</summary>
    Heartbeat = 12,

    /// <summary>A member leaves a classic group.</summary>
    LeaveGroup = 13,

    /// <summary>A member gets its assignment, or the leader sends all assignments.</summary>
    SyncGroup = 14,

    /// <summary>A client describes groups.</summary>
    DescribeGroups = 15,

    /// <summary>A client lists groups.</summary>
    ListGroups = 16,

    /// <summary>A client asks for the supported versions, as the first request on each connection.</summary>
    ApiVersions = 18,

    /// <summary>A client creates topics.</summary>
    CreateTopics = 19,

    /// <summary>A client deletes topics.</summary>
    DeleteTopics = 20,

    /// <summary>A client deletes records.</summary>
    DeleteRecords = 21,

    /// <summary>A producer gets its id. A transactional producer also fences its predecessor.</summary>
    InitProducerId = 22,

    /// <summary>A consumer looks up the end offset of a leader epoch.</summary>
    OffsetForLeaderEpoch = 23,

    /// <summary>A producer adds partitions to its transaction.</summary>
    AddPartitionsToTxn = 24,

    /// <summary>A producer adds a group's offsets to its transaction.</summary>
    AddOffsetsToTxn = 25,

    /// <summary>A producer commits or aborts its transaction.</summary>
    EndTxn = 26,

    /// <summary>A producer commits offsets within its transaction.</summary>
    TxnOffsetCommit = 28,

    /// <summary>A client asks for settings.</summary>
    DescribeConfigs = 32,

    /// <summary>A client adds partitions to topics.</summary>
    CreatePartitions = 37,

    /// <summary>A client deletes groups.</summary>
    DeleteGroups = 42,

    /// <summary>A member of a group with broker-side assignment renews its session.</summary>
    ConsumerGroupHeartbeat = 68,

    /// <summary>A member of a share group renews its session.</summary>
    ShareGroupHeartbeat = 76,

    /// <summary>A member of a share group acquires records.</summary>
    ShareFetch = 78,

    /// <summary>A member of a share group acknowledges records.</summary>
    ShareAcknowledge = 79,

    /// <summary>A Kafka Streams instance renews its session.</summary>
    StreamsGroupHeartbeat = 88,
}
