using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Classic;

/// <summary>SyncGroup: the leader sends the assignment, and each member receives its part.</summary>
internal sealed partial class ClassicGroup
{
    private readonly HashSet<string> _pendingSync = [];

    /// <summary>Handles SyncGroup. The leader's request contains the assignments of all members.</summary>
    public void Sync(SyncGroupRequest request, Reply<SyncGroupResponse> reply, Turn turn)
    {
        ErrorCode error = Validate(request.MemberId, request.GroupInstanceId, request.GenerationId) is not ErrorCode.None and var invalid ? invalid
            : (request.ProtocolType ?? _protocolType) != _protocolType || (request.ProtocolName ?? Protocol) != Protocol ? ErrorCode.InconsistentGroupProtocol
            : State == ClassicGroupState.PreparingRebalance ? ErrorCode.RebalanceInProgress
            : ErrorCode.None;
        if (error != ErrorCode.None)
        {
            turn.Refuse(reply, error);
            return;
        }

        ClassicMember member = _members[request.MemberId];
        _pendingSync.Remove(member.MemberId);
        if (_pendingSync.Count == 0)
        {
            turn.Cancel(_syncTimer);
        }

        if (State == ClassicGroupState.Stable)
        {
            turn.Answer(reply, Assigned(member));
            return;
        }

        member.Await(reply, turn);
        if (IsLeader(member.MemberId))
        {
            Assign(request, turn);
        }
    }

    /// <summary>Removes the members that did not send SyncGroup in time.</summary>
    private void OnSyncTimeout(Turn turn)
    {
        if (State is not (ClassicGroupState.CompletingRebalance or ClassicGroupState.Stable) || _pendingSync.Count == 0)
        {
            return;
        }

        foreach (string memberId in _pendingSync.ToArray())
        {
            NoteDeparture(memberId, DepartureCauses.Late, turn);
            Remove(memberId, turn);
        }

        PrepareRebalance(RebalanceCause.SyncExpired, "", null, turn);
    }

    private void Assign(SyncGroupRequest request, Turn turn)
    {
        var assignments = new Dictionary<string, ReadOnlyMemory<byte>>();
        foreach (SyncGroupRequest.SyncGroupRequestAssignment assignment in request.Assignments)
        {
            assignments[assignment.MemberId] = assignment.Assignment;
        }

        // Applying the record gives every member its assignment and makes the group stable.
        if (!turn.TryAppend(ToRecord(member => assignments.GetValueOrDefault(member.MemberId))))
        {
            ClassicGroupLog.AssignmentTooLarge(_environment.Logger, GroupId, _members.Count, turn.MaxRecordBytes);
            AbortSync(ErrorCode.UnknownServerError, turn);
            PrepareRebalance(RebalanceCause.AssignmentNotLogged, _members.Leader ?? "", null, turn);
            return;
        }

        _environment.Metrics.CountRebalance();
        foreach (ClassicMember member in _members.All)
        {
            member.AnswerSync(Assigned(member), turn);
        }
    }

    private void AbortSync(ErrorCode error, Turn turn)
    {
        foreach (ClassicMember member in _members.All)
        {
            member.Assignment = [];
            member.AnswerSync(new() { ErrorCode = error }, turn);
        }
    }

    private SyncGroupResponse Assigned(ClassicMember member) => new()
    {
        ProtocolType = _protocolType,
        ProtocolName = Protocol,
        Assignment = member.Assignment,
    };

    private void ForgetPendingSync(Turn turn)
    {
        _pendingSync.Clear();
        turn.Cancel(_syncTimer);
    }
}
