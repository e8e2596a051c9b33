using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Coordination.Groups;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>LeaveGroup: removes a member from a classic group. v3 removes several, and static members by instance id (KIP-345).</summary>
internal sealed class LeaveGroupHandler(GroupCoordinator groups) : ApiHandler<LeaveGroupRequest, LeaveGroupResponse>(LeaveGroupRequest.UpToV5)
{
    /// <summary>
    /// A member that leaves during a rebalance does not wait for it: its JoinGroup or SyncGroup completes first, with
    /// UNKNOWN_MEMBER_ID. In Kafka, a closing consumer waits for the whole rebalance.
    /// </summary>
    internal override bool MayRunConcurrentlyWith(RequestKind earlier) => earlier is ApiHandler { Key: ApiKey.JoinGroup or ApiKey.SyncGroup };

    public override ValueTask<LeaveGroupResponse?> HandleAsync(LeaveGroupRequest request, RequestContext context) =>
        groups.LeaveGroupAsync(request, context.ForGroups())!;
}
