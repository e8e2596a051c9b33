using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Classic;

/// <summary>JoinGroup: whether a client may join, under which member id, and whether that causes a rebalance.</summary>
internal sealed partial class ClassicGroup
{
    // From this version on, a dynamic member first gets its id and then joins with it, so a lost response leaves no orphaned member (KIP-394).
    internal const short MemberIdRequiredVersion = 4;

    // From this version on, the response can tell the leader to skip the assignment (KIP-814).
    private const short SkipAssignmentVersion = 9;

    /// <summary>Handles JoinGroup.</summary>
    public void Join(GroupCall<JoinGroupRequest> call, Reply<JoinGroupResponse> reply, Turn turn)
    {
        JoinGroupRequest request = call.Request;
        if (!HasCapacityFor(request))
        {
            // An existing member is removed, and the rebalance continues without it.
            Remove(request.MemberId, turn);
            turn.Answer(reply, ClassicErrors.Join("", ErrorCode.GroupMaxSizeReached));
            MaybeCompleteJoin(turn);
        }
        else if (!SupportsProtocols(request))
        {
            turn.Refuse(reply, ErrorCode.InconsistentGroupProtocol);
        }
        else if (request.MemberId.Length == 0)
        {
            JoinAsNew(call, reply, turn);
        }
        else
        {
            JoinWithId(call, reply, turn);
        }
    }

    private bool HasCapacityFor(JoinGroupRequest request)
    {
        // A returning static member takes its own place.
        string memberId = request.MemberId.Length > 0 ? request.MemberId : _members.FindStatic(request.GroupInstanceId)?.MemberId ?? "";
        bool mayBePending = _members.PendingCount < ClassicMembers.MaxPending;
        return State switch
        {
            _ when memberId.Length == 0 && !mayBePending => false,
            _ when _members.Count < _limits.MaxSize => true,
            ClassicGroupState.Empty => mayBePending || _members.IsPending(memberId),

            // Only members that have rejoined count, so a group that is too large loses those that join last.
            ClassicGroupState.PreparingRebalance =>
                _members.Find(memberId)?.AwaitingJoin is not null || _members.All.Count(member => member.AwaitingJoin is not null) < _limits.MaxSize,
            _ => _members.Find(memberId) is not null,
        };
    }

    /// <summary>Whether a joining member has the group's protocol type and a protocol that all members support.</summary>
    private bool SupportsProtocols(JoinGroupRequest request) => IsEmpty
        ? request.ProtocolType.Length > 0 && request.Protocols.Count > 0
        : _protocolType == request.ProtocolType && request.Protocols.Exists(protocol => _members.AllSupport(protocol.Name));

    private void JoinAsNew(GroupCall<JoinGroupRequest> call, Reply<JoinGroupResponse> reply, Turn turn)
    {
        string? instance = call.Request.GroupInstanceId;
        string memberId = $"{instance ?? call.Context.ClientId}-{turn.NewId()}";
        if (_members.FindStatic(instance) is { } old)
        {
            RejoinStatic(call, old, memberId, reply, turn);
        }
        else if (instance is null && call.Context.ApiVersion >= MemberIdRequiredVersion)
        {
            _members.AddPending(memberId, call.Request.SessionTimeoutMs, turn);

            // A held response could time out, and each retry would leave another pending id for the group to wait for.
            Turn.AnswerAtOnce(reply, ClassicErrors.Join(memberId, ErrorCode.MemberIdRequired));
        }
        else
        {
            AddJoining(call, memberId, reply, turn);
        }
    }

    private void AddJoining(GroupCall<JoinGroupRequest> call, string memberId, Reply<JoinGroupResponse> reply, Turn turn)
    {
        _hasMemberJoinedDuringDelay |= State == ClassicGroupState.PreparingRebalance && _previousState == ClassicGroupState.Empty;
        _protocolType = _members.Count == 0 ? call.Request.ProtocolType : _protocolType;
        ClassicMember member = _members.Add(memberId, call, turn);
        member.Await(reply, turn);

        // The member cannot send heartbeats until the response gives it its id. A live client rejoins after this timeout.
        turn.Set(member.Session, _limits.NewMemberJoinTimeoutMs);
        RebalanceOrCompleteJoin(RebalanceCause.MemberJoined, memberId, call.Request.Reason, turn);
    }

    private void JoinWithId(GroupCall<JoinGroupRequest> call, Reply<JoinGroupResponse> reply, Turn turn)
    {
        JoinGroupRequest request = call.Request;
        bool isPending = _members.IsPending(request.MemberId);

        // Only dynamic members get a pending id.
        ErrorCode error = !isPending ? _members.Validate(request.MemberId, request.GroupInstanceId)
            : request.GroupInstanceId is not null ? ErrorCode.UnknownServerError
            : ErrorCode.None;
        if (error != ErrorCode.None)
        {
            turn.Refuse(reply, error);
        }
        else if (isPending)
        {
            AddJoining(call, request.MemberId, reply, turn);
        }
        else
        {
            Rejoin(_members[request.MemberId], request, reply, turn);
        }
    }

    private void Rejoin(ClassicMember member, JoinGroupRequest request, Reply<JoinGroupResponse> reply, Turn turn)
    {
        bool changesNothing = State switch
        {
            // The member may have missed its last JoinGroup response.
            ClassicGroupState.CompletingRebalance => member.Protocols.Matches(request.Protocols),

            // A leader rejoins to reassign the partitions, for example after the partition count has changed.
            ClassicGroupState.Stable => !IsLeader(member.MemberId) && member.Protocols.Matches(request.Protocols),
            _ => false,
        };
        if (changesNothing)
        {
            turn.Answer(reply, CurrentGeneration(member));
            return;
        }

        _members.Update(member, request);
        member.Await(reply, turn);
        RebalanceOrCompleteJoin(RebalanceCause.MemberRejoined, member.MemberId, request.Reason, turn);
    }

    /// <summary>Handles a returning static member, whose previous session may not have expired yet.</summary>
    private void RejoinStatic(
        GroupCall<JoinGroupRequest> call, ClassicMember old, string memberId, Reply<JoinGroupResponse> reply, Turn turn)
    {
        string? oldLeader = _members.Leader;
        ReadOnlyMemory<byte> oldMetadata = old.Protocols.Metadata(Protocol);
        NoteDeparture(old.MemberId, DepartureCauses.Replaced, turn);
        ClassicMember member = _members.Replace(old, memberId, call.Request, turn);
        _pendingSync.Remove(old.MemberId);
        member.Touch(turn);

        // The old assignment is wrong for other topics. Other metadata, such as the owned partitions, differs after every restart.
        bool hasOtherTopics = _protocolType == ConsumerProtocol.Type && ConsumerProtocolBytes.Subscribed(oldMetadata) is { } topics
            && ConsumerProtocolBytes.Subscribed(member.Protocols.Metadata(Protocol))?.SetEquals(topics) == false;
        if (State == ClassicGroupState.Stable && !hasOtherTopics && _members.SelectProtocol() == Protocol)
        {
            ResumeStatic(member, oldLeader, call.Context.ApiVersion, reply, turn);
            return;
        }

        member.Await(reply, turn);

        // In CompletingRebalance the leader may already be assigning partitions to the old id, so the rebalance restarts.
        RebalanceOrCompleteJoin(RebalanceCause.StaticMemberReturned, memberId, call.Request.Reason, turn);
    }

    /// <summary>Restores a returning static member without a rebalance.</summary>
    private void ResumeStatic(ClassicMember member, string? oldLeader, short version, Reply<JoinGroupResponse> reply, Turn turn)
    {
        if (!turn.TryAppend(ToRecord(static other => other.Assignment)))
        {
            turn.Answer(reply, ClassicErrors.Join("", ErrorCode.UnknownServerError));
            PrepareRebalance(RebalanceCause.AssignmentNotLogged, member.MemberId, null, turn);
            return;
        }

        JoinGroupResponse response = CurrentGeneration(member);
        if (version >= SkipAssignmentVersion)
        {
            response.SkipAssignment = IsLeader(member.MemberId);
        }
        else
        {
            // An older client would compute a new assignment if it were named leader, so the response names the old leader's id.
            response.Leader = oldLeader ?? "";
            response.Members.Clear();
        }

        turn.Answer(reply, response);
    }

    private JoinGroupResponse CurrentGeneration(ClassicMember member) => new()
    {
        MemberId = member.MemberId,
        GenerationId = Generation,
        ProtocolType = _protocolType,
        ProtocolName = Protocol,
        Leader = _members.Leader ?? "",

        // The leader computes the assignment from the metadata of all members.
        Members = !IsLeader(member.MemberId) ? [] : [.. _members.All.Select(other => new JoinGroupResponse.JoinGroupResponseMember
        {
            MemberId = other.MemberId,
            GroupInstanceId = other.GroupInstanceId,
            Metadata = other.Protocols.Metadata(Protocol),
        })],
    };

    private bool IsLeader(string memberId) => _members.Leader == memberId;
}
