using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Coordination.Groups;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>LeaveGroup: takes a member out of a classic group; since v3 several at once, static ones by their instance id (KIP-345).</summary>
internal sealed class LeaveGroupHandler(GroupCoordinator groups) : ApiHandler<LeaveGroupRequest, LeaveGroupResponse>(LeaveGroupRequest.UpToV5)
{
    /// <summary>
    /// A member that leaves during a rebalance ends its own wait: its JoinGroup or SyncGroup is answered first, with UNKNOWN_MEMBER_ID. In
    /// Kafka a consumer that closes waits for the whole rebalance.
    /// </summary>
    internal override bool MayRunBeside(RequestKind earlier) => earlier is ApiHandler { Key: ApiKey.JoinGroup or ApiKey.SyncGroup };

    public override ValueTask<LeaveGroupResponse?> HandleAsync(LeaveGroupRequest request, RequestContext context) =>
        groups.LeaveGroupAsync(request, context.ForGroups())!;
}
