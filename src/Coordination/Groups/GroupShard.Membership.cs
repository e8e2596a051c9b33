using Compat.Coordination.Groups.Classic;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Consumer;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Groups.Streams;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>Membership in the classic protocol. The shard finds the group, and the group decides.</summary>
internal sealed partial class GroupShard
{
    public static readonly WaitingDecision<GroupShard, GroupCall<JoinGroupRequest>, JoinGroupResponse> JoinDecision = new(
        "join-group",
        static (shard, call, reply, turn) => shard.Join(call, reply, turn),
        static (call, error) => ClassicErrors.Join(call.Request.MemberId, error));

    public static readonly WaitingDecision<GroupShard, SyncGroupRequest, SyncGroupResponse> SyncDecision = new(
        "sync-group",
        static (shard, request, reply, turn) => shard.Sync(request, reply, turn),

        // Java's consumer treats COORDINATOR_LOAD_IN_PROGRESS in SyncGroup as fatal. REBALANCE_IN_PROGRESS makes it rejoin.
        static (request, error) => request.Refuse(error == ErrorCode.CoordinatorLoadInProgress ? ErrorCode.RebalanceInProgress : error));

    public static readonly Decision<GroupShard, HeartbeatRequest, HeartbeatResponse> HeartbeatDecision = new(
        "heartbeat",
        static (shard, request, turn) => new HeartbeatResponse { ErrorCode = shard.Heartbeat(request, turn) },

        // Hiding the load keeps the member in the group, and it sends its next heartbeat as usual.
        static (request, error) => request.Refuse(error == ErrorCode.CoordinatorLoadInProgress ? ErrorCode.None : error));

    public static readonly Decision<GroupShard, LeaveGroupRequest, LeaveGroupResponse> LeaveDecision = new(
        "leave-group",
        static (shard, request, turn) => shard.Leave(request, turn),
        static (request, error) => request.Refuse(error));

    private void Join(GroupCall<JoinGroupRequest> call, Reply<JoinGroupResponse> reply, Turn turn)
    {
        string groupId = call.Request.GroupId;
        Group? existing = Find(groupId);
        if (call.Request.MemberId.Length == 0 && existing is null or ConsumerGroup { IsEmpty: true } or StreamsGroup { IsEmpty: true })
        {
            // A classic group replaces an empty one of another type, whose offsets stay.
            existing?.Delete(turn);
            var empty = new GroupMetadataValue { ProtocolType = existing is null ? "" : ConsumerProtocol.Type, Protocol = null, Leader = null, CurrentStateTimestamp = turn.NowMs };
            turn.Append(new GroupMetadataRecord(new GroupMetadataKey { Group = groupId }, empty));
        }

        if (FindForClassic(groupId) is { } group)
        {
            group.Join(call, reply, turn);
        }
        else
        {
            turn.Answer(reply, existing is null ? reply.Failed(ErrorCode.UnknownMemberId) : ClassicErrors.Join("", ErrorCode.InconsistentGroupProtocol));
        }
    }

    private void Sync(SyncGroupRequest request, Reply<SyncGroupResponse> reply, Turn turn)
    {
        if (FindForClassic(request.GroupId) is { } group)
        {
            group.Sync(request, reply, turn);
        }
        else
        {
            turn.Refuse(reply, ErrorCode.UnknownMemberId);
        }
    }

    private ErrorCode Heartbeat(HeartbeatRequest request, Turn turn) =>
        FindForClassic(request.GroupId)?.Heartbeat(request, turn) ?? ErrorCode.UnknownMemberId;

    private LeaveGroupResponse Leave(LeaveGroupRequest request, Turn turn) =>
        FindForClassic(request.GroupId)?.Leave(request, turn) ?? ClassicErrors.Leave(request, _ => ErrorCode.UnknownMemberId);

    private IClassicMembership? FindForClassic(string groupId) => Find(groupId) as IClassicMembership;
}
