using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Transactions;

internal sealed record ListedTransaction(string Id, int Coordinator, long ProducerId, string State);

internal sealed record PartitionProducer(TopicPartition Partition, DescribeProducersResponse.ProducerState State);

/// <summary>The requests of kafka-transactions. A failure has the message of Kafka's tool.</summary>
internal sealed class TransactionRequests(KafkaClient client)
{
    public Task<List<ListedTransaction>> ListAsync(ListTransactionsRequest request) => AttemptAsync("list transactions", "listTransactions(api=METADATA)", async () =>
    {
        List<ListedTransaction> listed = [];
        foreach ((int broker, ListTransactionsResponse response) in await client.SendToAllAsync(client.Request(request)))
        {
            if (response.ErrorCode != ErrorCode.None)
            {
                throw new ToolException($"ListTransactions request sent to broker {broker} failed with an unexpected exception") { Advice = $"Cause: {response.ErrorCode.Message()}" };
            }

            listed.AddRange(response.TransactionStates.Select(each => new ListedTransaction(each.TransactionalId, broker, each.ProducerId, each.TransactionState)));
        }

        return listed.OrderBy(each => each.Id, StringComparer.Ordinal).ToList();
    });

    public Task<DescribeTransactionsResponse.TransactionStateData?> DescribeAsync(string id, bool mustExist) =>
        AttemptAsync<DescribeTransactionsResponse.TransactionStateData?>($"describe transaction state of transactional-id `{id}`", "describeTransactions(api=FIND_COORDINATOR)", async () =>
        {
            DescribeTransactionsResponse.TransactionStateData state = (await SendAsync(id, new DescribeTransactionsRequest { TransactionalIds = [id] })).TransactionStates[0];
            return state.ErrorCode switch
            {
                ErrorCode.None => state,
                ErrorCode.TransactionalIdNotFound => mustExist ? throw new ToolException($"DescribeTransactions request for transactionalId `{id}` failed because the ID could not be found") : null,
                _ => throw ToolException.Of(state.ErrorCode),
            };
        });

    /// <summary>The partitions of one or all topics; with a broker, only those that have a replica there.</summary>
    public Task<List<TopicPartition>> FindPartitionsAsync(string? name, int? broker) => AttemptAsync(name is null ? "list topics" : "describe 1 topics", "listTopics", async () =>
    {
        List<TopicMetadata> topics = await client.DescribeTopicsAsync(name is null ? null : [name]);
        topics.ForEach(topic => ToolException.ThrowIfError(topic.Error));
        return topics.SelectMany(topic => topic.TopicPartitions().FindAll(each => broker is null || topic.Partitions[each.Partition].ReplicaNodes.Contains(broker.Value))).Sorted();
    });

    /// <summary>Asks the leaders, or one broker. <paramref name="action"/> names the operation in a failure.</summary>
    public Task<List<PartitionProducer>> DescribeProducersAsync(List<TopicPartition> partitions, int? broker, string action) => AttemptAsync(action, "describeProducers(api=METADATA)", async () =>
    {
        var results = await client.DescribeProducersAsync(partitions, broker);
        return results.Values.SelectMany(result => result.OrThrow().ActiveProducers.Select(state => new PartitionProducer(result.Partition, state)))
            .OrderBy(each => each.Partition.Topic, StringComparer.Ordinal).ThenBy(each => each.Partition.Partition).ThenBy(each => each.State.ProducerId).ToList();
    });

    public Task AbortAsync(TopicPartition partition, DescribeProducersResponse.ProducerState producer)
    {
        // A producer's first transaction has no coordinator epoch yet.
        int coordinatorEpoch = Math.Max(0, producer.CoordinatorEpoch);
        short epoch = producer.ProducerEpoch is >= 0 and <= short.MaxValue ? (short)producer.ProducerEpoch : throw new ToolException("--producer-epoch must be between 0 and 32767");
        var request = new WriteTxnMarkersRequest
        {
            Markers =
            [
                new() { ProducerId = producer.ProducerId, ProducerEpoch = epoch, CoordinatorEpoch = coordinatorEpoch, Topics = [new() { Name = partition.Topic, PartitionIndexes = [partition.Partition] }] },
            ],
        };
        string action = $"abort transaction AbortTransactionSpec(topicPartition={partition}, producerId={producer.ProducerId}, producerEpoch={epoch}, coordinatorEpoch={coordinatorEpoch})";
        return AttemptAsync(action, "abortTransaction(api=METADATA)", async () => (await client.SendToLeadersAsync([partition], _ => client.Request(request), Results))[partition].OrThrow());

        IEnumerable<PartitionResult<WriteTxnMarkersResponse>> Results(WriteTxnMarkersResponse response) =>
            response.Markers.SelectMany(marker => marker.Topics).SelectMany(topic => topic.Partitions).Select(each => new PartitionResult<WriteTxnMarkersResponse>(partition, each.ErrorCode, response));
    }

    /// <summary>A new producer with the same transactional id makes the coordinator abort the open transaction.</summary>
    public Task FenceAsync(string id) => AttemptAsync($"force terminate transactionalId `{id}`", "fenceProducer(api=FIND_COORDINATOR)", async () =>
    {
        InitProducerIdResponse response = await SendAsync(id, new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = client.RequestTimeoutMs });
        ToolException.ThrowIfError(response.ErrorCode);
        return response;
    });

    private static async Task<T> AttemptAsync<T>(string action, string call, Func<Task<T>> attempt)
    {
        try
        {
            return await attempt();
        }
        catch (Exception e) when (ToolException.From(e, call) is { } cause)
        {
            throw new ToolException($"Failed to {action}: {cause.Message}. Enable debug logging for additional detail.", cause.JavaClass) { Advice = cause.Advice };
        }
    }

    private async Task<TResponse> SendAsync<TResponse>(string id, IRequest<TResponse> request)
        where TResponse : class, IWireMessage<TResponse>, IResponse
    {
        try
        {
            return await client.SendAsync(Destination.Transaction(id), request);
        }
        catch (KafkaException e) when (e.Error == ErrorCode.TransactionalIdAuthorizationFailed)
        {
            throw ToolException.Of(e.Error, $"FindCoordinator request for transactionalId `CoordinatorKey(idValue='{id}', type=TRANSACTION)` failed due to authorization failure");
        }
    }
}
