using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <content>The requests, and the decision that answers each.</content>
public sealed partial class QuorumController
{
    private const int NoTimeout = 0;
    private const int HeartbeatAttemptsPerSession = 3;

    /// <summary>This node's id.</summary>
    public int NodeId => _options.NodeId;

    // Tokens expire at a time of day, because other nodes and clients compare it with their clocks.
    private long WallClockMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Decides a request, and responds once this node's image has the change. The error is NOT_CONTROLLER if this node is not active.</summary>
    /// <remarks>
    /// A broker sends its next heartbeat only after the response. An ordinary heartbeat therefore does not wait for the image, which may take
    /// longer than a session. The local broker has no network timeout, so its wait for the commit is limited here.
    /// </remarks>
    /// <param name="request">The request.</param>
    /// <param name="version">Its version; null for the latest.</param>
    /// <param name="caller">Its sender; null for this process.</param>
    /// <param name="cancellation">Ends the wait, not the change.</param>
    public async ValueTask<TResponse> HandleAsync<TResponse>(
        IRequest<TResponse> request, short? version = null, ControllerCaller? caller = null, CancellationToken cancellation = default)
        where TResponse : class, IWireMessage<TResponse>
    {
        short used = version ?? TResponse.HighestVersion;
        ControllerCaller sender = caller ?? new();
        bool isOrdinaryHeartbeat = request is BrokerHeartbeatRequest { WantShutDown: false, WantFence: false };
        int timeoutMs = isOrdinaryHeartbeat && caller is null ? (int)(SessionTimeout.TotalMilliseconds / HeartbeatAttemptsPerSession) : TimeoutOf(request);
        return (TResponse)await SubmitAsync(
            turn => Decide(sender.Quota is { } quota ? turn with { MayChangePartitions = quota } : turn, request, used, sender),
            error => request is CreateDelegationTokenRequest token
                ? DelegationTokens.Failure(token, sender.Requester, error.Code)
                : request.ErrorResponse(used, error.Code, error.Message),
            timeoutMs,
            cancellation,
            awaitsImage: !isOrdinaryHeartbeat).ConfigureAwait(false);
    }

    /// <summary>Appends the records with which a restore removes the previous state. False if this node is not active or they were not committed.</summary>
    /// <param name="recordsFor">The records for the controller's image. Every prefix of them must be valid by itself.</param>
    /// <param name="cancellation">Ends the wait, not the change.</param>
    public ValueTask<bool> ClearAsync(Func<MetadataImage, List<MetadataRecord>> recordsFor, CancellationToken cancellation) => SubmitAsync(
        turn => new Decision<bool>(recordsFor(turn.Image), true) { MayBeSplit = true }, _ => false, NoTimeout, cancellation);

    /// <summary>Notes that a broker's heartbeat connection broke. The process is gone, or it will use another connection.</summary>
    /// <param name="brokerId">The broker.</param>
    /// <param name="brokerEpoch">The epoch in its heartbeats.</param>
    /// <param name="connectionId">The connection.</param>
    public async ValueTask ConnectionLostAsync(int brokerId, long brokerEpoch, long connectionId) => await SubmitAsync(
        turn => FenceBrokers.DecideConnectionLost(turn, brokerId, brokerEpoch, connectionId),
        _ => false,
        NoTimeout,
        CancellationToken.None).ConfigureAwait(false);

    /// <summary>Notes that a broker's address refuses connections, when the broker has sent no heartbeat since this controller became active.</summary>
    /// <param name="brokerId">The broker.</param>
    /// <param name="brokerEpoch">The epoch in which it was probed.</param>
    public async ValueTask BrokerNotFoundAsync(int brokerId, long brokerEpoch) => await SubmitAsync(
        turn => FenceBrokers.DecideNotFound(turn, brokerId, brokerEpoch),
        _ => false,
        NoTimeout,
        CancellationToken.None).ConfigureAwait(false);

    private static int TimeoutOf(IWireMessage message) => message switch
    {
        CreateTopicsRequest request => request.TimeoutMs,
        DeleteTopicsRequest request => request.TimeoutMs,
        CreatePartitionsRequest request => request.TimeoutMs,
        ElectLeadersRequest request => request.TimeoutMs,
        AlterPartitionReassignmentsRequest request => request.TimeoutMs,
        UpdateFeaturesRequest request => request.TimeoutMs,
        _ => NoTimeout,
    };

    private Decision<object> Decide(ControllerTurn turn, IWireMessage message, short version, ControllerCaller caller) => message switch
    {
        CreateTopicsRequest request => CreateTopics.Decide(turn, request),
        DeleteTopicsRequest request => DeleteTopics.Decide(turn, request, version),
        CreateAclsRequest request => AlterAcls.Decide(turn, request),
        DeleteAclsRequest request => AlterAcls.Decide(turn, request),
        AlterConfigsRequest request => LegacyAlterConfigs.Decide(turn, request),
        CreatePartitionsRequest request => CreatePartitions.Decide(turn, request),
        CreateDelegationTokenRequest request => DelegationTokens.Create(turn, request, caller.Requester, WallClockMs),
        RenewDelegationTokenRequest request => DelegationTokens.Renew(turn, request, caller.Requester, WallClockMs),
        ExpireDelegationTokenRequest request => DelegationTokens.Expire(turn, request, caller.Requester, WallClockMs),
        ElectLeadersRequest request => ElectLeaders.Decide(turn, request),
        IncrementalAlterConfigsRequest request => IncrementalAlterConfigs.Decide(turn, request),
        AlterPartitionReassignmentsRequest request => AlterPartitionReassignments.Decide(turn, request),
        AlterClientQuotasRequest request => AlterClientQuotas.Decide(turn, request),
        AlterUserScramCredentialsRequest request => AlterUserScramCredentials.Decide(turn, request),
        AlterPartitionRequest request => AlterPartition.Decide(turn, request),
        UpdateFeaturesRequest request => UpdateFeatures.Decide(WithQuorum(turn), request, version),
        BrokerRegistrationRequest request => RegisterBroker.Decide(turn, request, version),
        BrokerHeartbeatRequest request => HeartbeatBroker.Decide(turn, request, caller.ConnectionId),
        UnregisterBrokerRequest request => UnregisterBroker.Decide(turn, request),
        AllocateProducerIdsRequest request => ProducerIds.Decide(turn, request),
        ControllerRegistrationRequest request => ControllerRegistrations.Decide(turn, request),
        AssignReplicasToDirsRequest request => AssignReplicasToDirs.Decide(turn, request),
        UnregisterControllerRequest request => ControllerRegistrations.Decide(turn, request),
        _ => throw new ArgumentException($"The controller has no decision for {message.GetType().Name}.", nameof(message)),
    };

    private ControllerTurn WithQuorum(ControllerTurn turn) => turn with
    {
        Voters = [.. _quorum.Describe().Voters.Select(voter => voter.NodeId)],
        UpgradeKRaftVersion = (level, validateOnly) => _quorum.UpgradeKRaftVersion(_epoch, level, validateOnly),
    };
}
