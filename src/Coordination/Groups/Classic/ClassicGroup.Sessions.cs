using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Classic;

/// <summary>Heartbeats, and the two ends of a session: LeaveGroup and expiry.</summary>
internal sealed partial class ClassicGroup
{
    /// <summary>Renews a member's session and tells it whether to rejoin.</summary>
    public ErrorCode Heartbeat(HeartbeatRequest request, Turn turn)
    {
        ErrorCode error = Validate(request.MemberId, request.GroupInstanceId, request.GenerationId);
        if (error != ErrorCode.None)
        {
            return error;
        }

        _members[request.MemberId].Touch(turn);
        return State == ClassicGroupState.PreparingRebalance ? ErrorCode.RebalanceInProgress : ErrorCode.None;
    }

    /// <inheritdoc/>
    public override IEnumerable<string> MemberIds => _members.All.Select(member => member.MemberId);

    /// <inheritdoc/>
    public override bool HasDynamicMember(string memberId) => _members.IsPending(memberId) || _members.Find(memberId) is { GroupInstanceId: null };

    /// <inheritdoc/>
    public override List<TopicPartition> PartitionsOf(string memberId) => _members.Find(memberId) is { } member ? Flatten(ReportAssignment(member)) : [];

    /// <inheritdoc/>
    public override void RemoveDisconnected(string memberId, Turn turn) => RemoveLost(memberId, DepartureCauses.Disconnected, turn);

    /// <inheritdoc/>
    public override void NoteCommit(string memberId, Turn turn)
    {
        if (State is ClassicGroupState.Stable or ClassicGroupState.PreparingRebalance)
        {
            _members.Find(memberId)?.Touch(turn);
        }
    }

    /// <inheritdoc/>
    public LeaveGroupResponse Leave(LeaveGroupRequest request, Turn turn)
    {
        LeaveGroupResponse response = ClassicErrors.Leave(request, leaving => Leave(leaving, turn));
        if (!IsEmpty && response.Members.FindLastIndex(member => member.ErrorCode == ErrorCode.None) is >= 0 and int last)
        {
            RebalanceOrCompleteJoin(RebalanceCause.MembersLeft, request.Members[last].MemberId, request.Members[last].Reason, turn);
        }

        return response;
    }

    private ErrorCode Leave(LeaveGroupRequest.MemberIdentity leaving, Turn turn)
    {
        // An administrator removes a static member by its instance id alone.
        string memberId = leaving.MemberId.Length > 0 ? leaving.MemberId : _members.FindStatic(leaving.GroupInstanceId)?.MemberId ?? "";
        ErrorCode error = _members.IsPending(memberId) ? ErrorCode.None : _members.Validate(memberId, leaving.GroupInstanceId);
        if (error == ErrorCode.None)
        {
            NoteDeparture(memberId, DepartureCauses.OfLeave(leaving.Reason), turn);
            _members.Find(memberId)?.Dismiss(ErrorCode.UnknownMemberId, turn);
            Remove(memberId, turn);
        }

        return error;
    }

    private void ExpireSession(string memberId, Turn turn)
    {
        ClassicMember? member = _members.Find(memberId);
        if (State == ClassicGroupState.Dead || (member?.HasWaitingRequest ?? !_members.IsPending(memberId)))
        {
            return;
        }

        RemoveLost(memberId, DepartureCauses.Expired, turn);
    }

    private void RemoveLost(string memberId, string cause, Turn turn)
    {
        ClassicMember? member = _members.Find(memberId);
        NoteDeparture(memberId, cause, turn);
        member?.Dismiss(ErrorCode.UnknownMemberId, turn);
        Remove(memberId, turn);
        if (member is not null && State is ClassicGroupState.Stable or ClassicGroupState.CompletingRebalance)
        {
            PrepareRebalance(RebalanceCause.SessionExpired, memberId, null, turn);
        }
        else if (State == ClassicGroupState.PreparingRebalance && _members.HaveAllJoined)
        {
            CompleteJoin(turn);
        }
    }

    private void Remove(string memberId, Turn turn)
    {
        _members.Remove(memberId, turn);
        _pendingSync.Remove(memberId);
    }
}
