using Compat.Coordination.Transactions;
using Compat.Log.Configuration;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Transactions;

/// <summary>Transactions of one flushed partition, whose marker may be durable before the coordinator's decision.</summary>
public sealed class OnePhaseCommitTests : IDisposable
{
    private const short OldProtocol = 4;

    private readonly TransactionFixture _fixture = new(new LogConfig { FlushMessages = 1 });

    public OnePhaseCommitTests() => _fixture.Metadata.SetTransactionVersion(2);

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task A_lost_decision_is_recovered_from_the_commit_marker()
    {
        _fixture.WriteMarker(await WriteAsync(0), commits: true);
        await _fixture.RestartAsync();

        Assert.EndsWith("Commit", (await _fixture.Describe()).TransactionState, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, new[] { 0 })]
    [InlineData(true, new[] { 0, 1 })]
    public async Task An_abort_marker_or_the_marker_of_one_of_two_partitions_proves_no_commit(bool commits, int[] partitions)
    {
        _fixture.WriteMarker(await WriteAsync(partitions), commits);
        await _fixture.RestartAsync();

        Assert.Equal("Ongoing", (await _fixture.Describe()).TransactionState);
    }

    [Fact]
    public async Task A_commit_marker_before_open_records_proves_no_commit()
    {
        InitProducerIdResponse producer = await WriteAsync(0);
        _fixture.WriteMarker(producer, commits: true);
        Append(producer, sequence: 1);
        await _fixture.RestartAsync();

        Assert.Equal("Ongoing", (await _fixture.Describe()).TransactionState);
    }

    [Fact]
    public async Task A_commit_completes_without_a_further_request()
    {
        await _fixture.End(await WriteAsync(0), commits: true, OldProtocol);
        await Eventually.True(() => _fixture.Markers.Written.Count == 1);
        Assert.Equal("PrepareCommit", (await _fixture.Describe()).TransactionState);

        long end = _fixture.Log.EndOffset;
        await Eventually.True(() => _fixture.Log.EndOffset > end, _fixture.Time, TimeSpan.FromMilliseconds(100));

        Assert.Equal("CompleteCommit", (await _fixture.Describe()).TransactionState);
    }

    [Fact]
    public async Task A_waiting_transaction_begins_as_soon_as_the_marker_is_written()
    {
        InitProducerIdResponse producer = await WriteAsync(0);
        var written = new TaskCompletionSource();
        _fixture.Markers.Reached = written.Task;
        await _fixture.End(producer, commits: true, OldProtocol);
        Task<AddPartitionsResult> next = _fixture.Add(producer, 0);

        written.SetResult();

        Assert.Equal(ErrorCode.None, (await next.WaitAsync(Eventually.Patience)).Error);
    }

    private async Task<InitProducerIdResponse> WriteAsync(params int[] partitions)
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, partitions);
        Append(producer, sequence: 0);
        return producer;
    }

    private void Append(InitProducerIdResponse producer, int sequence) => _fixture.Replicas!.Append(_fixture.Replicas.Find(new("orders", 0))!, producer, sequence);
}
