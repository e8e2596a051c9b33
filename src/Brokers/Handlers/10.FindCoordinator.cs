using Compat.Brokers.Cluster;
using Compat.Brokers.Requests;
using Compat.Coordination;
using Compat.Coordination.Shares;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Found = Compat.Wire.Messages.FindCoordinatorResponse.Coordinator;

namespace Compat.Brokers.Handlers;

/// <summary>
/// FindCoordinator: tells which broker coordinates a group. The first who asks has the coordinator's topic created and is answered
/// when it is there. v1 asks for a type of coordinator (<see cref="CoordinatorType"/>; share since v6, KIP-932). A type that does not exist
/// here is INVALID_REQUEST, since clients ask again after COORDINATOR_NOT_AVAILABLE until their time is over. v4 asks for
/// several keys at once (KIP-699).
/// </summary>
/// <param name="coordinators">The coordinators that there are.</param>
/// <param name="topics">Creates their topics.</param>
/// <param name="image">The metadata as of now.</param>
/// <param name="addressOf">Where clients reach a broker.</param>
internal sealed class FindCoordinatorHandler(CoordinatorList coordinators, AutoTopicCreator topics, Func<MetadataImage> image, NodeAddress addressOf)
    : ApiHandler<FindCoordinatorRequest, FindCoordinatorResponse>(FindCoordinatorRequest.UpToV6)
{
    private const short BatchedVersion = 4;
    private const short ShareVersion = 6;

    // What clients make of an answer without a node.
    private const int NoNode = -1;

    // What Kafka sends, without an error, where others send nothing.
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

    /// <summary>What is wrong with the whole request, if anything; has the internal topic created otherwise.</summary>
    private async ValueTask<ErrorCode> PrepareAsync(CoordinatorType type, RequestContext context)
    {
        if ((type != CoordinatorType.Share || context.ApiVersion >= ShareVersion) && coordinators.Find(type) is { } coordinator)
        {
            if (!image().Topics.TryGet(coordinator.Topic, out _))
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

        return coordinators.Find(type) is { } coordinator
            && image().Topics.Partition(new TopicPartition(coordinator.Topic, coordinator.PartitionFor(key))) is { } partition
            && addressOf(partition.Leader, context.Connection) is var (host, port)
            ? new Found { Key = key, NodeId = partition.Leader, Host = host, Port = port }
            : Fail(key, ErrorCode.CoordinatorNotAvailable);
    }

    private static Found Fail(string key, ErrorCode error) =>
        new() { Key = key, ErrorCode = error, ErrorMessage = error.Message(), NodeId = NoNode, Host = "", Port = NoNode };
}
