using Compat.Coordination.Runtime;
using Compat.Wire;

namespace Compat.Coordination.Tests.Runtime;

/// <summary>Queries are answered while the log can commit nothing.</summary>
public sealed class QueryTests : IDisposable
{
    private static readonly Query<CounterShard, object?, CounterShard.Answer> Read = new(
        "read", (shard, _, _) => new CounterShard.Answer(shard.Value, ErrorCode.None), (_, error) => new CounterShard.Answer(-1, error));

    private readonly RuntimeFixture _fixture = RuntimeFixture.Elected();

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task Below_the_minimum_of_replicas_a_query_sees_only_committed_records()
    {
        await _fixture.Add(1);
        _fixture.Log.CommitsAtOnce = false;
        Task<CounterShard.Answer> uncommitted = _fixture.Add(10).AsTask();
        _fixture.Log.Refusal = ErrorCode.NotEnoughReplicas;

        await AssertReadsAsync(1);
        await AssertReadsAsync(1);
        Assert.Equal(2, _fixture.Shards.Count);

        _fixture.Log.Refusal = ErrorCode.None;
        _fixture.Log.Commit();
        await uncommitted;
        await AssertReadsAsync(11);
    }

    [Fact]
    public async Task A_new_leader_shows_what_its_predecessor_may_have_acknowledged()
    {
        _fixture.Log.CommitsAtOnce = false;
        _ = _fixture.Add(7).AsTask();
        _fixture.Log.Refusal = ErrorCode.NotEnoughReplicas;
        _fixture.Log.EpochStartOffset = _fixture.Log.EndOffset;
        _fixture.Runtime.StartServing(0, _fixture.Log);

        await AssertReadsAsync(7);
    }

    [Theory]
    [InlineData(ErrorCode.NotEnoughReplicas)]
    [InlineData(ErrorCode.KafkaStorageError)]
    public async Task A_query_is_answered_while_refused_writes_delay_the_reload(ErrorCode refusal)
    {
        await _fixture.Add(1);
        _fixture.Log.Refusal = refusal;
        await _fixture.Add(10);
        await _fixture.Until(ErrorCode.None);
        await _fixture.Add(10);
        await _fixture.Until(ErrorCode.CoordinatorLoadInProgress);

        await AssertReadsAsync(1);

        _fixture.Runtime.StopServing(0);
        await Eventually.True(async () => (await _fixture.Runtime.RunAsync(0, Read, null)).Error == ErrorCode.NotCoordinator);
    }

    [Fact]
    public async Task A_query_is_retried_if_compaction_may_have_passed_the_end_of_its_snapshot()
    {
        await _fixture.Add(1);
        _fixture.Log.CommitsAtOnce = false;
        _ = _fixture.Add(10).AsTask();
        _fixture.Log.Refusal = ErrorCode.NotEnoughReplicas;
        _fixture.Log.AfterBatchRead = _fixture.Log.Commit;

        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, (await _fixture.Runtime.RunAsync(0, Read, null)).Error);
        await AssertReadsAsync(11);
    }

    [Fact]
    public async Task With_enough_replicas_a_query_waits_for_the_commit()
    {
        _fixture.Log.CommitsAtOnce = false;
        _ = _fixture.Add(3).AsTask();
        Task<CounterShard.Answer> read = _fixture.Runtime.RunAsync(0, Read, null).AsTask();
        Assert.False(read.IsCompleted);

        _fixture.Log.Commit();
        Assert.Equal(3, (await read).Value);
    }

    private async Task AssertReadsAsync(int value) =>
        Assert.Equal(new CounterShard.Answer(value, ErrorCode.None), await _fixture.Runtime.RunAsync(0, Read, null));
}
