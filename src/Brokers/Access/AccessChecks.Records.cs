using Compat.Brokers.Requests;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Access;

/// <content>Producing and fetching. A request without denials reaches its handler unchanged.</content>
internal sealed partial class AccessChecks
{
    private const short FirstFetchWithReplicaState = 15;

    private void AddRecords(bool isController)
    {
        Add<ProduceRequest, ProduceResponse>(Produce);
        if (isController)
        {
            _byKey.Add(ApiKey.Fetch, GuardByCluster);
        }
        else
        {
            Add<FetchRequest, FetchResponse>(Fetch);
        }

        Add<ListOffsetsRequest, ListOffsetsResponse>((request, rights, handler) =>
            SplitAsync(request, rights, handler, request.Topics, topic => rights.CheckTopic(AclOperation.Describe, topic.Name)));
        Add<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse>((request, rights, handler) =>
            rights.Sees(AclOperation.ClusterAction, AclResourceType.Cluster, Permission.ClusterName)
                ? handler.HandleAsync(request, rights.Context)
                : SplitAsync(request, rights, handler, request.Topics, topic => rights.CheckTopic(AclOperation.Describe, topic.Topic)));
    }

    private static ValueTask<ProduceResponse?> Produce(ProduceRequest request, Rights rights, ApiHandler<ProduceRequest, ProduceResponse> handler)
    {
        bool mayTransact = request.TransactionalId is not { } id || rights.May(AclOperation.Write, AclResourceType.TransactionalId, id);
        Denials<ProduceRequest.TopicProduceData> refused =
            RemoveDenied(request.TopicData, topic => mayTransact ? rights.CheckTopicByNameOrId(AclOperation.Write, topic.Name, topic.TopicId) : OfTransaction);
        return refused.Count == 0 ? handler.HandleAsync(request, rights.Context) : RefuseAsync();

        async ValueTask<ProduceResponse?> RefuseAsync()
        {
            refused.ForEach((entry, denial) =>
            {
                // A client without the permission must not affect the topic's producers.
                if (denial == ErrorCode.UnknownTopicId)
                {
                    handler.OnRefused(new ProduceRequest { TopicData = [entry] }, denial);
                }
            });
            ProduceResponse? response = request.TopicData.Count == 0 ? new() : await handler.HandleAsync(request, rights.Context);
            if (request.Acks == 0)
            {
                // A producer with acks=0 reads no response, so closing the connection is the only way to report the error.
                rights.Context.CloseConnection(refused.Errors.All(error => error == ErrorCode.UnknownTopicId)
                    ? "it produced with acks=0 to a topic that is not known here"
                    : "it may not write to a topic, and acks=0 has no response for the error");
                return null;
            }

            refused.ForEach((entry, denial) => response!.AddError(entry, denial));
            return response;
        }
    }

    /// <summary>
    /// A fetch session names its partitions only once. So it starts only if all are known and allowed, and restarts when an ACL changes. As in Kafka,
    /// every fetch then repeats a denial, and a revoked permission takes effect at once.
    /// </summary>
    private static ValueTask<FetchResponse?> Fetch(FetchRequest request, Rights rights, ApiHandler<FetchRequest, FetchResponse> handler)
    {
        bool isFollower = (rights.Context.ApiVersion >= FirstFetchWithReplicaState ? request.ReplicaState.ReplicaId : request.ReplicaId) >= 0;
        bool mayFollow = isFollower && rights.MayToCluster(AclOperation.ClusterAction);
        if (mayFollow)
        {
            return handler.HandleAsync(request, rights.Context);
        }

        rights.GrantReading();
        Denials<FetchRequest.FetchTopic> refused =
            RemoveDenied(request.Topics, topic => isFollower ? OfTopic : rights.CheckTopicByNameOrId(AclOperation.Read, topic.Topic, topic.TopicId));
        if (refused.Count == 0)
        {
            return handler.HandleAsync(request, rights.Context);
        }

        if (request.SessionEpoch > 0)
        {
            return new(new FetchResponse { ErrorCode = ErrorCode.FetchSessionIdNotFound });
        }

        const int withoutSession = -1;
        request.SessionEpoch = withoutSession;
        return RefuseAsync();

        async ValueTask<FetchResponse?> RefuseAsync()
        {
            // A denial must not wait for other partitions. An unknown topic may wait, because the client would retry at once.
            if (refused.Errors.Contains(OfTopic))
            {
                request.MaxWaitMs = 0;
            }

            FetchResponse response = request.Topics.Count == 0 ? new() : (await handler.HandleAsync(request, rights.Context))!;
            refused.ForEach((entry, denial) => response.AddError(entry, denial));
            return response;
        }
    }
}
