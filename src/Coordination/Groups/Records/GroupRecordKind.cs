namespace Compat.Coordination.Groups.Records;

/// <summary>
/// The kinds of records in <c>__consumer_offsets</c>. A key begins with the kind; from <see cref="GroupMetadata"/> on, the group id follows. The numbers are stored on
/// disk and must never change.
/// </summary>
internal enum GroupRecordKind : short
{
    /// <summary>An offset commit from before Kafka 0.9.</summary>
    LegacyOffsetCommit = 0,

    /// <summary>An offset commit.</summary>
    OffsetCommit = 1,

    /// <summary>A classic group.</summary>
    GroupMetadata = 2,

    /// <summary>The epoch of a consumer group (KIP-848).</summary>
    ConsumerGroupMetadata = 3,

    /// <summary>The topics of a consumer group, written by Kafka before 4.1. This broker only deletes it.</summary>
    ConsumerGroupPartitionMetadata = 4,

    /// <summary>The metadata of a consumer group member.</summary>
    ConsumerGroupMemberMetadata = 5,

    /// <summary>The epoch of a consumer group's assignment.</summary>
    ConsumerGroupTargetAssignmentMetadata = 6,

    /// <summary>The target assignment of a consumer group member.</summary>
    ConsumerGroupTargetAssignmentMember = 7,

    /// <summary>The current assignment of a consumer group member.</summary>
    ConsumerGroupCurrentMemberAssignment = 8,

    /// <summary>The metadata of a share group member (KIP-932).</summary>
    ShareGroupMemberMetadata = 10,

    /// <summary>The epoch of a share group.</summary>
    ShareGroupMetadata = 11,

    /// <summary>The epoch of a share group's assignment.</summary>
    ShareGroupTargetAssignmentMetadata = 12,

    /// <summary>The target assignment of a share group member.</summary>
    ShareGroupTargetAssignmentMember = 13,

    /// <summary>The current assignment of a share group member.</summary>
    ShareGroupCurrentMemberAssignment = 14,

    /// <summary>The partitions for which a share group has delivery state.</summary>
    ShareGroupStatePartitionMetadata = 15,

    /// <summary>The topics that a regular expression of a consumer group matches.</summary>
    ConsumerGroupRegularExpression = 16,

    /// <summary>The epoch of a streams group (KIP-1071).</summary>
    StreamsGroupMetadata = 17,

    /// <summary>The metadata of a streams group member.</summary>
    StreamsGroupMemberMetadata = 19,

    /// <summary>The epoch of a streams group's assignment.</summary>
    StreamsGroupTargetAssignmentMetadata = 20,

    /// <summary>The target tasks of a streams group member.</summary>
    StreamsGroupTargetAssignmentMember = 21,

    /// <summary>The current tasks of a streams group member.</summary>
    StreamsGroupCurrentMemberAssignment = 22,

    /// <summary>The topology of a streams group.</summary>
    StreamsGroupTopology = 23,
}
