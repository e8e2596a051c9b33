using Compat.Coordination.Groups.Classic;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups;

/// <summary>The four classic membership APIs and their version differences.</summary>
public sealed partial class GroupCoordinator
{
    private const short NullableProtocolNameVersion = 7;
    private const short MandatoryProtocolVersion = 5;
    private const short BatchedLeaveVersion = 3;

    /// <summary>JoinGroup: completes when the member's generation begins.</summary>
    public async ValueTask<JoinGroupResponse> JoinGroupAsync(JoinGroupRequest request, GroupRequestContext context)
    {
        if (context.ApiVersion == 0)
        {
            // Version 0 has no rebalance timeout and uses the session timeout for both.
            request.RebalanceTimeoutMs = request.SessionTimeoutMs;
        }

        ErrorCode error = request.GroupId.Length == 0 ? ErrorCode.InvalidGroupId
            : request.SessionTimeoutMs < config.MinSessionTimeoutMs || request.SessionTimeoutMs > config.MaxSessionTimeoutMs ? ErrorCode.InvalidSessionTimeout
            : ErrorCode.None;
        await NoteContactAsync(request.GroupId, request.MemberId, context, isJoin: error == ErrorCode.None).ConfigureAwait(false);
        JoinGroupResponse response = error == ErrorCode.None
            ? await Runtime.RunAsync(
                PartitionFor(request.GroupId), GroupShard.JoinDecision, new GroupCall<JoinGroupRequest>(request, context)).ConfigureAwait(false)
            : ClassicErrors.Join(request.MemberId, error);
        if (response.ErrorCode == ErrorCode.None)
        {
            // A new member was unknown before its request.
            await NoteContactAsync(request.GroupId, response.MemberId, context, isJoin: true).ConfigureAwait(false);
        }

        if (context.ApiVersion < NullableProtocolNameVersion)
        {
            response.ProtocolName ??= "";
        }

        return response;
    }

    /// <summary>SyncGroup: completes when the leader has sent the assignment.</summary>
    public ValueTask<SyncGroupResponse> SyncGroupAsync(SyncGroupRequest request, GroupRequestContext context)
    {
        ErrorCode error = context.ApiVersion >= MandatoryProtocolVersion && (request.ProtocolType is null || request.ProtocolName is null) ? ErrorCode.InconsistentGroupProtocol
            : request.GroupId.Length == 0 ? ErrorCode.InvalidGroupId
            : ErrorCode.None;
        return error == ErrorCode.None
            ? new ValueTask<SyncGroupResponse>(Runtime.RunAsync(PartitionFor(request.GroupId), GroupShard.SyncDecision, request))
            : new ValueTask<SyncGroupResponse>(request.Refuse(error));
    }

    /// <summary>Heartbeat.</summary>
    public async ValueTask<HeartbeatResponse> HeartbeatAsync(HeartbeatRequest request, GroupRequestContext context)
    {
        if (request.GroupId.Length == 0)
        {
            return request.Refuse(ErrorCode.InvalidGroupId);
        }

        await NoteContactAsync(request.GroupId, request.MemberId, context, isJoin: false).ConfigureAwait(false);
        return await Runtime.RunAsync(PartitionFor(request.GroupId), GroupShard.HeartbeatDecision, request).ConfigureAwait(false);
    }

    /// <summary>LeaveGroup: for one member before version 3, and for any number from version 3.</summary>
    public async ValueTask<LeaveGroupResponse> LeaveGroupAsync(LeaveGroupRequest request, GroupRequestContext context)
    {
        if (request.GroupId.Length == 0)
        {
            return request.Refuse(ErrorCode.InvalidGroupId);
        }

        if (context.ApiVersion < BatchedLeaveVersion)
        {
            request.Members = [new LeaveGroupRequest.MemberIdentity { MemberId = request.MemberId }];
        }

        LeaveGroupResponse response = await Runtime.RunAsync(
            PartitionFor(request.GroupId), GroupShard.LeaveDecision, request).ConfigureAwait(false);
        if (context.ApiVersion < BatchedLeaveVersion && response.Members is [var only])
        {
            response = new LeaveGroupResponse { ErrorCode = only.ErrorCode };
        }

        return response;
    }

    /// <summary>Tells a group which connection a member uses. Returns whether the group is looking for disconnected members.</summary>
    private async ValueTask<bool> NoteContactAsync(string groupId, string memberId, GroupRequestContext context, bool isJoin)
    {
        if (config.DisconnectedMemberTimeoutMs < 0)
        {
            return false;
        }

        var contact = new MemberContact(groupId, memberId, isJoin, context.ConnectionClosed);
        ContactReply reply = await Runtime.RunAsync(PartitionFor(groupId), GroupShard.ContactDecision, contact).ConfigureAwait(false);
        return reply.IsWatching;
    }
}
