using Compat.Brokers.Access;
using Compat.Brokers.Cluster;
using Compat.Brokers.Configuration;
using Compat.Brokers.Handlers;
using Compat.Brokers.Peers;
using Compat.Brokers.Quotas;
using Compat.Brokers.Requests;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Hosting;

/// <summary>
/// The API handlers of this node. Only APIs in this list are advertised. Each API's schema page declares whether brokers or
/// controllers serve it, and whether brokers forward it.
/// </summary>
internal static class ApiHandlerList
{
    /// <summary>Creates the handlers of the broker listeners.</summary>
    public static ApiHandlers Create(BrokerParts parts)
    {
        BrokerConfig config = parts.Options.Config;
        ApiHandlers? handlers = null;
        return handlers = new ApiHandlers(() => Guard(parts, isController: false, WithPeerApis(parts,
        [
            .. Common(parts, ApiListeners.Broker, () => handlers!)
                .Select(handler => ApiCatalog.Get(handler.Key).IsForwarded ? handler.ForwardedBy(parts.Requests.Forwarder) : handler),
            new FetchHandler(
                parts.Lookup,
                parts.Requests.PreferredReplicas,
                parts.Requests.FetchSessions,
                parts.Requests.Deadlines,
                parts.DeferredWork,
                config.Network.FetchMaxBytes,
                parts.Replication.Throttle,
                parts.Options.Gaps,
                parts.Options.ResetHold).Metered(parts.Quotas),
            new AlterConfigsHandler(ControllerOf(parts).Decided(AlterConfigsRequest.UpToV2).ForwardedBy(parts.Requests.Forwarder), parts.NodeId)
            {
                LogDirs = parts.Options.Config.Storage.LogDirs,
                Listeners = ListenerChanges(parts),
            },
            new IncrementalAlterConfigsHandler(
                ControllerOf(parts).Decided(IncrementalAlterConfigsRequest.UpToV1).ForwardedBy(parts.Requests.Forwarder), parts.Options.LoggerLevels, parts.NodeId)
            {
                LogDirs = parts.Options.Config.Storage.LogDirs,
                Listeners = ListenerChanges(parts),
            },
            new DescribeClusterHandler(ViewOf(parts)),
        ])))
        {
            ServesRemovedVersions = config.Network.ServesLegacyRequests,
            Removed = parts.Requests.RemovedVersions,
        };
    }

    /// <summary>Creates the handlers of the controller listeners.</summary>
    public static ApiHandlers CreateForController(BrokerParts parts)
    {
        ApiHandlers? handlers = null;
        return handlers = new ApiHandlers(() => Guard(parts, isController: true,
        [
            .. Common(parts, ApiListeners.Controller, () => handlers!),
            new ControllerFetchHandler(parts.Quorum),
            ControllerOf(parts).Decided(AlterConfigsRequest.UpToV2),
            new IncrementalAlterConfigsHandler(
                ControllerOf(parts).Decided(IncrementalAlterConfigsRequest.UpToV1), parts.Options.LoggerLevels, parts.NodeId, isBroker: false)
            {
                Listeners = ListenerChanges(parts),
            },
            new ControllerDescribeClusterHandler(ViewOf(parts), parts.Quorum),
        ]))
        {
            ServesRemovedVersions = parts.Options.Config.Network.ServesLegacyRequests,
            Removed = parts.Requests.RemovedVersions,
        };
    }

    /// <summary>Creates the handlers that check a console user's rights here and pass the requests on to a foreign broker.</summary>
    public static ApiHandlers CreateRelay(BrokerParts parts, UserRelay relay)
    {
        return new ApiHandlers(Guard(parts, isController: false, relay.CreateHandlers().Select(Meter)));

        ApiHandler Meter(ApiHandler handler) => handler switch
        {
            ApiHandler<ProduceRequest, ProduceResponse> produce => produce.Metered(parts.Quotas),
            ApiHandler<FetchRequest, FetchResponse> fetch => fetch.Metered(parts.Quotas),
            _ => handler,
        };
    }

    private static IEnumerable<ApiHandler> WithPeerApis(BrokerParts parts, IEnumerable<ApiHandler> handlers)
    {
        var services = new PeerServices(
            parts.Registry.AnswerPeerAsync,
            parts.Console.AnswerPeerAsync,
            parts.Console.RunForUserAsync,
            () => PeerApis.DescribeClients(parts.Views.Clients.Connections),
            parts.Groups.ReportAsync,
            parts.Views.View.CountLocalBacklogsAsync,
            parts.Sharing.Leaders.ConfirmLocalAsync,
            parts.Compaction.ReportAsync);
        return handlers
            .Concat(PeerApis.Create(parts.Peers, services))
            .Concat(BackupApis.Create(parts.BackupHold, parts.Lookup))
            .Append(DiagnoseRequest.UpToV0.Serve(async (request, context) => await parts.Console.DiagnoseAsync(request, context)))
            .Append(AskRegistryRequest.UpToV0.Serve(async (request, context) => await parts.Registry.AnswerCommandAsync(request, context)))

            // A controller without the broker role has no token, so the ACLs decide, as for a follower's fetch.
            .Append(DescribeReplicasRequest.UpToV0.Serve((request, _) => new(parts.Recovery.Reporter.Describe(request))));
    }

    private static ListenerChangeCheck? ListenerChanges(BrokerParts parts) => parts.Security is { } security ? new(parts.Config, security.FindProblem) : null;

    /// <summary>Wraps the handlers in authorization checks if there is an authorizer.</summary>
    private static IEnumerable<ApiHandler> Guard(BrokerParts parts, bool isController, IEnumerable<ApiHandler> handlers)
    {
        if (parts.Authorizer is not { } authorizer)
        {
            return handlers;
        }

        var control = new AccessControl(
            authorizer, () => parts.Image, parts.Options.Config.Topics.AutoCreateEnable, parts.Options.Time, parts.Options.Loggers.CreateLogger<AccessControl>());
        return handlers.Select(new AccessChecks(control, isController).Guard);
    }

    /// <summary>The handlers that are the same on brokers and controllers, filtered by the listener type.</summary>
    private static IEnumerable<ApiHandler> Common(BrokerParts parts, ApiListeners listeners, Func<ApiHandlers> handlers)
    {
        BrokerConfig config = parts.Options.Config;
        ClusterView cluster = ViewOf(parts);
        GroupProtocolSwitch consumerProtocol = new("consumer", config.Groups.Protocols.Contains("consumer"), FeatureCatalog.GroupVersion, () => parts.Image);
        GroupProtocolSwitch streamsProtocol = new("streams", config.Groups.Protocols.Contains("streams"), FeatureCatalog.StreamsVersion, () => parts.Image);
        var suspended = new SuspendedLeaders(
            () => parts.Partitions.All.Any(partition => partition.IsLeader && !partition.IsSuspended), parts.Options.Time);
        ApiHandler[] all =
        [
            new ProduceHandler(parts.Lookup, parts.Coordination.TransactionGate, parts.DeferredWork, new(parts.Options.Time, parts.Options.Loggers.CreateLogger(typeof(ProduceHandler).FullName!)))
                .Metered(parts.Quotas),
            new ListOffsetsHandler(parts.Lookup),
            new MetadataHandler(
                cluster, config.Topics.AutoCreateEnable ? parts.TopicCreator : null, parts.Replication.Vanished, parts.Quotas, suspended, parts.Metadata.DeletedTopics),
            new OffsetCommitHandler(parts.Groups, () => parts.Image),
            new OffsetFetchHandler(parts.Groups, () => parts.Image, parts.Options.Gaps),
            new FindCoordinatorHandler(parts.Coordinators, parts.TopicCreator, cluster, suspended),
            new LeaveGroupHandler(parts.Groups),
            new SaslHandshakeHandler(parts.Unsupported),
            new ApiVersionsHandler(handlers, parts.Metadata),
            new DeleteRecordsHandler(parts.Lookup),
            new InitProducerIdHandler(parts.Coordination.ProducerIds, parts.Transactions),
            new OffsetForLeaderEpochHandler(parts.Lookup, parts.Options.ResetHold),
            new AddPartitionsToTxnHandler(parts.Transactions, () => parts.Image),
            new AddOffsetsToTxnHandler(parts.Transactions, parts.Groups, parts.TopicCreator, () => parts.Image),
            new WriteTxnMarkersHandler(parts.Coordination.Endings),
            new TxnOffsetCommitHandler(parts.Groups, parts.Lookup, parts.Coordination.TransactionGate),
            new DescribeAclsHandler(parts.Authorizer is null ? null : () => parts.Image.AccessRules),
            new DescribeConfigsHandler(() => parts.Image, parts.Config, parts.Options.LoggerLevels),
            new AlterReplicaLogDirsHandler(parts.Logs, () => parts.Image, parts.NodeId),
            new DescribeLogDirsHandler(parts.Logs),
            new SaslAuthenticateHandler(),
            new CreateDelegationTokenHandler(parts.Controller),
            new DescribeDelegationTokenHandler(() => parts.Image, config.Tokens),
            new ListPartitionReassignmentsHandler(cluster),
            new OffsetDeleteHandler(parts.Groups, () => parts.Image),
            new DescribeClientQuotasHandler(() => parts.Image),
            new DescribeUserScramCredentialsHandler(() => parts.Image),
            new DescribeQuorumHandler(parts.Quorum),
            new EnvelopeHandler(parts.Controller, handlers),
            new DescribeProducersHandler(parts.Lookup),
            new BrokerHeartbeatHandler(parts.Controller, parts.Options.Time),
            new ConsumerGroupHeartbeatHandler(parts.Groups, consumerProtocol, parts.Unsupported),
            new GetTelemetrySubscriptionsHandler(parts.Telemetry),
            new PushTelemetryHandler(parts.Telemetry),
            new ListConfigResourcesHandler(() => parts.Image),
            new DescribeTopicPartitionsHandler(cluster, config.Network.MaxPartitionsPerDescription),
            new ShareGroupHeartbeatHandler(parts.Groups, () => parts.Image, parts.Peers),
            new ShareFetchHandler(parts.Lookup, parts.Sharing.Support, parts.Requests.Deadlines, parts.DeferredWork, parts.Options.Time, config.Network.FetchMaxBytes)
                .Metered(parts.Quotas),
            new ShareAcknowledgeHandler(parts.Lookup, parts.Sharing.Support),
            new StreamsGroupHeartbeatHandler(parts.Groups, streamsProtocol, parts.TopicCreator, parts.Unsupported),
            new DescribeShareGroupOffsetsHandler(parts.Groups, () => parts.Image, parts.Sharing.LogEnds),
            new AlterShareGroupOffsetsHandler(parts.Groups, () => parts.Image, parts.Sharing.LogEnds),
            new DeleteShareGroupOffsetsHandler(parts.Groups, () => parts.Image),
            .. ControllerOf(parts).Create(hasAuthorizer: parts.Authorizer is not null),
            .. QuorumApis.Create(parts.Quorum),
            .. CoordinatorApis.OfGroups(parts.Groups, streamsProtocol),
            .. CoordinatorApis.OfTransactions(parts.Transactions, parts.BackupHold),
            .. GroupDescriptionApis.Create(parts.Groups, () => parts.Image, consumerProtocol, streamsProtocol),
            .. ShareStateApis.Create(parts.Coordination.Shares),
        ];
        return all.Where(handler => ApiCatalog.Get(handler.Key).Listeners.HasFlag(listeners));
    }

    private static ControllerApis ControllerOf(BrokerParts parts) => new(parts.Controller, parts.Quotas);

    private static ClusterView ViewOf(BrokerParts parts) =>
        new(parts.ClusterId, () => parts.Image, parts.Requests.AddressOf) { IsSuspended = parts.Partitions.IsSuspended };
}
