using Compat.Coordination.Groups.Assigned;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;
using LoggedTopic = Compat.Wire.Messages.ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions;

namespace Compat.Coordination.Groups.Consumer;

/// <summary>The records of a consumer group.</summary>
internal sealed partial class ConsumerGroup
{
    private static readonly AssignedGroupType Kinds = new(
        Type,
        GroupRecordKind.ConsumerGroupMetadata,
        GroupRecordKind.ConsumerGroupMemberMetadata,
        GroupRecordKind.ConsumerGroupTargetAssignmentMetadata,
        GroupRecordKind.ConsumerGroupTargetAssignmentMember,
        GroupRecordKind.ConsumerGroupCurrentMemberAssignment);

    // Kafka before 4.1 logged the metadata of the group's topics.
    private bool _hasLoggedTopics;

    /// <summary>The record that creates a group.</summary>
    public static GroupRecord NewGroupRecord(string groupId, int epoch) => new(Kinds.Epoch, groupId, null, new ConsumerGroupMetadataValue { Epoch = epoch });

    /// <inheritdoc/>
    public override void Apply(GroupRecord record)
    {
        switch (record.Kind)
        {
            case GroupRecordKind.ConsumerGroupMetadata:
                (Epoch, MetadataHash) = record.Value is ConsumerGroupMetadataValue value ? (value.Epoch, value.MetadataHash) : default;
                break;
            case GroupRecordKind.ConsumerGroupPartitionMetadata:
                _hasLoggedTopics = !record.IsTombstone;
                break;
            case GroupRecordKind.ConsumerGroupRegularExpression:
                _patterns.Apply(record);
                break;
            default:
                base.Apply(record);
                break;
        }
    }

    /// <inheritdoc/>
    public override void ResumeAfterLoad(Turn turn)
    {
        base.ResumeAfterLoad(turn);

        // Earlier releases logged "" where Apache Kafka logs null. Kafka's coordinator counts "" as a vote for an unknown assignor, and then fails.
        foreach (ConsumerMember member in Members.Where(member => member.Metadata is { ServerAssignor: "" } or { RackId: "" }).ToArray())
        {
            ConsumerGroupMemberMetadataValue metadata = member.Metadata;
            metadata.ServerAssignor = metadata.ServerAssignor is "" ? null : metadata.ServerAssignor;
            metadata.RackId = metadata.RackId is "" ? null : metadata.RackId;
            turn.TryAppend(MemberRecord(member.MemberId, metadata));
        }
    }

    /// <inheritdoc/>
    protected override void DeleteOwnRecords(Turn turn)
    {
        _patterns.DeleteUnused(Subscriptions, turn);
        if (_hasLoggedTopics)
        {
            turn.Append(Record(GroupRecordKind.ConsumerGroupPartitionMetadata, null, null));
        }
    }

    /// <inheritdoc/>
    protected override IWireMessage EpochValue(int epoch) => new ConsumerGroupMetadataValue { Epoch = epoch, MetadataHash = HashOfTopics() };

    /// <inheritdoc/>
    protected override IWireMessage HoldingValue(string memberId, Holding<Uuid> holding)
    {
        LoggedTopic WithEpochs(Uuid topicId, List<int> partitions) =>
            new() { TopicId = topicId, Partitions = partitions, AssignmentEpochs = Owners.EpochsOf(memberId, holding.Epoch, topicId, partitions) };

        return new ConsumerGroupCurrentMemberAssignmentValue
        {
            MemberEpoch = holding.Epoch,
            PreviousMemberEpoch = holding.PreviousEpoch,
            State = (sbyte)holding.State,
            AssignedPartitions = holding.Assigned.ToList(WithEpochs),
            PartitionsPendingRevocation = holding.Revoking.ToList(WithEpochs),
        };
    }

    /// <inheritdoc/>
    protected override void ApplyHolding(ConsumerMember member, IWireMessage value)
    {
        static PartitionSet<Uuid> Read(List<LoggedTopic> topics) => PartitionSet<Uuid>.From(topics, topic => (topic.TopicId, topic.Partitions));

        var logged = (ConsumerGroupCurrentMemberAssignmentValue)value;
        SetHolding(member, Holding<Uuid>.Read(
            logged.MemberEpoch, logged.PreviousMemberEpoch, logged.State, Read(logged.AssignedPartitions), Read(logged.PartitionsPendingRevocation)));
        foreach (LoggedTopic topic in logged.AssignedPartitions.Concat(logged.PartitionsPendingRevocation))
        {
            Owners.SetEpochs(member.MemberId, topic.TopicId, topic.Partitions, topic.AssignmentEpochs);
        }
    }
}
