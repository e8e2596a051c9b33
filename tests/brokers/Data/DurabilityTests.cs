using System.Collections.Concurrent;
using Compat.Brokers.Configuration;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transactions;
using Compat.Brokers.Tests.Transport;
using Compat.Log;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Data;

/// <summary>What a whole broker flushes before it responds, and how many of those flushes run in turn.</summary>
public class DurabilityTests
{
    private const string Orders = MemoryBroker.Topic;
    private const string Other = "other";
    private const string StartOffsets = "log-start-offset-checkpoint";

    private static readonly string[] Default = ["offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1", "share.coordinator.state.topic.num.partitions=1"];
    private static readonly string[] Durable = [.. Default, "log.flush.interval.messages=1"];

    [Fact]
    public async Task A_request_for_50_partitions_flushes_them_all_at_once()
    {
        const int Partitions = 50;
        using var together = new Barrier(Partitions);
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Durable);
        using TestClient client = await broker.ConnectAsync();
        await broker.CreateTopicAsync(Other, Partitions);
        await ProduceAsync(client, Other, Partitions);
        ConcurrentQueue<string> flushed = WatchFlushes(broker, together);

        await ProduceAsync(client, Other, Partitions);

        Assert.Equal((Partitions, 1), (flushed.Count, together.CurrentPhaseNumber));
    }

    [Fact]
    public async Task An_added_partition_is_confirmed_after_its_flush()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Durable);
        using TestClient client = await broker.ConnectAsync();
        var producer = new TransactionClient(client);
        Assert.Equal(ErrorCode.None, await producer.InitAsync());
        using TestClient other = await broker.ConnectAsync();
        using var release = new ManualResetEventSlim();
        Task held = HoldFlush(broker, TopicName.TransactionState, release);

        Task<ErrorCode[]> added = producer.AddAsync(3, (Orders, 0));
        await held;
        await ProduceAsync(other, Orders, 1);

        Assert.False(added.IsCompleted);
        release.Set();
        Assert.Equal([ErrorCode.None], await added);
    }

    [Fact]
    public async Task No_marker_precedes_the_flush_of_the_decision()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Durable);
        using TestClient client = await broker.ConnectAsync();
        await broker.CreateTopicAsync(Other, 1);
        TransactionClient producer = await BeginAsync(broker, client);
        using TestClient other = await broker.ConnectAsync();
        using var release = new ManualResetEventSlim();
        Task held = HoldFlush(broker, TopicName.TransactionState, release);

        Task<ErrorCode> ended = producer.EndAsync(4, commits: true);
        await held;
        await ProduceAsync(other, Other, 1);

        Assert.Equal((1, false), (LogOf(broker, Orders).LogEndOffset, ended.IsCompleted));
        release.Set();
        Assert.Equal(ErrorCode.None, await ended);
        await Eventually.True(async () => await StateAsync(client) == "CompleteCommit");
    }

    [Theory]
    [InlineData(Orders, false)]
    [InlineData(Other, false)]
    [InlineData(Other, true)]
    public async Task Internal_topics_are_flushed_while_any_durable_topic_exists(string durable, bool isDeleted)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(Default);
        using TestClient client = await broker.ConnectAsync();
        await broker.CreateTopicAsync(Other, 1);

        var producer = new TransactionClient(client);
        Assert.Equal(ErrorCode.None, await producer.InitAsync());
        IncrementalAlterConfigsResponse altered = await client.AskAsync<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(
            new() { Resources = [new() { ResourceType = 2, ResourceName = durable, Configs = [new() { Name = "flush.messages", Value = "1" }] }] }, 1);
        Assert.Equal(ErrorCode.None, altered.Responses[0].ErrorCode);
        PartitionLog transactions = LogOf(broker, TopicName.TransactionState);
        await Eventually.True(() => transactions.RecoveryPoint == transactions.LogEndOffset);
        if (isDeleted)
        {
            await client.AskAsync<DeleteTopicsRequest, DeleteTopicsResponse>(new() { TimeoutMs = 30_000, Topics = [new() { Name = durable }] }, 6);
            await Eventually.True(() => transactions.Config.FlushMessages > 1);
        }

        Assert.Equal([ErrorCode.None], await producer.AddAsync(3, (Orders, 0)));
        Assert.Equal(ErrorCode.None, await producer.ProduceAsync(11, 0, "a"));
        AssertFlushed(TopicName.TransactionState);

        await client.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new() { Key = "g" }, 2);
        Assert.Equal(ErrorCode.None, await producer.AddOffsetsAsync(3, "g"));
        Assert.Equal([ErrorCode.None], await producer.CommitOffsetsAsync(3, "g", broker.TopicId, 1, 0));
        AssertFlushed(TopicName.ConsumerOffsets);

        PartitionLog offsets = LogOf(broker, TopicName.ConsumerOffsets);
        long marker = offsets.LogEndOffset;
        Assert.Equal(ErrorCode.None, await producer.EndAsync(4, commits: true));
        await Eventually.True(() => offsets.HighWatermark > marker);
        AssertFlushed(TopicName.ConsumerOffsets);

        await client.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new() { CoordinatorKeys = [$"q:{broker.TopicId}:0"], KeyType = 2 }, 6);
        InitializeShareGroupStateResponse shared = await client.AskAsync<InitializeShareGroupStateRequest, InitializeShareGroupStateResponse>(
            new() { GroupId = "q", Topics = [new() { TopicId = broker.TopicId, Partitions = [new() { Partition = 0, StateEpoch = 1 }] }] }, 0);
        Assert.Equal(ErrorCode.None, shared.Results[0].Partitions[0].ErrorCode);
        AssertFlushed(TopicName.ShareGroupState);

        void AssertFlushed(string topic) => Assert.Equal(!isDeleted, LogOf(broker, topic).RecoveryPoint == LogOf(broker, topic).LogEndOffset);
    }

    [Fact]
    public async Task A_schemas_topic_without_settings_is_flushed()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await broker.CreateTopicAsync(SchemasTopic.Name, 1);

        await ProduceAsync(client, SchemasTopic.Name, 1);

        Assert.Equal(1, LogOf(broker, SchemasTopic.Name).RecoveryPoint);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    [InlineData(false, true)]
    public async Task A_deletion_is_confirmed_after_its_checkpoint(bool isDurable, bool isFull)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync(isDurable ? Durable : Default);
        using TestClient client = await broker.ConnectAsync();
        await ProduceAsync(client, Orders, 1);
        IOException failure = isFull ? new StorageFullException("full") : new IOException("EIO");
        broker.Faults.Fault = (operation, path) => operation == StorageOperation.Flush && path.Contains(StartOffsets, StringComparison.Ordinal) ? failure : null;
        Assert.Equal(ErrorCode.KafkaStorageError, await DeleteAsync());

        broker.Faults.Heal();

        Assert.Equal(ErrorCode.None, await DeleteAsync());
        Assert.Contains("orders 0 1", broker.Storage.ReadAllText($"/data/{StartOffsets}"), StringComparison.Ordinal);

        async Task<ErrorCode> DeleteAsync() => (await client.AskAsync<DeleteRecordsRequest, DeleteRecordsResponse>(
            new() { Topics = [new() { Name = Orders, Partitions = [new() { Offset = 1 }] }] }, 2)).Topics[0].Partitions[0].ErrorCode;
    }

    private static PartitionLog LogOf(MemoryBroker broker, string topic) =>
        broker.Parts.Partitions.All.Single(partition => partition.TopicPartition == new TopicPartition(topic, 0)).Log;

    // Each flush waits at the barrier, which opens only if enough flushes run concurrently.
    private static ConcurrentQueue<string> WatchFlushes(MemoryBroker broker, Barrier? together = null)
    {
        ConcurrentQueue<string> flushed = [];
        broker.Faults.Before = (operation, path) =>
        {
            if (operation is StorageOperation.Flush or StorageOperation.FlushDirectory && !path.Contains(TopicName.ClusterMetadata, StringComparison.Ordinal))
            {
                flushed.Enqueue(path);
                if (together is not null && flushed.Count <= together.ParticipantCount)
                {
                    together.SignalAndWait(Eventually.Patience);
                }
            }
        };
        return flushed;
    }

    // Completes when a flush of the topic has begun. The tests then wait for another topic's flush, in which a step that runs ahead would show.
    private static Task HoldFlush(MemoryBroker broker, string topic, ManualResetEventSlim release)
    {
        var held = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        broker.Faults.Before = (operation, path) =>
        {
            if (operation == StorageOperation.Flush && path.Contains(topic, StringComparison.Ordinal) && held.TrySetResult())
            {
                release.Wait(Eventually.Patience);
            }
        };
        return held.Task;
    }

    private static async Task<TransactionClient> BeginAsync(MemoryBroker broker, TestClient client)
    {
        var producer = new TransactionClient(client);
        Assert.Equal(ErrorCode.None, await producer.InitAsync());
        Assert.Equal([ErrorCode.None], await producer.AddAsync(3, (Orders, 0)));
        Assert.Equal(ErrorCode.None, await producer.ProduceAsync(11, 0, "a"));
        return producer;
    }

    private static async Task<string> StateAsync(TestClient client) =>
        (await client.AskAsync<DescribeTransactionsRequest, DescribeTransactionsResponse>(new() { TransactionalIds = ["t"] }, 0)).TransactionStates[0].TransactionState;

    private static async Task ProduceAsync(TestClient client, string topic, int partitions)
    {
        using var builder = new RecordBatchBuilder();
        byte[] batch = DataFixture.BatchOf(builder, "a");
        var request = new ProduceRequest { Acks = -1, TimeoutMs = 30_000, TopicData = [new() { Name = topic }] };
        for (int index = 0; index < partitions; index++)
        {
            request.TopicData[0].PartitionData.Add(new() { Index = index, Records = batch });
        }

        ProduceResponse response = await client.AskAsync<ProduceRequest, ProduceResponse>(request, 12);
        Assert.All(response.Responses[0].PartitionResponses, partition => Assert.Equal(ErrorCode.None, partition.ErrorCode));
    }
}
