using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Classic;

/// <summary>
/// The state machine of a group of the classic protocol. Members join, the coordinator picks a leader, the leader assigns the work, and the coordinator
/// distributes the assignment. The log has the last generation that got an assignment. A rebalance exists only in memory, and members rejoin if it is lost.
/// </summary>
internal sealed partial class ClassicGroup : Group, IClassicMembership
{
    /// <summary>The name of the group type.</summary>
    public const string Type = "classic";

    private readonly ClassicGroupLimits _limits;
    private readonly GroupEnvironment _environment;
    private readonly ClassicMembers _members;
    private readonly CallbackTimer _joinTimer;
    private readonly CallbackTimer _syncTimer;

    private ClassicGroupState _previousState = ClassicGroupState.Dead;
    private long _stateTimestampMs;
    private string? _protocolType;
    private HashSet<string>? _subscribedTopics;

    // False after a downgrade from a consumer group whose assignment was incomplete.
    private bool _isAssigned = true;

    /// <summary>A group without members.</summary>
    /// <param name="groupId">The group's id.</param>
    /// <param name="stateTimestampMs">The time of its last change of state, milliseconds since 1970; -1 if unknown.</param>
    /// <param name="limits">Its limits.</param>
    /// <param name="environment">The services that all groups of the coordinator share.</param>
    public ClassicGroup(string groupId, long stateTimestampMs, ClassicGroupLimits limits, GroupEnvironment environment)
        : base(groupId)
    {
        _limits = limits;
        _environment = environment;
        _stateTimestampMs = stateTimestampMs;
        _members = new ClassicMembers(ExpireSession);
        _joinTimer = new CallbackTimer(OnJoinTimeout);
        _syncTimer = new CallbackTimer(OnSyncTimeout);
    }

    public ClassicGroupState State { get; private set; }

    /// <summary>The number of completed join phases.</summary>
    public int Generation { get; private set; }

    /// <summary>The protocol of the generation.</summary>
    public string? Protocol { get; private set; }

    public ClassicMembers Members => _members;

    /// <inheritdoc/>
    public override string TypeName => Type;

    /// <inheritdoc/>
    public override string StateName => State.ToString();

    /// <inheritdoc/>
    public override string ProtocolTypeName => _protocolType ?? "";

    /// <inheritdoc/>
    public override bool IsEmpty => State == ClassicGroupState.Empty;

    /// <inheritdoc/>
    public override int MemberCount => _members.Count;

    /// <inheritdoc/>
    public override long? RetentionStartMs => State switch
    {
        // A consumer that only commits offsets has no session, so it may or may not be alive.
        _ when _protocolType is null => 0,
        ClassicGroupState.Empty => Math.Max(0, _stateTimestampMs),

        // A live group loses only the offsets of topics that it no longer reads, so its subscriptions must be known.
        ClassicGroupState.Stable when _subscribedTopics is not null => 0,
        _ => null,
    };

    /// <summary>Applies a record.</summary>
    public void Apply(GroupMetadataValue logged)
    {
        Generation = logged.Generation;
        Protocol = logged.Protocol;
        _protocolType = logged.ProtocolType.Length == 0 && logged.Members.Count == 0 ? null : logged.ProtocolType;
        _stateTimestampMs = logged.CurrentStateTimestamp;
        _members.Apply(logged);
        _previousState = State;
        State = _members.Count == 0 ? ClassicGroupState.Empty : ClassicGroupState.Stable;
        _isAssigned = logged.Leader is not null;
        _subscribedTopics = ComputeSubscribedTopics();
    }

    /// <inheritdoc/>
    public override void MarkDead() => State = ClassicGroupState.Dead;

    /// <inheritdoc/>
    public override void Delete(Turn turn) => turn.Append(GroupRecords.GroupTombstone(GroupId));

    /// <summary>Ends the rebalance and all sessions, because the group is converted to a consumer group. Waiting members rejoin.</summary>
    public void Abandon(Turn turn)
    {
        _members.DismissAll(ErrorCode.RebalanceInProgress, turn);
        turn.Cancel(_joinTimer);
        turn.Cancel(_syncTimer);
    }

    /// <summary>Starts the sessions, and a rebalance if the group exceeds group.max.size or has no assignment.</summary>
    public override void ResumeAfterLoad(Turn turn)
    {
        foreach (ClassicMember member in _members.All)
        {
            member.Touch(turn);
        }

        if (_members.Count > _limits.MaxSize)
        {
            PrepareRebalance(RebalanceCause.OverCapacity, "", null, turn);
        }
        else if (_members.Count > 0 && !_isAssigned)
        {
            PrepareRebalance(RebalanceCause.ProtocolChanged, "", null, turn);
        }
    }

    /// <inheritdoc/>
    public override IEnumerable<Reply> Waiting() => _members.All.SelectMany(member => new Reply?[] { member.AwaitingJoin, member.AwaitingSync }).OfType<Reply>();

    /// <inheritdoc/>
    public override bool IsSubscribedTo(string topic) => _subscribedTopics?.Contains(topic) ?? _protocolType == ConsumerProtocol.Type;

    /// <inheritdoc/>
    public override ErrorCode ValidateCommit(OffsetCommitRequest request, short apiVersion, bool isTransactional)
    {
        int generation = request.GenerationIdOrMemberEpoch;
        if (generation < 0 && (IsEmpty || (isTransactional && request is { MemberId: "", GroupInstanceId: null })))
        {
            // An administrator, a consumer that assigns its own partitions, or a producer that names no member.
            return ErrorCode.None;
        }

        // In CompletingRebalance the member knows the new generation but not its assignment, so it may commit another member's partitions.
        ErrorCode error = Validate(request.MemberId, request.GroupInstanceId, generation);
        return error == ErrorCode.None && !isTransactional && State == ClassicGroupState.CompletingRebalance ? ErrorCode.RebalanceInProgress : error;
    }

    /// <inheritdoc/>
    public override ErrorCode ValidateOffsetDelete() => !IsEmpty && _protocolType != ConsumerProtocol.Type ? ErrorCode.NonEmptyGroup : ErrorCode.None;

    /// <summary>The group as DescribeGroups shows it.</summary>
    public DescribeGroupsResponse.DescribedGroup Describe()
    {
        string? protocol = State == ClassicGroupState.Stable ? Protocol : null;
        return new DescribeGroupsResponse.DescribedGroup
        {
            GroupId = GroupId,
            GroupState = StateName,
            ProtocolType = ProtocolTypeName,
            ProtocolData = protocol ?? "",
            Members = [.. _members.All.Select(member => new DescribeGroupsResponse.DescribedGroupMember
            {
                MemberId = member.MemberId,
                GroupInstanceId = member.GroupInstanceId,
                ClientId = member.ClientId,
                ClientHost = member.ClientHost,
                MemberMetadata = member.Protocols.Metadata(protocol),
                MemberAssignment = member.Assignment,
            })],
        };
    }

    /// <summary>Whether a request comes from a member of the current generation.</summary>
    private ErrorCode Validate(string memberId, string? instanceId, int generation) =>
        _members.Validate(memberId, instanceId) is not ErrorCode.None and var error ? error
        : generation != Generation ? ErrorCode.IllegalGeneration
        : ErrorCode.None;

    private void MoveTo(ClassicGroupState state, Turn turn)
    {
        _previousState = State;
        State = state;
        _stateTimestampMs = turn.NowMs;
    }

    private GroupMetadataRecord ToRecord(Func<ClassicMember, ReadOnlyMemory<byte>> assignment) => new(new() { Group = GroupId }, new()
    {
        ProtocolType = ProtocolTypeName,
        Generation = Generation,
        Protocol = Protocol,
        Leader = _members.Leader,
        CurrentStateTimestamp = _stateTimestampMs,
        Members = [.. _members.All.Select(member => new GroupMetadataValue.MemberMetadata
        {
            MemberId = member.MemberId,
            GroupInstanceId = member.GroupInstanceId,
            ClientId = member.ClientId,
            ClientHost = member.ClientHost,
            RebalanceTimeout = member.RebalanceTimeoutMs,
            SessionTimeout = member.SessionTimeoutMs,
            Subscription = member.Protocols.Metadata(Protocol),
            Assignment = assignment(member),
        })],
    });

    /// <summary>The topics that any member subscribes to; null if they are unknown.</summary>
    private HashSet<string>? ComputeSubscribedTopics()
    {
        if (_protocolType != ConsumerProtocol.Type || (_members.Count > 0 && Protocol is null))
        {
            return null;
        }

        HashSet<string> all = [];
        foreach (ClassicMember member in _members.All)
        {
            if (ConsumerProtocolBytes.Subscribed(member.Protocols.Metadata(Protocol)) is not { } topics)
            {
                ClassicGroupLog.SubscriptionUnreadable(_environment.Logger, GroupId, member.MemberId);
                return null;
            }

            all.UnionWith(topics);
        }

        return all;
    }
}
