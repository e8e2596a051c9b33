using Compat.Coordination.Groups.Assigned;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;
using CurrentRecord = Compat.Coordination.Groups.Records.GroupRecord<Compat.Wire.Messages.ConsumerGroupCurrentMemberAssignmentKey, Compat.Wire.Messages.ConsumerGroupCurrentMemberAssignmentValue>;
using LoggedEpoch = Compat.Coordination.Groups.Records.GroupRecord<Compat.Wire.Messages.ConsumerGroupMetadataKey, Compat.Wire.Messages.ConsumerGroupMetadataValue>;
using LoggedMember = Compat.Coordination.Groups.Records.GroupRecord<Compat.Wire.Messages.ConsumerGroupMemberMetadataKey, Compat.Wire.Messages.ConsumerGroupMemberMetadataValue>;
using LoggedPattern = Compat.Coordination.Groups.Records.GroupRecord<Compat.Wire.Messages.ConsumerGroupRegularExpressionKey, Compat.Wire.Messages.ConsumerGroupRegularExpressionValue>;
using LoggedTarget = Compat.Coordination.Groups.Records.GroupRecord<Compat.Wire.Messages.ConsumerGroupTargetAssignmentMemberKey, Compat.Wire.Messages.ConsumerGroupTargetAssignmentMemberValue>;
using LoggedTargetEpoch = Compat.Coordination.Groups.Records.GroupRecord<Compat.Wire.Messages.ConsumerGroupTargetAssignmentMetadataKey, Compat.Wire.Messages.ConsumerGroupTargetAssignmentMetadataValue>;
using LoggedTopics = Compat.Coordination.Groups.Records.GroupRecord<Compat.Wire.Messages.ConsumerGroupPartitionMetadataKey, Compat.Wire.Messages.ConsumerGroupPartitionMetadataValue>;

namespace Compat.Coordination.Groups.Consumer;

/// <summary>The group's records: what they look like, and what they change.</summary>
internal sealed partial class ConsumerGroup
{
    private long _metadataHash;

    // Kafka before 4.1 logged what it knew of the group's topics.
    private bool _hasLoggedTopics;

    /// <summary>Takes over what a record says.</summary>
    public void Apply(GroupRecord record)
    {
        switch (record)
        {
            case LoggedEpoch epoch:
                ApplyEpoch(epoch.Value?.Epoch ?? 0);
                _metadataHash = epoch.Value?.MetadataHash ?? 0;
                break;
            case LoggedTopics topics:
                _hasLoggedTopics = !topics.IsTombstone;
                break;
            case LoggedMember member:
                ApplyMember(member.Key.MemberId, member.Value);
                break;
            case LoggedTargetEpoch target:
                ApplyTargetEpoch(target.Value?.AssignmentEpoch ?? 0, target.Value?.AssignmentTimestamp ?? 0);
                break;
            case LoggedTarget target:
                ApplyTarget(target.Key.MemberId, target.Value is { } value
                    ? PartitionSet<Uuid>.From(value.TopicPartitions.Select(topic => (topic.TopicId, (IEnumerable<int>)topic.Partitions)))
                    : null);
                break;
            case CurrentRecord current:
                ApplyHolding(current.Key.MemberId, current.Value);
                break;
            case LoggedPattern pattern:
                ApplyPattern(pattern.Key.RegularExpression, pattern.Value?.Topics);
                break;
            default:
                throw new ArgumentException($"A {record.GetType().Name} is no record of a consumer group.", nameof(record));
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
    public override void Delete(Turn turn)
    {
        // In this order, or Apache Kafka would not load them: what members have before their targets, and both before the members and the group.
        ConsumerMember[] members = [.. Members];
        foreach (ConsumerMember member in members)
        {
            turn.Cancel(member.Session);
            turn.Cancel(member.Rebalance);
            turn.Append(HoldingRecord(member, null));
        }

        foreach (ConsumerMember member in members)
        {
            turn.Append(TargetRecord(member.MemberId, null));
        }

        turn.Append(new LoggedTargetEpoch(GroupRecordKind.ConsumerGroupTargetAssignmentMetadata, GroupId, new() { GroupId = GroupId }, null));
        foreach (ConsumerMember member in members)
        {
            turn.Append(MemberTombstone(member.MemberId));
        }

        ForgetPatterns(turn);
        if (_hasLoggedTopics)
        {
            turn.Append(new LoggedTopics(GroupRecordKind.ConsumerGroupPartitionMetadata, GroupId, new() { GroupId = GroupId }, null));
        }

        turn.Append(new LoggedEpoch(GroupRecordKind.ConsumerGroupMetadata, GroupId, new() { GroupId = GroupId }, null));
    }

    /// <summary>The record that makes a new group.</summary>
    internal static CoordinatorRecord NewGroupRecord(string groupId, int epoch) =>
        new LoggedEpoch(GroupRecordKind.ConsumerGroupMetadata, groupId, new() { GroupId = groupId }, new() { Epoch = epoch });

    /// <summary>The record of what a member says of itself.</summary>
    internal CoordinatorRecord MemberRecord(string memberId, ConsumerGroupMemberMetadataValue said) =>
        new LoggedMember(GroupRecordKind.ConsumerGroupMemberMetadata, GroupId, new() { GroupId = GroupId, MemberId = memberId }, said);

    /// <inheritdoc/>
    protected override CoordinatorRecord MemberTombstone(string memberId) =>
        new LoggedMember(GroupRecordKind.ConsumerGroupMemberMetadata, GroupId, new() { GroupId = GroupId, MemberId = memberId }, null);

    /// <inheritdoc/>
    protected override CoordinatorRecord EpochRecord(int epoch) => new LoggedEpoch(
        GroupRecordKind.ConsumerGroupMetadata, GroupId, new() { GroupId = GroupId }, new() { Epoch = epoch, MetadataHash = HashOfTopics() });

    /// <inheritdoc/>
    protected override CoordinatorRecord TargetEpochRecord(int epoch, long timestampMs) => new LoggedTargetEpoch(
        GroupRecordKind.ConsumerGroupTargetAssignmentMetadata, GroupId, new() { GroupId = GroupId }, new() { AssignmentEpoch = epoch, AssignmentTimestamp = timestampMs });

    /// <inheritdoc/>
    protected override CoordinatorRecord TargetRecord(string memberId, PartitionSet<Uuid>? target)
    {
        ConsumerGroupTargetAssignmentMemberValue? value = null;
        if (target is not null)
        {
            value = new ConsumerGroupTargetAssignmentMemberValue();
            foreach (PartitionSet<Uuid>.Entry topic in target)
            {
                value.TopicPartitions.Add(new() { TopicId = topic.Key, Partitions = [.. topic.Partitions] });
            }
        }

        return new LoggedTarget(GroupRecordKind.ConsumerGroupTargetAssignmentMember, GroupId, new() { GroupId = GroupId, MemberId = memberId }, value);
    }

    /// <inheritdoc/>
    protected override CoordinatorRecord HoldingRecord(ConsumerMember member, Holding<Uuid>? holding)
    {
        ConsumerGroupCurrentMemberAssignmentValue? value = holding is null ? null : new()
        {
            MemberEpoch = holding.Epoch,
            PreviousMemberEpoch = holding.PreviousEpoch,
            State = (sbyte)holding.State,
            AssignedPartitions = WithEpochs(member, holding, holding.Assigned),
            PartitionsPendingRevocation = WithEpochs(member, holding, holding.Revoking),
        };
        return new CurrentRecord(GroupRecordKind.ConsumerGroupCurrentMemberAssignment, GroupId, new() { GroupId = GroupId, MemberId = member.MemberId }, value);
    }

    private static PartitionSet<Uuid> SetOf(List<ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions> topics) =>
        PartitionSet<Uuid>.From(topics.Select(topic => (topic.TopicId, (IEnumerable<int>)topic.Partitions)));

    /// <summary>The partitions with the epochs in which the member got them. Whoever takes the place of a static member has always had them.</summary>
    private List<ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions> WithEpochs(ConsumerMember member, Holding<Uuid> holding, PartitionSet<Uuid> partitions)
    {
        var topics = new List<ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions>(partitions.Count);
        foreach (PartitionSet<Uuid>.Entry topic in partitions)
        {
            var epochs = new List<int>(topic.Partitions.Length);
            foreach (int partition in topic.Partitions)
            {
                epochs.Add(holding.Epoch <= Holding<Uuid>.JoinEpoch ? 0 : _owners.SinceOf(member.MemberId, topic.Key, partition) ?? holding.Epoch);
            }

            topics.Add(new() { TopicId = topic.Key, Partitions = [.. topic.Partitions], AssignmentEpochs = epochs });
        }

        return topics;
    }

    private void ApplyMember(string memberId, ConsumerGroupMemberMetadataValue? said)
    {
        if (said is null)
        {
            if (TryGet(memberId, out ConsumerMember? leaving))
            {
                _subscriptions.Remove(leaving.Subscription);
                ApplyRemoval(memberId);
            }

            return;
        }

        ConsumerMember member = ApplyMember(memberId);
        ApplyInstance(member, said.InstanceId);
        Subscription before = member.Subscription;
        member.Metadata = said;
        member.Subscription = _subscriptions.Add(said.SubscribedTopicNames, said.SubscribedTopicRegex);
        _subscriptions.Remove(before);
    }

    private void ApplyHolding(string memberId, ConsumerGroupCurrentMemberAssignmentValue? value)
    {
        if (value is null)
        {
            if (TryGet(memberId, out ConsumerMember? leaving))
            {
                _owners.Set(memberId, leaving.Holding.All, PartitionSet<Uuid>.Empty, static (_, _) => 0);
                leaving.Holding = Holding<Uuid>.None with { Epoch = Holding<Uuid>.LeaveEpoch };
            }

            return;
        }

        PartitionSet<Uuid> revoking = SetOf(value.PartitionsPendingRevocation);

        // A state that a later version may add is led on from what the member has.
        MemberState state = value.State is >= (sbyte)MemberState.Stable and <= (sbyte)MemberState.Waiting ? (MemberState)value.State
            : revoking.IsEmpty ? MemberState.Waiting : MemberState.Revoking;
        var holding = new Holding<Uuid>(value.MemberEpoch, value.PreviousMemberEpoch, state, SetOf(value.AssignedPartitions), revoking);
        ConsumerMember member = ApplyMember(memberId);
        _owners.Set(memberId, member.Holding.All, holding.All, SinceIn(value));
        member.Holding = holding;
    }

    private static Func<Uuid, int, int> SinceIn(ConsumerGroupCurrentMemberAssignmentValue value)
    {
        var since = new Dictionary<(Uuid, int), int>();
        foreach (ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions topic in value.AssignedPartitions.Concat(value.PartitionsPendingRevocation))
        {
            for (int index = 0; index < topic.Partitions.Count && index < topic.AssignmentEpochs?.Count; index++)
            {
                since[(topic.TopicId, topic.Partitions[index])] = topic.AssignmentEpochs[index];
            }
        }

        // Records of before Kafka 4.2 do not say it.
        return (topicId, partition) => since.TryGetValue((topicId, partition), out int epoch) ? epoch : Math.Max(0, value.MemberEpoch);
    }
}
