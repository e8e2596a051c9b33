using Compat.Brokers.Quotas;
using Compat.Brokers.Requests;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>The APIs that only pass their request to the controller. <c>QuorumController.Requests.cs</c> names the decision for each.</summary>
/// <param name="controller">This node's controller.</param>
/// <param name="quotas">Limits the partitions that a client creates and deletes.</param>
internal sealed class ControllerApis(QuorumController controller, ClientQuotas quotas)
{
    /// <summary>Creates the handlers, in the order of their keys.</summary>
    /// <param name="hasAuthorizer">Whether the node has ACLs.</param>
    public ApiHandler[] Create(bool hasAuthorizer) =>
    [
        // Each topic succeeds or fails by itself. v4 leaves counts of -1 to the broker, v5 returns the settings, v7 the topic id.
        Decided(CreateTopicsRequest.UpToV7, refusesOverQuotaFrom: 6),

        // The name can be reused once the response arrives. v3 has an error code for disabled deletion, v6 also takes topic ids.
        Decided(DeleteTopicsRequest.UpToV6, refusesOverQuotaFrom: 5),
        hasAuthorizer ? Decided(CreateAclsRequest.UpToV3) : WithoutAuthorizer(CreateAclsRequest.UpToV3),
        hasAuthorizer ? Decided(DeleteAclsRequest.UpToV3) : WithoutAuthorizer(DeleteAclsRequest.UpToV3),

        // The request names the new total. The new partitions can be written once the response arrives.
        Decided(CreatePartitionsRequest.UpToV3, refusesOverQuotaFrom: 3),

        // Only a token's owner and renewers may change its expiry (KIP-48).
        RenewDelegationTokenRequest.UpToV2.Serve((request, context) => context.Connection.MayHaveTokens
            ? DecideAsync(request, context)
            : new(new RenewDelegationTokenResponse { ErrorCode = ErrorCode.DelegationTokenRequestNotAllowed, ExpiryTimestampMs = -1 })),
        ExpireDelegationTokenRequest.UpToV2.Serve((request, context) => context.Connection.MayHaveTokens
            ? DecideAsync(request, context)
            : new(new ExpireDelegationTokenResponse { ErrorCode = ErrorCode.DelegationTokenRequestNotAllowed, ExpiryTimestampMs = -1 })),

        // Elects preferred leaders, and from v1 also unclean ones (KIP-460). A request for all partitions omits those that need no election.
        Decided(ElectLeadersRequest.UpToV2),

        // Starts moves of partitions, or cancels them with null (KIP-455). v1 can forbid a change of the replication factor (KIP-860).
        Decided(AlterPartitionReassignmentsRequest.UpToV1),
        Decided(AlterClientQuotasRequest.UpToV1),

        // A change applies to the next login on each broker that has replayed it (KIP-554).
        Decided(AlterUserScramCredentialsRequest.UpToV0),

        // A leader reports its ISR (KIP-497). v3 has broker epochs, so that an earlier process of a replica is rejected (KIP-903).
        Decided(AlterPartitionRequest.UpToV3),

        // Changes all named features or none (KIP-584). v0 allows a downgrade by a flag, v1 by a type. v2 no longer lists the features.
        Decided(UpdateFeaturesRequest.UpToV2),

        // Registers a broker as fenced (KIP-631). v2 names its log directories (KIP-858), v3 its last clean shutdown (KIP-966).
        Decided(BrokerRegistrationRequest.UpToV4),
        Decided(UnregisterBrokerRequest.UpToV0),
        Decided(AllocateProducerIdsRequest.UpToV0),
        Decided(ControllerRegistrationRequest.UpToV0),
        Decided(AssignReplicasToDirsRequest.UpToV0),
        Decided(UnregisterControllerRequest.UpToV0),
    ];

    /// <summary>The handler that passes an API to the controller.</summary>
    /// <param name="versions">The versions that the controller's decision implements.</param>
    /// <param name="refusesOverQuotaFrom">The first version with THROTTLING_QUOTA_EXCEEDED (KIP-599); null if the quota does not apply.</param>
    public ApiHandler<TRequest, TResponse> Decided<TRequest, TResponse>(ServedVersions<TRequest, TResponse> versions, short? refusesOverQuotaFrom = null)
        where TRequest : class, IWireMessage<TRequest>, IRequest, IRequest<TResponse>
        where TResponse : class, IWireMessage<TResponse>, IResponse =>
        versions.Serve((request, context) =>
            DecideAsync<TResponse>(request, context, refusesOverQuotaFrom is { } first ? quotas.TopicChanges(context, first) : null));

    private static ApiHandler WithoutAuthorizer<TRequest, TResponse>(ServedVersions<TRequest, TResponse> versions)
        where TRequest : class, IWireMessage<TRequest>, IRequest
        where TResponse : class, IWireMessage<TResponse>, IResponse =>
        versions.Serve((request, context) =>
            new((TResponse)request.ErrorResponse(context.ApiVersion, ErrorCode.SecurityDisabled, DescribeAclsHandler.NoAuthorizer)));

    private ValueTask<TResponse> DecideAsync<TResponse>(IRequest<TResponse> request, RequestContext context, Func<int, bool>? quota = null)
        where TResponse : class, IWireMessage<TResponse> =>
        controller.HandleAsync(request, context.ApiVersion, new(context.Connection.Requester, Quota: quota), context.ConnectionClosed);
}
