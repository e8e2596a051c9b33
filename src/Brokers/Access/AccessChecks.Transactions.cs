using Compat.Brokers.Requests;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Access;

/// <content>Idempotent producers and transactions.</content>
internal sealed partial class AccessChecks
{
    private const short FirstAddPartitionsForBrokers = 4;

    private static bool MayTransact(Rights rights, string id) => rights.May(AclOperation.Write, AclResourceType.TransactionalId, id);

    private void AddTransactions()
    {
        AddByNames(ApiKey.AddOffsetsToTxn, ApiKey.EndTxn);

        // Permission to write to any topic includes idempotent writes (KIP-679).
        AddWhole(ApiKey.InitProducerId, (request, rights) =>
        {
            if (request is InitProducerIdRequest { TransactionalId: { } id })
            {
                return rights.Check(AclOperation.Write, AclResourceType.TransactionalId, id);
            }

            bool mayWrite = rights.MayToAny(AclOperation.Write, AclResourceType.Topic) || rights.MayToCluster(AclOperation.IdempotentWrite);
            return mayWrite ? ErrorCode.None : OfCluster;
        });
        Add<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse>((request, rights, handler) =>
        {
            if (rights.Context.ApiVersion < FirstAddPartitionsForBrokers)
            {
                return AddPartitions(request, rights, handler);
            }

            if (rights.MayToCluster(AclOperation.ClusterAction))
            {
                return handler.HandleAsync(request, rights.Context);
            }

            return Deny(request, rights, OfCluster);
        });
        Add<TxnOffsetCommitRequest, TxnOffsetCommitResponse>((request, rights, handler) =>
        {
            if (!MayTransact(rights, request.TransactionalId))
            {
                return Deny(request, rights, OfTransaction);
            }

            if (!rights.May(AclOperation.Read, AclResourceType.Group, request.GroupId))
            {
                return Deny(request, rights, OfGroup);
            }

            return SplitAsync(
                request,
                rights,
                handler,
                request.Topics,
                topic => rights.CheckTopicByNameOrId(AclOperation.Read, topic.Name, topic.TopicId));
        });
        Add<DescribeTransactionsRequest, DescribeTransactionsResponse>((request, rights, handler) =>
            SplitAsync(request, rights, handler, request.TransactionalIds, id => rights.Check(AclOperation.Describe, AclResourceType.TransactionalId, id), response =>
                response.TransactionStates.ForEach(state => state.Topics.RemoveAll(topic => !rights.Sees(AclOperation.Describe, AclResourceType.Topic, topic.Topic)))));
        Add<ListTransactionsRequest, ListTransactionsResponse>(async (request, rights, handler) =>
        {
            if (request.OpenTransactions.Count > 0 && !rights.MayToCluster(AclOperation.ClusterAction))
            {
                return await Deny(request, rights, OfCluster);
            }

            ListTransactionsResponse response = (await handler.HandleAsync(request, rights.Context))!;
            response.TransactionStates.RemoveAll(state => !rights.Sees(AclOperation.Describe, AclResourceType.TransactionalId, state.TransactionalId));
            return response;
        });
        Add<FindCoordinatorRequest, FindCoordinatorResponse>(FindCoordinator);
    }

    /// <summary>Either all partitions are added or none. If one is denied, the others get OPERATION_NOT_ATTEMPTED.</summary>
    private static ValueTask<AddPartitionsToTxnResponse?> AddPartitions(AddPartitionsToTxnRequest request, Rights rights, ApiHandler<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse> handler)
    {
        if (!MayTransact(rights, request.V3AndBelowTransactionalId))
        {
            return Deny(request, rights, OfTransaction);
        }

        var errors = request.V3AndBelowTopics.ConvertAll(topic => (Topic: topic, Error: rights.CheckTopic(AclOperation.Write, topic.Name)));
        if (errors.TrueForAll(each => each.Error == ErrorCode.None))
        {
            return handler.HandleAsync(request, rights.Context);
        }

        AddPartitionsToTxnResponse response = new();
        errors.ForEach(each => response.AddError(each.Topic, each.Error == ErrorCode.None ? ErrorCode.OperationNotAttempted : each.Error));
        return new(response);
    }

    private static ValueTask<FindCoordinatorResponse?> FindCoordinator(FindCoordinatorRequest request, Rights rights, ApiHandler<FindCoordinatorRequest, FindCoordinatorResponse> handler)
    {
        const sbyte ofTransactions = 1;
        const sbyte ofShares = 2;
        const short batchedVersion = 4;
        if (rights.Context.ApiVersion >= batchedVersion)
        {
            return SplitAsync(request, rights, handler, request.CoordinatorKeys, Check);
        }

        ErrorCode error = Check(request.Key);
        if (error != ErrorCode.None)
        {
            return Deny(request, rights, error);
        }

        return handler.HandleAsync(request, rights.Context);

        ErrorCode Check(string key) => request.KeyType switch
        {
            ofTransactions => rights.Check(AclOperation.Describe, AclResourceType.TransactionalId, key),
            ofShares => rights.Check(AclOperation.ClusterAction, AclResourceType.Cluster, Permission.ClusterName),
            _ => rights.CheckGroup(AclOperation.Describe, key),
        };
    }
}
