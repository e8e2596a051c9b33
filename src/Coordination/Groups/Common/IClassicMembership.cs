using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Common;

/// <summary>A group that members of the classic protocol may be in.</summary>
internal interface IClassicMembership
{
    /// <summary>JoinGroup.</summary>
    void Join(GroupCall<JoinGroupRequest> call, Reply<JoinGroupResponse> reply, Turn turn);

    /// <summary>SyncGroup.</summary>
    void Sync(SyncGroupRequest request, Reply<SyncGroupResponse> reply, Turn turn);

    /// <summary>Heartbeat.</summary>
    ErrorCode Heartbeat(HeartbeatRequest request, Turn turn);

    /// <summary>LeaveGroup, for members of any protocol: administrators remove members by it.</summary>
    LeaveGroupResponse Leave(LeaveGroupRequest request, Turn turn);
}
