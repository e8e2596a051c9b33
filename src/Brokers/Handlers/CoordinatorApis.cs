using Compat.Brokers.Producing;
using Compat.Brokers.Requests;
using Compat.Coordination.Groups;
using Compat.Coordination.Transactions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>The APIs that only pass their request to the group or transaction coordinator.</summary>
internal static class CoordinatorApis
{
    /// <summary>Creates the handlers for groups, in the order of their keys.</summary>
    public static ApiHandler[] OfGroups(GroupCoordinator groups, GroupProtocolSwitch streams) =>
    [
        // Responds when the next generation begins. v4 first gives a dynamic member its id (KIP-394), v5 has static members (KIP-345),
        // v9 lets a returning leader skip the assignment (KIP-814).
        JoinGroupRequest.UpToV9.Serve((request, context) => groups.JoinGroupAsync(request, context.ForGroups()), waitsForOthers: true),
        HeartbeatRequest.UpToV4.Serve((request, context) => groups.HeartbeatAsync(request, context.ForGroups())),

        // Responds when the leader has sent the assignment. v5 names the protocol, so that a mismatch is detected (KIP-559).
        SyncGroupRequest.UpToV5.Serve((request, context) => groups.SyncGroupAsync(request, context.ForGroups()), waitsForOthers: true),

        // Lists the groups of this broker. v4 filters by state (KIP-518), v5 by type (KIP-848).
        ListGroupsRequest.UpToV5.Serve((request, _) => groups.ListGroupsAsync(request)),

        // Deletes empty groups with their offsets (KIP-229). v3 has error messages (KIP-1331).
        DeleteGroupsRequest.UpToV3.Serve(async (request, _) => new() { Results = await groups.DeleteGroupsAsync(request.GroupsNames) }),

        // Kafka stores the description through a Java plugin (KIP-1331), and returns this error without one. Our heartbeats never ask for it.
        StreamsGroupTopologyDescriptionUpdateRequest.UpToV0.Serve((request, context) => new(request.ErrorResponse(
            context.ApiVersion,
            ErrorCode.UnsupportedVersion,
            streams.DisabledReason is null ? "The broker has no streams group topology description plugin configured." : null))),
    ];

    /// <summary>Creates the handlers for transactions, in the order of their keys.</summary>
    public static ApiHandler[] OfTransactions(TransactionCoordinator transactions, BackupHold hold) =>
    [
        // Responds once the decision is committed; the markers follow. v2 has PRODUCER_FENCED, v5 returns a new epoch (KIP-890).
        EndTxnRequest.UpToV5.Serve(async (request, context) => await hold.EndAsync(request, context.ApiVersion)),

        // The transactional ids of this broker (KIP-664). ListTransactions v1 filters by age (KIP-994), v2 by a pattern (KIP-1152).
        DescribeTransactionsRequest.UpToV0.Serve(async (request, _) => await transactions.DescribeAsync(request)),
        ListTransactionsRequest.UpToV2.Serve(async (request, _) => await transactions.ListAsync(request)),
    ];
}
