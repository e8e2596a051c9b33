using Compat.Brokers.Cluster;
using Compat.Brokers.Requests;
using Compat.Coordination;
using Compat.Coordination.Shares;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;
using Found = Compat.Wire.Messages.FindCoordinatorResponse.Coordinator;

namespace Compat.Brokers.Handlers;

/// <summary>
/// FindCoordinator: returns the coordinator of a group or transactional id. The first request creates the coordinator's topic and
/// waits for it. v1 adds the <see cref="CoordinatorType"/>, and v6 the share type (KIP-932). An unsupported type gets
/// INVALID_REQUEST, because clients retry COORDINATOR_NOT_AVAILABLE until they time out. v4 takes several keys (KIP-699).
/// </summary>
/// <param name="coordinators">This broker's coordinators.</param>
/// <param name="topics">Creates their topics.</param>
/// <param name="cluster">The cluster.</param>
/// <param name="suspended">Disconnects the clients of suspended coordinators.</param>
internal sealed class FindCoordinatorHandler(
    CoordinatorList coordinators, AutoTopicCreator topics, ClusterView cluster, SuspendedLeaders suspended)
    : ApiHandler<FindCoordinatorRequest, FindCoordinatorResponse>(FindCoordinatorRequest.UpToV6)
{
    private const short BatchedVersion = 4;
    private const short ShareVersion = 6;

    // The node id and port in a response without a coordinator.
    private const int NoNode = -1;

    // Kafka sends this message on success, where other APIs send null.
    private const string NoErrorText = "NONE";

    public override async ValueTask<FindCoordinatorResponse?> HandleAsync(FindCoordinatorRequest request, RequestContext context)
    {
        var type = (CoordinatorType)request.KeyType;
        ErrorCode error = await PrepareAsync(type, context).ConfigureAwait(false);
        if (context.ApiVersion >= BatchedVersion)
        {
            return new FindCoordinatorResponse
            {
                Coordinators = request.CoordinatorKeys.ConvertAll(key => Find(key, type, error, context)),
            };
        }

        Found found = Find(request.Key, type, error, context);
        return new FindCoordinatorResponse
        {
            ErrorCode = found.ErrorCode,
            ErrorMessage = found.ErrorMessage is { Length: > 0 } text ? text : NoErrorText,
            NodeId = found.NodeId,
            Host = found.Host,
            Port = found.Port,
        };
    }

    /// <summary>Creates the coordinator's topic if it is missing. Returns the error of the whole request, or None.</summary>
    private async ValueTask<ErrorCode> PrepareAsync(CoordinatorType type, RequestContext context)
    {
        if ((type != CoordinatorType.Share || context.ApiVersion >= ShareVersion) && coordinators.Find(type) is { } coordinator)
        {
            if (!cluster.Image.Topics.TryGet(coordinator.Topic, out _))
            {
                await topics.CreateAsync([coordinator.Topic], context.ConnectionClosed).ConfigureAwait(false);
            }

            return ErrorCode.None;
        }

        return ErrorCode.InvalidRequest;
    }

    private Found Find(string key, CoordinatorType type, ErrorCode error, RequestContext context)
    {
        if (error != ErrorCode.None || (type == CoordinatorType.Share && !SharePartitionId.TryParse(key, out _)))
        {
            return Fail(key, ErrorCode.InvalidRequest);
        }

        Coordinator coordinator = coordinators.Find(type)!;
        int index = coordinator.PartitionFor(key);
        if (cluster.IsSuspended(coordinator.Topic, index))
        {
            suspended.Disconnect(context);
            return Fail(key, ErrorCode.CoordinatorNotAvailable);
        }

        return cluster.Image.Topics.Partition(new TopicPartition(coordinator.Topic, index)) is { } partition
            && cluster.AddressOf(partition.Leader, context.Connection) is var (host, port)
            ? new Found { Key = key, NodeId = partition.Leader, Host = host, Port = port }
            : Fail(key, ErrorCode.CoordinatorNotAvailable);
    }

    private static Found Fail(string key, ErrorCode error) =>
        new() { Key = key, ErrorCode = error, ErrorMessage = error.Message(), NodeId = NoNode, Host = "", Port = NoNode };
}
