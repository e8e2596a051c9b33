using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Common;

/// <summary>A group that accepts members of the classic protocol.</summary>
internal interface IClassicMembership
{
    /// <summary>JoinGroup.</summary>
    void Join(GroupCall<JoinGroupRequest> call, Reply<JoinGroupResponse> reply, Turn turn);

    /// <summary>SyncGroup.</summary>
    void Sync(SyncGroupRequest request, Reply<SyncGroupResponse> reply, Turn turn);

    /// <summary>Heartbeat.</summary>
    ErrorCode Heartbeat(HeartbeatRequest request, Turn turn);

    /// <summary>LeaveGroup. It applies to members of any protocol, because administrators use it to remove members.</summary>
    LeaveGroupResponse Leave(LeaveGroupRequest request, Turn turn);
}
