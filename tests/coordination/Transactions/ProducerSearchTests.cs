using Compat.Log.Configuration;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Transactions;

/// <summary>A new coordinator compares its producers with the partitions, because its latest records may be lost.</summary>
public sealed class ProducerSearchTests : IDisposable
{
    private const short OldProtocol = 4;
    private const short LostEpoch = 5;

    private readonly TransactionFixture _fixture = new(LogConfig.Default);

    private TestReplicas Replicas => _fixture.Replicas!;

    private Partition Orders => Replicas.Find(new("orders", 0))!;

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData(0, ErrorCode.None)]
    [InlineData(1, ErrorCode.UnknownProducerId)]
    public async Task A_transaction_commits_only_if_the_coordinator_knows_all_its_partitions(int knownPartition, ErrorCode expected)
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, knownPartition);
        Replicas.Append(Orders, producer);
        await _fixture.RestartAsync();

        Assert.Equal(expected, (await _fixture.End(producer, commits: true, OldProtocol)).ErrorCode);
    }

    [Fact]
    public async Task A_producer_gets_a_new_id_when_a_returning_broker_has_a_later_epoch()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        Replicas.MoveAway(Orders.TopicId, 0);
        await _fixture.RestartAsync();
        Assert.Equal(producer.ProducerId, (await _fixture.Init()).ProducerId);

        Replicas.Other.Response = WithLostEpoch(producer);
        InitProducerIdResponse next = await _fixture.Init();

        Assert.Equal(ErrorCode.None, next.ErrorCode);
        Assert.NotEqual(producer.ProducerId, next.ProducerId);
        await Eventually.True(() => _fixture.Logger.Lines.Any(line => line.Contains("replaced its producer id", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_transaction_that_times_out_during_the_search_still_ends()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);
        Replicas.MoveAway(Orders.TopicId, 0);
        await _fixture.RestartAsync();
        var asked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var answered = new TaskCompletionSource();
        var written = new TaskCompletionSource();
        _fixture.Markers.Reached = written.Task;
        Replicas.Other.Response = WithLostEpoch(producer);
        Replicas.Other.OnRequest = () =>
        {
            asked.TrySetResult();
            return answered.Task;
        };
        Task<EndTxnResponse> commit = _fixture.End(producer, commits: true, OldProtocol);
        await asked.Task.WaitAsync(Eventually.Patience);
        await Eventually.True(() => _fixture.Markers.Written.Count == 1, _fixture.Time, TimeSpan.FromSeconds(10));
        Assert.Equal(ErrorCode.ConcurrentTransactions, (await commit).ErrorCode);

        // Without the test's synchronization context, the search continues on the completing thread.
        await Task.Run(answered.SetResult);
        Assert.Equal("PrepareAbort", (await _fixture.Describe()).TransactionState);
        written.SetResult();

        await _fixture.UntilStateAsync("CompleteAbort");
    }

    [Fact]
    public async Task No_commit_relies_on_a_search_with_outdated_metadata()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);
        _fixture.Coordinator.Runtime.StopServing(0);
        _fixture.Log.Leadership = _fixture.Log.Leadership with { Epoch = 1 };
        _fixture.Coordinator.Runtime.StartServing(0, _fixture.Log);
        await Eventually.True(() => _fixture.Coordinator.IsLoaded);
        _fixture.Metadata.End();

        Task<EndTxnResponse> commit = _fixture.End(producer, commits: true, OldProtocol);
        await Eventually.True(() => commit.IsCompleted, _fixture.Time, TimeSpan.FromMilliseconds(50));

        Assert.Equal(ErrorCode.ConcurrentTransactions, (await commit).ErrorCode);
    }

    private static DescribeProducersResponse WithLostEpoch(InitProducerIdResponse producer) => new()
    {
        Topics = [new() { Name = "orders", Partitions = [new() { ActiveProducers = [new() { ProducerId = producer.ProducerId, ProducerEpoch = LostEpoch }] }] }],
    };
}
