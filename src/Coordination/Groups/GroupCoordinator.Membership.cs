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
        if (error == ErrorCode.None)
        {
            ContactKind kind = request.MemberId.Length == 0 ? ContactKind.Arrival : ContactKind.Rebalance;
            await NoteContactAsync(request.GroupId, request.MemberId, kind, context).ConfigureAwait(false);
        }

        JoinGroupResponse response = error == ErrorCode.None
            ? await Runtime.RunAsync(
                PartitionFor(request.GroupId), GroupShard.JoinDecision, new GroupCall<JoinGroupRequest>(request, context)).ConfigureAwait(false)
            : ClassicErrors.Join(request.MemberId, error);
        if (response.ErrorCode is ErrorCode.None or ErrorCode.MemberIdRequired)
        {
            // A new member was unknown before its request.
            await NoteContactAsync(request.GroupId, response.MemberId, ContactKind.Rebalance, context).ConfigureAwait(false);
        }

        if (context.ApiVersion < NullableProtocolNameVersion)
        {
            response.ProtocolName ??= "";
        }

        return response;
    }

    /// <summary>SyncGroup: completes when the leader has sent the assignment.</summary>
    public async ValueTask<SyncGroupResponse> SyncGroupAsync(SyncGroupRequest request, GroupRequestContext context)
    {
        ErrorCode error = context.ApiVersion >= MandatoryProtocolVersion && (request.ProtocolType is null || request.ProtocolName is null) ? ErrorCode.InconsistentGroupProtocol
            : request.GroupId.Length == 0 ? ErrorCode.InvalidGroupId
            : ErrorCode.None;
        if (error != ErrorCode.None)
        {
            return request.Refuse(error);
        }

        SyncGroupResponse response = await Runtime.RunAsync(PartitionFor(request.GroupId), GroupShard.SyncDecision, request).ConfigureAwait(false);
        ContactKind kind = response.ErrorCode == ErrorCode.None ? ContactKind.Assignment : ContactKind.Rebalance;
        await NoteContactAsync(request.GroupId, request.MemberId, kind, context).ConfigureAwait(false);
        return response;
    }

    /// <summary>Heartbeat.</summary>
    public async ValueTask<HeartbeatResponse> HeartbeatAsync(HeartbeatRequest request, GroupRequestContext context)
    {
        if (request.GroupId.Length == 0)
        {
            return request.Refuse(ErrorCode.InvalidGroupId);
        }

        await NoteContactAsync(request.GroupId, request.MemberId, ContactKind.Heartbeat, context).ConfigureAwait(false);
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

    /// <summary>Tells a group which connection a member uses.</summary>
    private async ValueTask NoteContactAsync(string groupId, string memberId, ContactKind kind, GroupRequestContext context)
    {
        if (_environment.Succession is not null && context.Connection is { } connection)
        {
            var contact = new MemberContact(groupId, memberId, kind, connection);
            await Runtime.RunAsync(PartitionFor(groupId), GroupShard.ContactDecision, contact).ConfigureAwait(false);
        }
    }
}
