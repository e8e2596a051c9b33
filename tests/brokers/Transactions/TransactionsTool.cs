using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Transactions;

/// <summary>The commands of <c>kafka-transactions.sh</c> of Kafka 4.4 by hand: the same requests in the same versions, and what it makes of the answers.</summary>
internal sealed class TransactionsTool(TestClient client, Func<long> nowMs)
{
    private const sbyte Transaction = 1;

    public async Task<(ErrorCode Error, string Ids)> ListAsync(ListTransactionsRequest filters)
    {
        ListTransactionsResponse listed = await client.AskAsync<ListTransactionsRequest, ListTransactionsResponse>(filters, 2);
        return (listed.ErrorCode, string.Join(' ', listed.TransactionStates.Select(state => state.TransactionalId).Order()));
    }

    public async Task<DescribeTransactionsResponse.TransactionStateData> DescribeAsync(string transactionalId)
    {
        FindCoordinatorResponse found = await client.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new() { KeyType = Transaction, CoordinatorKeys = [transactionalId] }, 6);
        Assert.Equal(ErrorCode.None, Assert.Single(found.Coordinators).ErrorCode);
        return Assert.Single((await client.AskAsync<DescribeTransactionsRequest, DescribeTransactionsResponse>(new() { TransactionalIds = [transactionalId] }, 0)).TransactionStates);
    }

    public async Task<List<DescribeProducersResponse.PartitionResponse>> DescribeProducersAsync(string topic, params int[] partitions) => Assert.Single(
        (await client.AskAsync<DescribeProducersRequest, DescribeProducersResponse>(new() { Topics = [new() { Name = topic, PartitionIndexes = [.. partitions] }] }, 0)).Topics).Partitions;

    /// <summary>find-hanging: transactions that are open in a partition for longer than any may be, and that their coordinator does not have open there.</summary>
    public async Task<List<(int Partition, long StartOffset)>> FindHangingAsync(string topic, long maxTimeoutMs = 900_000)
    {
        await client.AskAsync<DescribeClusterRequest, DescribeClusterResponse>(new() { EndpointType = 1 }, 2);
        DescribeTopicPartitionsResponse described = await client.AskAsync<DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse>(
            new() { Topics = [new() { Name = topic }], ResponsePartitionLimit = 2000 }, 0);
        int[] partitions = [.. Assert.Single(described.Topics).Partitions.Select(partition => partition.PartitionIndex)];
        (int Partition, DescribeProducersResponse.ProducerState Producer)[] suspects =
        [
            .. from partition in await DescribeProducersAsync(topic, partitions)
               from producer in partition.ActiveProducers
               where producer.CurrentTxnStartOffset >= 0 && nowMs() - producer.LastTimestamp > maxTimeoutMs
               select (partition.PartitionIndex, producer),
        ];
        var hanging = new List<(int, long)>();
        foreach ((int partition, DescribeProducersResponse.ProducerState producer) in suspects)
        {
            (_, string id) = await ListAsync(new() { ProducerIdFilters = [producer.ProducerId] });
            if (id.Length == 0 || !(await DescribeAsync(id)).Topics.Exists(each => each.Topic == topic && each.Partitions.Contains(partition)))
            {
                hanging.Add((partition, producer.CurrentTxnStartOffset));
            }
        }

        return hanging;
    }

    /// <summary>abort --start-offset; null if no open transaction starts there.</summary>
    public async Task<ErrorCode?> AbortAsync(string topic, int partition, long startOffset)
    {
        DescribeProducersResponse.ProducerState? producer =
            Assert.Single(await DescribeProducersAsync(topic, partition)).ActiveProducers.Find(each => each.CurrentTxnStartOffset == startOffset);
        if (producer is null)
        {
            return null;
        }

        WriteTxnMarkersResponse written = await client.AskAsync<WriteTxnMarkersRequest, WriteTxnMarkersResponse>(
            new()
            {
                Markers =
                [
                    new()
                    {
                        ProducerId = producer.ProducerId,
                        ProducerEpoch = (short)producer.ProducerEpoch,
                        CoordinatorEpoch = Math.Max(producer.CoordinatorEpoch, 0),
                        Topics = [new() { Name = topic, PartitionIndexes = [partition] }],
                    },
                ],
            },
            2);
        return Assert.Single(Assert.Single(Assert.Single(written.Markers).Topics).Partitions).ErrorCode;
    }

    /// <summary>forceTerminateTransaction.</summary>
    public async Task<ErrorCode> ForceTerminateAsync(string transactionalId) => (await client.AskAsync<InitProducerIdRequest, InitProducerIdResponse>(
        new() { TransactionalId = transactionalId, TransactionTimeoutMs = 30_000 }, 5)).ErrorCode;
}
