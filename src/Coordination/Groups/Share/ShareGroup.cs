using Compat.Coordination.Groups.Assigned;
using Compat.Coordination.Groups.Assignors;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Runtime;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Share;

/// <summary>
/// A group whose members share the records of a partition (KIP-932). A member reads its partitions as soon as they are assigned, and the partitions' leaders
/// track which member has which record.
/// </summary>
internal sealed class ShareGroup(string groupId, Func<ShareGroupConfig> config, GroupEnvironment environment, ShareProgress progress)
    : SubscribedGroup<ShareMember>(groupId, Kinds, environment)
{
    /// <summary>The name of the group type.</summary>
    public const string Type = "share";

    private static readonly AssignedGroupType Kinds = new(
        Type,
        GroupRecordKind.ShareGroupMetadata,
        GroupRecordKind.ShareGroupMemberMetadata,
        GroupRecordKind.ShareGroupTargetAssignmentMetadata,
        GroupRecordKind.ShareGroupTargetAssignmentMember,
        GroupRecordKind.ShareGroupCurrentMemberAssignment);

    // The topics that were created after members subscribed to their names, until they are assigned.
    private readonly HashSet<Uuid> _newTopics = [];

    // The ids of the subscribed topics at the last refresh; zero for one that did not exist.
    private Dictionary<string, Uuid> _topics = [];

    // The partitions that the targets leave out until their state is initialized.
    private PartitionSet<Uuid> _withheld = PartitionSet<Uuid>.Empty;
    private bool _requiresState;

    /// <inheritdoc/>
    public override string StateName => IsEmpty ? "Empty" : "Stable";

    /// <summary>A share group has no committed offsets, and does not expire.</summary>
    public override long? RetentionStartMs => null;

    private ShareGroupConfig Config => config();

    private PartitionSet<Uuid> AllTargets => Members.Aggregate(PartitionSet<Uuid>.Empty, (all, member) => all.Union(TargetOf(member.MemberId)));

    /// <summary>The record that creates a group.</summary>
    public static GroupRecord NewGroupRecord(string groupId) => new(Kinds.Epoch, groupId, null, new ShareGroupMetadataValue { Epoch = 1 });

    /// <summary>Handles ShareGroupHeartbeat. A heartbeat without changes in a stable group writes nothing.</summary>
    public ShareGroupHeartbeatResponse Heartbeat(in GroupCall<ShareGroupHeartbeatRequest> call, Turn turn)
    {
        ShareGroupHeartbeatRequest request = call.Request;
        if (request.MemberEpoch < Holding<Uuid>.JoinEpoch)
        {
            ApiError refusal = Leave(request.MemberId, null, request.MemberEpoch, turn);
            return refusal.IsError ? request.Refuse(refusal) : new() { MemberId = request.MemberId, MemberEpoch = request.MemberEpoch };
        }

        ApiError error = Admit(request.MemberId, null, request.MemberEpoch, Config.MaxSize, OwnedReport<Uuid>.Nothing, out ShareMember? known);
        if (error.IsError)
        {
            return request.Refuse(error);
        }

        ShareGroupMemberMetadataValue? metadata = ShareMember.MetadataAfter(known?.Metadata, call);
        bool hasChanged = metadata is not null && known?.Metadata.SubscribedTopicNames.SequenceEqual(metadata.SubscribedTopicNames) != true;
        if (TryStore(request.MemberId, known, metadata, turn) is not { } member)
        {
            return request.Refuse(TooLarge("subscription", turn));
        }

        Holding<Uuid> had = member.Holding;
        _requiresState = call.Context.RequiresShareState;
        bool canAssignMore = Epoch == TargetEpoch && !_withheld.IsEmpty && !_withheld.Intersect(progress.Started).IsEmpty;
        UpdateTargets(hasChanged || canAssignMore, turn);
        if (!member.Holding.IsSettledIn(TargetEpoch))
        {
            Reconcile(member, TargetOf(member.MemberId), OwnedReport<Uuid>.Nothing, turn);
        }

        Touch(member, turn);
        PartitionSet<Uuid> assigned = member.Holding.Assigned;

        // A client sends its subscription when it joins or knows that it has missed a response. It confirms an assignment only by using its epoch.
        bool needsAssignment = request.SubscribedTopicNames is not null || request.MemberEpoch != had.Epoch || !assigned.Equals(had.Assigned);
        return new ShareGroupHeartbeatResponse
        {
            MemberId = member.MemberId,
            MemberEpoch = member.Holding.Epoch,
            HeartbeatIntervalMs = HeartbeatIntervalMs(member, Config.HeartbeatIntervalMs, call.Context, turn),
            Assignment = !needsAssignment ? null : new()
            {
                TopicPartitions = assigned.ToList<ShareGroupHeartbeatResponse.TopicPartitions>((topicId, partitions) => new() { TopicId = topicId, Partitions = partitions }),
            },
        };
    }

    /// <summary>The group as ShareGroupDescribe shows it.</summary>
    public ShareGroupDescribeResponse.DescribedGroup Describe() => new()
    {
        GroupId = GroupId,
        GroupState = StateName,
        GroupEpoch = Epoch,
        AssignmentEpoch = TargetEpoch,
        AssignorName = SharedAssignor.Name,
        Members = [.. Members.Select(member => new ShareGroupDescribeResponse.Member
        {
            MemberId = member.MemberId,
            RackId = member.RackId,
            MemberEpoch = member.Holding.Epoch,
            ClientId = member.Metadata.ClientId,
            ClientHost = member.Metadata.ClientHost,
            SubscribedTopicNames = [.. member.Subscription.Names],
            Assignment = new()
            {
                TopicPartitions = Named<ShareGroupDescribeResponse.TopicPartitions>(
                    member.Holding.Assigned, Image.Topics, (topic, partitions) => new() { TopicId = topic.Id, TopicName = topic.Name, Partitions = partitions }),
            },
        })],
    };

    /// <summary>Completes the assignment of a group that was created without members.</summary>
    public void SettleEmpty(Turn turn) => turn.Append(TargetEpochRecord(turn.NowMs));

    /// <inheritdoc/>
    public override ErrorCode ValidateCommit(OffsetCommitRequest request, short apiVersion, bool isTransactional) => ErrorCode.GroupIdNotFound;

    /// <summary>Tools ask for the offsets of every listed group, so the answer is empty and not an error.</summary>
    public override ErrorCode ValidateFetch(string? memberId, int memberEpoch) => ErrorCode.None;

    /// <inheritdoc/>
    public override ErrorCode ValidateOffsetDelete() => ErrorCode.GroupIdNotFound;

    /// <inheritdoc/>
    public override void ResumeAfterLoad(Turn turn)
    {
        base.ResumeAfterLoad(turn);
        Refresh(turn);
    }

    /// <inheritdoc/>
    public override void Apply(GroupRecord record)
    {
        if (record.Kind == Kinds.Epoch)
        {
            (Epoch, MetadataHash) = record.Value is ShareGroupMetadataValue value ? (value.Epoch, value.MetadataHash) : default;
        }
        else
        {
            base.Apply(record);
        }
    }

    /// <inheritdoc/>
    protected override string ReportedAssignor => SharedAssignor.Name;

    /// <inheritdoc/>
    protected override ReportGroupsResponse.MemberReport ReportClient(ShareMember member) => new() { ClientId = member.Metadata.ClientId, Host = member.Metadata.ClientHost };

    /// <inheritdoc/>
    protected override int SessionTimeoutMs(ShareMember member) => Config.SessionTimeoutMs;

    /// <inheritdoc/>
    protected override void CountRebalance() => Environment.Metrics.CountShareGroupRebalance();

    /// <inheritdoc/>
    protected override PartitionSet<Uuid> Exclusive(PartitionSet<Uuid> partitions) => PartitionSet<Uuid>.Empty;

    /// <summary>Finds the topics that were created after members subscribed to their names.</summary>
    protected override void Refresh(Turn turn)
    {
        Dictionary<string, Uuid> before = _topics;
        _topics = Subscriptions.Distinct.SelectMany(subscription => subscription.Names).Distinct()
            .ToDictionary(name => name, name => Image.Topics.ByName.GetValueOrDefault(name)?.Id ?? Uuid.Zero);
        _newTopics.UnionWith(_topics.Where(topic => topic.Value != Uuid.Zero && before.GetValueOrDefault(topic.Key, topic.Value) != topic.Value).Select(topic => topic.Value));
    }

    /// <summary>The previous coordinator may have left partitions out because their state was not initialized.</summary>
    protected override bool IsFullyAssigned()
    {
        PartitionSet<Uuid> assigned = AllTargets;
        return AllTopics.All(topic => assigned[topic.Id].Length >= topic.Partitions.Length);
    }

    /// <inheritdoc/>
    protected override void Assign(IReadOnlyCollection<MemberSpec> members, ITopicDescriptions topics, Turn turn)
    {
        IReadOnlyDictionary<string, PartitionSet<Uuid>> targets = SharedAssignor.Assign(members, topics);
        PartitionSet<Uuid> all = targets.Values.Aggregate(PartitionSet<Uuid>.Empty, (union, target) => union.Union(target));
        PartitionSet<Uuid> withheld = PartitionSet<Uuid>.Empty;
        if (_requiresState)
        {
            withheld = all.Except(progress.Started).Except(AllTargets);
            targets = targets.ToDictionary(target => target.Key, target => target.Value.Except(withheld));
        }

        if (SetTargets(targets, Config.AssignmentIntervalMs, turn))
        {
            _withheld = withheld;
            progress.Start(all, _newTopics.Contains, Epoch, turn);
            _newTopics.Clear();
        }
    }

    /// <inheritdoc/>
    protected override void DeleteOwnRecords(Turn turn) => progress.Delete(turn);

    /// <inheritdoc/>
    protected override IWireMessage EpochValue(int epoch) => new ShareGroupMetadataValue { Epoch = epoch, MetadataHash = HashOfTopics() };

    /// <inheritdoc/>
    protected override IWireMessage HoldingValue(string memberId, Holding<Uuid> holding) => new ShareGroupCurrentMemberAssignmentValue
    {
        MemberEpoch = holding.Epoch,
        PreviousMemberEpoch = holding.PreviousEpoch,
        State = (sbyte)holding.State,
        AssignedPartitions = holding.Assigned.ToList<ShareGroupCurrentMemberAssignmentValue.TopicPartitions>(
            (topicId, partitions) => new() { TopicId = topicId, Partitions = partitions }),
    };

    /// <inheritdoc/>
    protected override void ApplyHolding(ShareMember member, IWireMessage value)
    {
        var logged = (ShareGroupCurrentMemberAssignmentValue)value;
        var assigned = PartitionSet<Uuid>.From(logged.AssignedPartitions, topic => (topic.TopicId, topic.Partitions));
        SetHolding(member, new Holding<Uuid>(logged.MemberEpoch, logged.PreviousMemberEpoch, MemberState.Stable, assigned, PartitionSet<Uuid>.Empty));
    }
}
