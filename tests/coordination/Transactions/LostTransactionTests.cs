using Compat.Coordination.Transactions;
using Compat.Log.Configuration;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Transactions;

/// <summary>A leader aborts the open transactions that no coordinator will end, and no others.</summary>
public sealed class LostTransactionTests : IDisposable
{
    private const short OldProtocol = 4;

    private readonly TransactionFixture _fixture = new(LogConfig.Default);
    private readonly ListLogger _logger = new();
    private readonly LostTransactions _lost;
    private ErrorCode _markerError;

    public LostTransactionTests() => _lost = new LostTransactions(_fixture.Coordinator, Replicas.Cluster, AppendAsync, () => true, _logger);

    private TestReplicas Replicas => _fixture.Replicas!;

    private Partition Orders => Replicas.Find(new("orders", 0))!;

    private bool BlocksConsumers => Orders.Log.LastStableOffset < Orders.Log.LogEndOffset;

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task A_transaction_that_its_coordinator_knows_stays_open()
    {
        Assert.True(await _lost.RepairAsync());
        InitProducerIdResponse producer = await WriteAsync(isKnown: true);

        Assert.True(await _lost.RepairAsync());

        Assert.True(BlocksConsumers);
        Assert.Equal(ErrorCode.None, await CommitAsync(producer));
    }

    [Fact]
    public async Task A_lost_transaction_is_aborted_and_cannot_commit_its_other_partitions()
    {
        InitProducerIdResponse producer = await WriteAsync(isKnown: false);

        Assert.True(await _lost.RepairAsync());

        Assert.False(BlocksConsumers);
        Assert.Equal(ErrorCode.UnknownProducerId, await CommitAsync(producer));
    }

    [Fact]
    public async Task A_marker_that_fails_is_retried_in_the_next_pass()
    {
        await WriteAsync(isKnown: false);
        _markerError = ErrorCode.NotEnoughReplicas;
        Assert.False(await _lost.RepairAsync());

        _markerError = ErrorCode.None;
        Assert.True(await _lost.RepairAsync());
        Assert.False(BlocksConsumers);
    }

    [Fact]
    public async Task A_committed_transaction_whose_marker_is_late_is_reported_once_and_not_aborted()
    {
        InitProducerIdResponse producer = await WriteAsync(isKnown: true);
        _fixture.Markers.Reached = new TaskCompletionSource().Task;
        await _fixture.End(producer, commits: true, version: 5);

        for (int pass = 0; pass < 10; pass++)
        {
            Assert.False(await _lost.RepairAsync());
        }

        Assert.True(BlocksConsumers);
        Assert.Contains("No coordinator has confirmed", Assert.Single(_logger.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_transaction_that_ends_during_the_survey_does_not_keep_the_next_one_from_committing()
    {
        InitProducerIdResponse producer = await WriteAsync(isKnown: false);
        long end = _fixture.Log.EndOffset;
        _fixture.Log.CommitsAtOnce = false;
        Task<bool> repair = _lost.RepairAsync();
        await Eventually.True(() => _fixture.Log.EndOffset > end);

        _fixture.WriteMarker(producer, commits: true);
        _fixture.Log.CommitsAtOnce = true;
        _fixture.Log.Commit();

        Assert.False(await repair);
        Assert.Equal(ErrorCode.None, await CommitAsync(producer));
    }

    [Fact]
    public async Task The_verdict_on_one_transaction_does_not_abort_the_next_one()
    {
        InitProducerIdResponse producer = await WriteAsync(isKnown: false);
        Replicas.MoveAway(_fixture.Log.Leadership.TopicId, 0);
        Replicas.Other.Response = new ListTransactionsResponse { Verdicts = [(sbyte)TransactionVerdict.Lost] };
        int requests = 0;
        Replicas.Other.OnRequest = () =>
        {
            requests++;
            if (requests == 2)
            {
                _fixture.WriteMarker(producer, commits: false);
                Replicas.Append(Orders, producer, sequence: 1);
            }

            return Task.CompletedTask;
        };

        Assert.False(await _lost.RepairAsync());
        Assert.Equal(2, Orders.Log.LastStableOffset);
    }

    [Theory]
    [InlineData(false, ErrorCode.ConcurrentTransactions)]
    [InlineData(true, ErrorCode.None)]
    public async Task Nothing_is_aborted_without_a_verdict(bool isReachable, ErrorCode nextWrite)
    {
        InitProducerIdResponse producer = await WriteAsync(isKnown: false);
        Replicas.Reelect(Orders, logEnd: 1);
        Replicas.MoveAway(_fixture.Log.Leadership.TopicId, 0);
        Replicas.Other.Response = isReachable ? new ListTransactionsResponse() : null;

        Assert.False(await _lost.RepairAsync());
        Assert.Equal(nextWrite, await _lost.CheckInheritedAsync(Orders, TransactionFixture.Id, producer.ProducerId));
        Assert.True(BlocksConsumers);
    }

    [Theory]
    [InlineData(true, ErrorCode.None)]
    [InlineData(false, ErrorCode.ConcurrentTransactions)]
    public async Task A_new_leader_aborts_a_lost_transaction_before_the_next_write(bool isKnown, ErrorCode expected)
    {
        InitProducerIdResponse producer = await WriteAsync(isKnown);
        Replicas.Reelect(Orders, logEnd: 1);

        Assert.Equal(expected, await _lost.CheckInheritedAsync(Orders, TransactionFixture.Id, producer.ProducerId));
        Assert.Equal(isKnown, BlocksConsumers);
    }

    [Fact]
    public async Task Records_of_an_earlier_epoch_do_not_join_the_next_transaction()
    {
        InitProducerIdResponse producer = await WriteAsync(isKnown: true);
        Assert.Equal(ErrorCode.None, await _lost.AbortEarlierAsync(Orders, producer.ProducerId, confirmedEpoch: 0));
        Assert.True(BlocksConsumers);

        Assert.Equal(ErrorCode.ConcurrentTransactions, await _lost.AbortEarlierAsync(Orders, producer.ProducerId, confirmedEpoch: 1));
        Assert.False(BlocksConsumers);
    }

    private async Task<InitProducerIdResponse> WriteAsync(bool isKnown)
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, isKnown ? 0 : 1);
        Replicas.Append(Orders, producer);
        return producer;
    }

    private async Task<ErrorCode> CommitAsync(InitProducerIdResponse producer) => (await _fixture.End(producer, commits: true, OldProtocol)).ErrorCode;

    private Task<ErrorCode> AppendAsync(TopicPartition partition, TransactionEnd end, CancellationToken cancellation)
    {
        Assert.False(end.IsCommitted);
        return Task.FromResult(_markerError == ErrorCode.None ? Replicas.Find(partition)!.EndTransaction(end).ErrorCode : _markerError);
    }
}
