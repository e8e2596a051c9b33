using Compat.Brokers.Tests.Coverage;
using Compat.Brokers.Tests.Data;
using Compat.Brokers.Tests.Groups;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Transactions;

/// <summary>Transactions through the whole broker, by both versions of the protocol.</summary>
public class TransactionTests
{
    private const short OldProduce = 9;
    private const short OldEnd = 4;

    [Theory]
    [EveryVersion(ApiKey.EndTxn)]
    public async Task Committed_readers_see_a_transaction_once_it_is_committed(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        var producer = new TransactionClient(client);
        Assert.Equal(ErrorCode.None, await producer.InitAsync());
        short produce = version >= 5 ? (short)12 : OldProduce;
        foreach ((string value, bool commits) in new[] { ("a", true), ("b", false), ("c", true) })
        {
            if (version < 5)
            {
                Assert.Equal([ErrorCode.None], await producer.AddAsync(3, (MemoryBroker.Topic, 0)));
            }

            Assert.Equal(ErrorCode.None, await producer.ProduceAsync(produce, 0, value));
            Assert.Equal(ErrorCode.None, await producer.EndAsync(version, commits));
        }

        await UntilEndedAsync(broker, 0);
        FetchResponse.PartitionData read = await ReadAsync(client, isolation: 1);

        // Each is followed by its marker.
        Assert.Equal(["a", "b", "c"], DataFixture.Values(read.Records.Memory).Where(record => record.Offset % 2 == 0).Select(record => record.Value));
        Assert.Equal((producer.ProducerId, 2), (Assert.Single(read.AbortedTransactions!).ProducerId, read.AbortedTransactions![0].FirstOffset));
        Assert.Equal(version >= 5 ? 3 : 0, producer.Epoch);
    }

    [Theory]
    [EveryVersion(ApiKey.AddPartitionsToTxn)]
    public async Task One_partition_that_does_not_exist_keeps_the_others_out(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        var producer = new TransactionClient(client);
        await producer.InitAsync();
        Assert.Equal(
            [ErrorCode.OperationNotAttempted, ErrorCode.UnknownTopicOrPartition],
            await producer.AddAsync(version, (MemoryBroker.Topic, 0), ("nowhere", 0)));
        Assert.Equal([ErrorCode.None, ErrorCode.None], await producer.AddAsync(version, (MemoryBroker.Topic, 0), (MemoryBroker.Topic, 1)));
        producer.Epoch++;
        Assert.Equal([version < 2 ? ErrorCode.InvalidProducerEpoch : ErrorCode.ProducerFenced], await producer.AddAsync(version, (MemoryBroker.Topic, 0)));
    }

    [Fact]
    public async Task Brokers_ask_for_several_transactions_at_once()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        var producer = new TransactionClient(client);
        await producer.InitAsync();
        await producer.AddAsync(3, (MemoryBroker.Topic, 0));
        AddPartitionsToTxnRequest.AddPartitionsToTxnTopic[] topics = [new() { Name = MemoryBroker.Topic, Partitions = [0, 1] }];
        AddPartitionsToTxnResponse response = await client.AskAsync<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse>(
            new()
            {
                Transactions =
                [
                    new() { TransactionalId = "t", ProducerId = producer.ProducerId, ProducerEpoch = producer.Epoch, VerifyOnly = true, Topics = [.. topics] },
                    new() { TransactionalId = "unknown", ProducerId = producer.ProducerId, VerifyOnly = true, Topics = [.. topics] },
                ],
            },
            5);
        Assert.Equal(
            [ErrorCode.None, ErrorCode.TransactionAbortable, ErrorCode.InvalidProducerIdMapping, ErrorCode.InvalidProducerIdMapping],
            response.ResultsByTransaction.SelectMany(each => each.TopicResults).SelectMany(topic => topic.ResultsByPartition).Select(partition => partition.PartitionErrorCode));
        Assert.Empty((await client.AskAsync<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse>(new(), 5)).ResultsByTransaction);
    }

    [Theory]
    [InlineData(9, ErrorCode.InvalidTxnState)]
    [InlineData(11, ErrorCode.TransactionAbortable)]
    [InlineData(12, ErrorCode.None)]
    [InlineData(13, ErrorCode.None)]
    public async Task A_partition_that_was_not_added_is_added_by_new_clients_and_refused_to_others(short version, ErrorCode expected)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        var producer = new TransactionClient(client);
        await producer.InitAsync();
        Assert.Equal(expected, await producer.ProduceAsync(version, 0, "a", broker.TopicId));
        producer.Epoch++;
        Assert.Equal(ErrorCode.InvalidProducerEpoch, await producer.ProduceAsync(version, 1, "a", broker.TopicId));
        producer.ProducerId++;
        Assert.Equal(ErrorCode.InvalidProducerIdMapping, await producer.ProduceAsync(version, 1, "a", broker.TopicId));
    }

    [Theory]
    [EveryVersion(ApiKey.TxnOffsetCommit)]
    public async Task Offsets_count_once_the_transaction_is_committed(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await client.FindAsync("g");
        var producer = new TransactionClient(client);
        await producer.InitAsync();
        if (version < 5)
        {
            Assert.Equal(
                [version == 4 ? ErrorCode.TransactionAbortable : ErrorCode.InvalidTxnState],
                await producer.CommitOffsetsAsync(version, "g", broker.TopicId, 7, 0));
            Assert.Equal(ErrorCode.None, await producer.AddOffsetsAsync(4, "g"));
        }

        Assert.Equal([ErrorCode.None, ErrorCode.UnknownTopicOrPartition], await producer.CommitOffsetsAsync(version, "g", broker.TopicId, 7, 0, 9));
        Assert.Equal((-1, ErrorCode.UnstableOffsetCommit), await FetchOffsetAsync(client));
        Assert.Equal(ErrorCode.None, await producer.EndAsync(version < 5 ? OldEnd : (short)5, commits: true));
        await UntilAsync(async () => await FetchOffsetAsync(client) == (7, ErrorCode.None));

        producer.Epoch += 5;
        Assert.Equal([ErrorCode.InvalidProducerEpoch], await producer.CommitOffsetsAsync(version, "g", broker.TopicId, 8, 0));
    }

    [Theory]
    [InlineData(5, ErrorCode.IllegalGeneration)]
    [InlineData(6, ErrorCode.GroupIdNotFound)]
    public async Task A_generation_of_a_group_that_does_not_exist_is_refused_as_the_client_knows_it(short version, ErrorCode expected)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await client.FindAsync("g");
        var producer = new TransactionClient(client);
        await producer.InitAsync();
        Assert.Equal([expected], await producer.CommitOffsetsAsync(version, "g", broker.TopicId, 7, [0], generation: 3));
    }

    [Theory]
    [EveryVersion(ApiKey.AddOffsetsToTxn)]
    public async Task The_offsets_of_a_group_are_part_of_a_transaction_like_a_partition(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        var producer = new TransactionClient(client);
        await producer.InitAsync();
        Assert.Equal(ErrorCode.None, await producer.AddOffsetsAsync(version, "g"));
        Assert.Equal("__consumer_offsets", Assert.Single((await DescribeAsync(client, 0)).Topics).Topic);
        producer.Epoch++;
        Assert.Equal(version < 2 ? ErrorCode.InvalidProducerEpoch : ErrorCode.ProducerFenced, await producer.AddOffsetsAsync(version, "g"));
    }

    [Theory]
    [EveryVersion(ApiKey.DescribeTransactions)]
    public async Task An_open_transaction_is_described(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        var producer = new TransactionClient(client);
        await producer.InitAsync(timeoutMs: 1234);
        await producer.AddAsync(3, (MemoryBroker.Topic, 1));
        DescribeTransactionsResponse.TransactionStateData state = await DescribeAsync(client, version);
        Assert.Equal(("Ongoing", 1234, producer.ProducerId), (state.TransactionState, state.TransactionTimeoutMs, state.ProducerId));
        Assert.Equal([1], Assert.Single(state.Topics).Partitions);
        DescribeTransactionsResponse others = await client.AskAsync<DescribeTransactionsRequest, DescribeTransactionsResponse>(new() { TransactionalIds = ["", "x"] }, version);
        Assert.Equal([ErrorCode.InvalidRequest, ErrorCode.TransactionalIdNotFound], others.TransactionStates.Select(each => each.ErrorCode));
    }

    [Theory]
    [EveryVersion(ApiKey.ListTransactions)]
    public async Task Transactional_ids_are_listed(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await new TransactionClient(client).InitAsync();
        ListTransactionsResponse response = await client.AskAsync<ListTransactionsRequest, ListTransactionsResponse>(
            new() { StateFilters = ["Empty", "Odd"] }, version);
        Assert.Equal(("t", "Empty"), (Assert.Single(response.TransactionStates).TransactionalId, response.TransactionStates[0].TransactionState));
        Assert.Equal(["Odd"], response.UnknownStateFilters);
    }

    [Fact]
    public async Task A_transaction_outlives_the_process()
    {
        MemoryBroker broker = await MemoryBroker.StartAsync();
        long producerId;
        short epoch;
        using (TestClient client = await broker.ConnectAsync())
        {
            var producer = new TransactionClient(client);
            await producer.InitAsync();
            Assert.Equal(ErrorCode.None, await producer.ProduceAsync(12, 0, "a"));
            (producerId, epoch) = (producer.ProducerId, producer.Epoch);
        }

        await broker.DisposeAsync();
        await using MemoryBroker again = await broker.RestartAsync();
        using TestClient later = await again.ConnectAsync();
        var same = new TransactionClient(later) { ProducerId = producerId, Epoch = epoch };
        await UntilAsync(async () => await same.EndAsync(5, commits: true) == ErrorCode.None);
        await UntilEndedAsync(again, 0);
        Assert.Empty((await ReadAsync(later, isolation: 1)).AbortedTransactions!);
    }

    private static async Task<FetchResponse.PartitionData> ReadAsync(TestClient client, sbyte isolation)
    {
        FetchResponse response = await client.AskAsync<FetchRequest, FetchResponse>(
            new()
            {
                MaxWaitMs = 0,
                MaxBytes = 1 << 20,
                IsolationLevel = isolation,
                Topics = [new() { Topic = MemoryBroker.Topic, Partitions = [new() { PartitionMaxBytes = 1 << 20 }] }],
            },
            4);
        return response.Responses[0].Partitions[0];
    }

    private static async Task<DescribeTransactionsResponse.TransactionStateData> DescribeAsync(TestClient client, short version) =>
        (await client.AskAsync<DescribeTransactionsRequest, DescribeTransactionsResponse>(new() { TransactionalIds = ["t"] }, version)).TransactionStates[0];

    private static async Task<(long Offset, ErrorCode Code)> FetchOffsetAsync(TestClient client)
    {
        OffsetFetchResponse response = await client.AskAsync<OffsetFetchRequest, OffsetFetchResponse>(
            new() { GroupId = "g", RequireStable = true, Topics = [new() { Name = MemoryBroker.Topic, PartitionIndexes = [0] }] }, 7);
        OffsetFetchResponse.OffsetFetchResponsePartition partition = response.Topics[0].Partitions[0];
        return (partition.CommittedOffset, partition.ErrorCode);
    }

    private static Task UntilEndedAsync(MemoryBroker broker, int index)
    {
        Assert.True(broker.Parts.Partitions.TryGet(MemoryBroker.Topic, index, out Partition? partition));
        return UntilAsync(() => Task.FromResult(partition.Log.LastStableOffset == partition.Log.LogEndOffset));
    }

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (!await condition())
        {
            Assert.False(limit.IsCancellationRequested);
            await Task.Yield();
        }
    }
}
