using Compat.Brokers.Hosting;
using Compat.Brokers.Tests.Quorum;
using Compat.Brokers.Tests.Transport;
using Compat.Coordination;
using Compat.Coordination.Shares;
using Compat.Log;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Replicas;

/// <summary>A bit flips in the last record of a coordinator's log, on the replica that loads it next.</summary>
public sealed class DamagedCoordinatorTests : IAsyncDisposable
{
    private const string Topic = "orders";
    private const string Id = "id";

    private QuorumCluster _cluster = null!;
    private string _stateTopic = "";

    private Broker Leader => _cluster.Running.Values.FirstOrDefault(broker => ReplicaOn(broker) is { IsLeader: true }) ?? _cluster.Running.Values.First();

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [InlineData(1, 10)]
    [InlineData(3, 20)]
    public async Task A_group_gets_its_previous_offset_only_without_another_replica(int brokers, long expected)
    {
        await StartAsync(brokers, TopicName.ConsumerOffsets, CoordinatorType.Group, _ => Id);
        await UntilAcceptedAsync(() => CommitAsync(10));
        await UntilAcceptedAsync(() => CommitAsync(20));

        await DamageAndReloadAsync(FetchAsync, "previous offset");

        Assert.Equal(expected, await UntilAcceptedAsync(FetchAsync));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_producer_never_gets_a_hidden_epoch(int brokers)
    {
        await StartAsync(brokers, TopicName.TransactionState, CoordinatorType.Transaction, _ => Id);
        await UntilAcceptedAsync(InitAsync);
        InitProducerIdResponse hidden = await UntilAcceptedAsync(InitAsync);

        await DamageAndReloadAsync(InitAsync, "Restart those producers");

        InitProducerIdResponse next = await UntilAcceptedAsync(InitAsync);
        Assert.True(brokers == 1 ? next.ProducerId != hidden.ProducerId : next.ProducerId == hidden.ProducerId && next.ProducerEpoch > hidden.ProducerEpoch);
    }

    [Theory]
    [InlineData(1, 10)]
    [InlineData(3, 20)]
    public async Task A_share_group_gets_its_previous_state_only_without_another_replica(int brokers, long expected)
    {
        SharePartitionId id = default;
        await StartAsync(brokers, TopicName.ShareGroupState, CoordinatorType.Share, topicId => (id = new SharePartitionId(Id, topicId, 0)).CoordinatorKey);
        await UntilAcceptedAsync(() => CallAsync(shares => shares.StartAsync(new ShareStateStart(id, 1, 10))));
        await UntilAcceptedAsync(() => CallAsync(shares => shares.WriteAsync(new ShareStateWrite(id, 1, 0, 20, 0, []))));

        await DamageAndReloadAsync(SummarizeAsync, "get records again");

        Assert.Equal(expected, await UntilAcceptedAsync(SummarizeAsync));

        Task<(ErrorCode, long)> SummarizeAsync() => CallAsync(shares => shares.SummarizeAsync(new ShareStateCall(id)));

        async Task<(ErrorCode, long)> CallAsync(Func<ShareCoordinator, ValueTask<ShareStateResult>> call)
        {
            ShareStateResult result = await call(Leader.Parts.Coordination.Shares);
            return (result.ErrorCode, result.StartOffset);
        }
    }

    private static async Task<T> UntilAcceptedAsync<T>(Func<Task<(ErrorCode Error, T Value)>> ask)
    {
        (ErrorCode Error, T Value) answer = default;
        await Eventually.True(async () => (answer = await ask()).Error == ErrorCode.None);
        return answer.Value;
    }

    private async Task StartAsync(int brokers, string stateTopic, CoordinatorType type, Func<Uuid, string> keyOf)
    {
        _stateTopic = stateTopic;
        _cluster = new QuorumCluster(
            brokers, "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1", "share.coordinator.state.topic.num.partitions=1",
            "transaction.state.log.min.isr=1", "share.coordinator.state.topic.min.isr=1", "min.insync.replicas=1");
        await _cluster.StartAllAsync();
        await Eventually.True(() => _cluster.Running.Values.All(each => each.Parts.Image.Cluster.Brokers.Values.Count(broker => !broker.Fenced) == brokers));
        CreateTopicsResponse created = await AskAsync<CreateTopicsRequest, CreateTopicsResponse>(
            new() { TimeoutMs = 30_000, Topics = [new() { Name = Topic, NumPartitions = 1, ReplicationFactor = 1 }] }, 7);
        await AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new() { KeyType = (sbyte)type, CoordinatorKeys = [keyOf(created.Topics[0].TopicId)] }, 6);
        await Eventually.True(() => _cluster.Running.Values.All(broker => ReplicaOn(broker)?.Registration.Isr.Length == brokers));
    }

    private async Task DamageAndReloadAsync<T>(Func<Task<(ErrorCode Error, T Value)>> ask, string effectOfLoss)
    {
        PartitionRegistration state = ReplicaOn(Leader)!.Registration;
        int nextId = state.Replicas.FirstOrDefault(id => id != state.Leader, state.Leader);
        Broker next = _cluster.Running[nextId];
        PartitionLog log = ReplicaOn(next)!.Log;
        long end = log.LogEndOffset;
        using (IStorageFile file = next.Parts.Options.Storage.Open($"{log.DirectoryPath}/{0:D20}.log", StorageOpenMode.Existing))
        {
            file.Write([0x55], log.Size - 1);
        }

        if (nextId == state.Leader)
        {
            await _cluster.StopAsync(nextId);
            await _cluster.StartAsync(nextId);
            await Eventually.True(() => _cluster.Loggers.Lines.Any(line => line.Text.Contains(effectOfLoss, StringComparison.Ordinal)));
            return;
        }

        // Without the reports, the replica keeps leading, as it does while its healer is busy.
        LogContext context = next.Parts.Storage.Context;
        Action<PartitionLog, long?>? report = context.OnDamageSuspected;
        int reports = 0;
        context.OnDamageSuspected = (_, _) => Interlocked.Increment(ref reports);
        await _cluster.StopAsync(state.Leader);
        await Eventually.True(() => Leader == next && Volatile.Read(ref reports) >= 2);

        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, (await ask()).Error);
        Assert.Equal(end, log.LogEndOffset);
        context.OnDamageSuspected = report;
    }

    private Partition? ReplicaOn(Broker broker) => broker.Parts.Partitions.TryGet(_stateTopic, 0, out Partition? partition) ? partition : null;

    private async Task<(ErrorCode, long)> CommitAsync(long offset)
    {
        OffsetCommitResponse response = await AskAsync<OffsetCommitRequest, OffsetCommitResponse>(
            new() { GroupId = Id, Topics = [new() { Name = Topic, Partitions = [new() { CommittedOffset = offset }] }] }, 8);
        return (response.Topics[0].Partitions[0].ErrorCode, offset);
    }

    private async Task<(ErrorCode, long)> FetchAsync()
    {
        OffsetFetchResponse response = await AskAsync<OffsetFetchRequest, OffsetFetchResponse>(
            new() { GroupId = Id, Topics = [new() { Name = Topic, PartitionIndexes = [0] }] }, 5);
        return response.ErrorCode != ErrorCode.None ? (response.ErrorCode, -1) : (response.Topics[0].Partitions[0].ErrorCode, response.Topics[0].Partitions[0].CommittedOffset);
    }

    private async Task<(ErrorCode, InitProducerIdResponse)> InitAsync()
    {
        InitProducerIdResponse response = await AskAsync<InitProducerIdRequest, InitProducerIdResponse>(new() { TransactionalId = Id, TransactionTimeoutMs = 60_000 }, 4);
        return (response.ErrorCode, response);
    }

    private async Task<TResponse> AskAsync<TRequest, TResponse>(TRequest request, short version)
        where TRequest : IWireMessage<TRequest>, IRequest
        where TResponse : IWireMessage<TResponse>
    {
        using SocketClient client = await _cluster.ConnectAsync(Leader.Parts.NodeId);
        return await client.AskAsync<TRequest, TResponse>(request, version);
    }
}
