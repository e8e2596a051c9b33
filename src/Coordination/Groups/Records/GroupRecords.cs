using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Records;

/// <summary>Reads and creates the records of <c>__consumer_offsets</c>.</summary>
internal static class GroupRecords
{
    /// <summary>Reads a record; null if its kind is unknown.</summary>
    /// <exception cref="WireFormatException">The record is of a known kind and malformed, or of an unknown version.</exception>
    public static CoordinatorRecord? Read(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte>? value)
    {
        var reader = new WireReader(key);
        var kind = (GroupRecordKind)reader.ReadInt16();
        return kind switch
        {
            // The legacy kind has the same key, and its value is version 0 of the current one.
            GroupRecordKind.LegacyOffsetCommit or GroupRecordKind.OffsetCommit => new OffsetCommitRecord(OffsetCommitKey.Read(ref reader, 0), Value<OffsetCommitValue>()),
            GroupRecordKind.GroupMetadata => new GroupMetadataRecord(GroupMetadataKey.Read(ref reader, 0), Value<GroupMetadataValue>()),
            GroupRecordKind.ConsumerGroupMetadata => OfGroup(kind, reader, Value<ConsumerGroupMetadataValue>()),
            GroupRecordKind.ConsumerGroupPartitionMetadata => OfGroup(kind, reader, Value<ConsumerGroupPartitionMetadataValue>()),
            GroupRecordKind.ConsumerGroupMemberMetadata => Named(kind, reader, Value<ConsumerGroupMemberMetadataValue>()),
            GroupRecordKind.ConsumerGroupCurrentMemberAssignment => Named(kind, reader, Value<ConsumerGroupCurrentMemberAssignmentValue>()),
            GroupRecordKind.ConsumerGroupRegularExpression => Named(kind, reader, Value<ConsumerGroupRegularExpressionValue>()),
            GroupRecordKind.ShareGroupMemberMetadata => Named(kind, reader, Value<ShareGroupMemberMetadataValue>()),
            GroupRecordKind.ShareGroupMetadata => OfGroup(kind, reader, Value<ShareGroupMetadataValue>()),
            GroupRecordKind.ShareGroupCurrentMemberAssignment => Named(kind, reader, Value<ShareGroupCurrentMemberAssignmentValue>()),
            GroupRecordKind.ShareGroupStatePartitionMetadata => OfGroup(kind, reader, Value<ShareGroupStatePartitionMetadataValue>()),
            GroupRecordKind.StreamsGroupMetadata => OfGroup(kind, reader, Value<StreamsGroupMetadataValue>()),
            GroupRecordKind.StreamsGroupMemberMetadata => Named(kind, reader, Value<StreamsGroupMemberMetadataValue>()),
            GroupRecordKind.StreamsGroupTargetAssignmentMember => Named(kind, reader, Value<StreamsGroupTargetAssignmentMemberValue>()),
            GroupRecordKind.StreamsGroupCurrentMemberAssignment => Named(kind, reader, Value<StreamsGroupCurrentMemberAssignmentValue>()),
            GroupRecordKind.StreamsGroupTopology => OfGroup(kind, reader, Value<StreamsGroupTopologyValue>()),

            // Kinds with the same layout share the message of consumer groups.
            GroupRecordKind.ConsumerGroupTargetAssignmentMetadata or GroupRecordKind.ShareGroupTargetAssignmentMetadata or GroupRecordKind.StreamsGroupTargetAssignmentMetadata =>
                OfGroup(kind, reader, Value<ConsumerGroupTargetAssignmentMetadataValue>()),
            GroupRecordKind.ConsumerGroupTargetAssignmentMember or GroupRecordKind.ShareGroupTargetAssignmentMember =>
                Named(kind, reader, Value<ConsumerGroupTargetAssignmentMemberValue>()),
            _ => null,
        };

        T? Value<T>()
            where T : class, IWireMessage<T> => CoordinatorRecord.ReadValue<T>(value);
    }

    /// <summary>The deletion of a committed offset.</summary>
    public static OffsetCommitRecord OffsetTombstone(string groupId, string topic, int partition) =>
        new(new OffsetCommitKey { Group = groupId, Topic = topic, Partition = partition }, null);

    /// <summary>The deletion of a group.</summary>
    public static GroupMetadataRecord GroupTombstone(string groupId) => new(new GroupMetadataKey { Group = groupId }, null);

    private static GroupRecord OfGroup(GroupRecordKind kind, WireReader reader, IWireMessage? value) =>
        new(kind, ConsumerGroupMetadataKey.Read(ref reader, 0).GroupId, null, value);

    private static GroupRecord Named(GroupRecordKind kind, WireReader reader, IWireMessage? value)
    {
        var key = ConsumerGroupMemberMetadataKey.Read(ref reader, 0);
        return new GroupRecord(kind, key.GroupId, key.MemberId, value);
    }
}
