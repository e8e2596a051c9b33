using Compat.Coordination.Transactions;
using Compat.Log.Configuration;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Transactions;

/// <summary>Transactions on a single broker, whose partitions may be durable before the coordinator's records.</summary>
public sealed class OverlappedFlushTests : IDisposable
{
    private const short OldProtocol = 4;

    private readonly TransactionFixture _fixture = new(new LogConfig { FlushMessages = 1 });

    public OverlappedFlushTests() => _fixture.Metadata.SetTransactionVersion(2);

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task Partitions_are_added_and_verified_before_the_flush_and_a_write_waits_for_it()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        _fixture.Log.CommitsAtOnce = false;

        Assert.Equal(ErrorCode.None, (await _fixture.Add(producer, 0).WaitAsync(Eventually.Patience)).Error);
        Assert.Equal(ErrorCode.None, (await _fixture.Add(producer, 1).WaitAsync(Eventually.Patience)).Error);
        Assert.Equal(ErrorCode.None, (await _fixture.Verify(producer, 1).AsTask().WaitAsync(Eventually.Patience)).Error);
        Task<ErrorCode> added = _fixture.Coordinator.WaitUntilAddedAsync(TransactionFixture.Id).AsTask();
        Assert.False(added.IsCompleted);

        _fixture.Log.Commit();
        Assert.Equal(ErrorCode.None, await added.WaitAsync(Eventually.Patience));
    }

    [Fact]
    public async Task With_a_second_broker_an_added_partition_waits_for_its_flush()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        _fixture.Metadata.Commit([new RegisterBrokerRecord { BrokerId = 2, BrokerEpoch = 2, IncarnationId = new Uuid(8, 8) }]);
        _fixture.Log.CommitsAtOnce = false;

        Task<AddPartitionsResult> add = _fixture.Add(producer, 0);

        Assert.False(add.IsCompleted);
        _fixture.Log.Commit();
        Assert.False((await add).IsEarly);
    }

    [Fact]
    public async Task After_an_abort_the_next_transaction_waits_for_the_flush_of_its_completion()
    {
        InitProducerIdResponse producer = await WriteAsync(0);
        var written = new TaskCompletionSource();
        _fixture.Markers.Reached = written.Task;
        await _fixture.End(producer, commits: false, OldProtocol);
        _fixture.Log.CommitsAtOnce = false;
        long end = _fixture.Log.EndOffset;
        Task<AddPartitionsResult> next = _fixture.Add(producer, 0);

        written.SetResult();
        await Eventually.True(() => _fixture.Log.EndOffset == end + 2);
        _fixture.Log.Commit();

        Assert.False((await next).IsEarly);
    }

    [Fact]
    public async Task Markers_are_written_while_the_decision_is_flushed_and_the_response_waits_for_it()
    {
        InitProducerIdResponse producer = await WriteAsync(0, 1);
        _fixture.Log.CommitsAtOnce = false;

        Task<EndTxnResponse> end = _fixture.End(producer, commits: true, OldProtocol);
        await Eventually.True(() => _fixture.Markers.Written.Count == 1);

        Assert.False(end.IsCompleted);
        _fixture.Log.Commit();
        Assert.Equal(ErrorCode.None, (await end).ErrorCode);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task A_lost_decision_is_recovered_from_any_commit_marker(int marked)
    {
        _fixture.WriteMarker(await WriteAsync(0, 1, 2), commits: true, marked);
        await _fixture.RestartAsync();

        await Eventually.True(() => _fixture.Markers.Written.Count == 1);
        Assert.True(_fixture.Markers.Written[0].End.IsCommitted);
        Assert.Equal(3, _fixture.Markers.Written[0].Partitions.Length);
    }

    [Fact]
    public async Task A_transaction_is_not_aborted_while_a_partition_may_hide_its_commit_marker()
    {
        _fixture.WriteMarker(await WriteAsync(0, 1), commits: true, partition: 1);
        _fixture.Unavailable = new TopicPartition("orders", 1);
        await _fixture.RestartAsync();

        _fixture.Time.Advance(TimeSpan.FromMilliseconds(2 * TransactionFixture.TimeoutMs));
        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, (await _fixture.Init()).ErrorCode);
        _fixture.Unavailable = null;

        await Eventually.True(() => _fixture.Markers.Written.Count == 1, _fixture.Time, TimeSpan.FromMilliseconds(100));
        Assert.True(_fixture.Markers.Written[0].End.IsCommitted);
    }

    [Fact]
    public async Task A_lost_completion_does_not_commit_records_of_the_next_transaction()
    {
        InitProducerIdResponse producer = await WriteAsync(0, 1);
        await _fixture.End(producer, commits: true, OldProtocol);
        await Eventually.True(() => _fixture.Markers.Written.Count == 1);
        _fixture.WriteMarker(producer, commits: true, partition: 0);
        _fixture.WriteMarker(producer, commits: true, partition: 1);
        _fixture.Log.CommitsAtOnce = false;
        Assert.True((await _fixture.Add(producer, 0).WaitAsync(Eventually.Patience)).IsEarly);
        Append(producer, sequence: 1);

        _fixture.Log.LoseUncommitted();
        _fixture.Log.CommitsAtOnce = true;
        await _fixture.RestartAsync();

        await _fixture.UntilStateAsync("CompleteCommit");
        Assert.Equal([new TopicPartition("orders", 1)], _fixture.Markers.Written[1].Partitions);
        await _fixture.Add(producer, 0);
        Assert.Equal(ErrorCode.UnknownProducerId, (await _fixture.End(producer, commits: true, OldProtocol)).ErrorCode);
    }

    [Fact]
    public void The_start_offset_of_release_0_10_is_read_as_the_only_log_end()
    {
        var stored = new TransactionLogValue { OnlyLogEndOffset = 7, TransactionPartitions = [new() { Topic = "orders", PartitionIds = [2] }] };

        Assert.Equal(7, TransactionRecord.StateOf(stored).LogEnds![new TopicPartition("orders", 2)]);
    }

    [Theory]
    [InlineData(TransactionStatus.Ongoing, false, false, false)]
    [InlineData(TransactionStatus.Ongoing, true, false, true)]
    [InlineData(TransactionStatus.PrepareCommit, false, false, true)]
    [InlineData(TransactionStatus.PrepareCommit, true, true, false)]
    internal async Task Stored_logs_show_whether_the_open_records_are_committed(TransactionStatus status, bool hasMarker, bool hasNext, bool isCommitting)
    {
        InitProducerIdResponse producer = await WriteAsync(0, 1);
        long end = status == TransactionStatus.Ongoing ? 0 : 1;
        var latest = new TransactionLogValue
        {
            ProducerId = producer.ProducerId,
            TransactionStatus = (sbyte)status,
            TransactionPartitions = [new() { Topic = "orders", PartitionIds = [0, 1] }],
            LogEndOffsets = [end, end],
        };
        if (hasMarker)
        {
            _fixture.WriteMarker(producer, commits: true);
        }

        if (hasNext)
        {
            Append(producer, sequence: 1);
        }

        Assert.Equal(isCommitting, TransactionTraces.IsCommitting(latest, partition => _fixture.Replicas!.Find(partition)!.Log.ReplayBatches(0)));
    }

    [Fact]
    public async Task An_abort_marker_proves_no_commit()
    {
        _fixture.WriteMarker(await WriteAsync(0), commits: false);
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
        Array.ForEach(partitions, partition => Append(producer, sequence: 0, partition));
        return producer;
    }

    private void Append(InitProducerIdResponse producer, int sequence, int partition = 0) =>
        _fixture.Replicas!.Append(_fixture.Replicas.Find(new("orders", partition))!, producer, sequence);
}
