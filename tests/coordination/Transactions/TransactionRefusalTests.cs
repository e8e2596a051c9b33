using Compat.Client.Peers;
using Compat.Coordination.Transactions;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Transactions;

/// <summary>Requests that the coordinator cannot carry out, and must not acknowledge.</summary>
public sealed class TransactionRefusalTests : IDisposable
{
    private const short NewProtocol = 5;

    private readonly TransactionFixture _fixture = new();

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData("", 1, ErrorCode.InvalidRequest)]
    [InlineData("t", 0, ErrorCode.InvalidTransactionTimeout)]
    [InlineData("t", 900_001, ErrorCode.InvalidTransactionTimeout)]
    public async Task A_producer_needs_an_id_and_a_valid_timeout(string id, int timeoutMs, ErrorCode expected)
    {
        var request = new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = timeoutMs };
        Assert.Equal(expected, (await _fixture.Coordinator.InitProducerIdAsync(request, 5, CancellationToken.None)).ErrorCode);
    }

    [Fact]
    public async Task A_commit_needs_the_ids_of_its_producer()
    {
        Assert.Equal(ErrorCode.InvalidRequest, (await _fixture.Coordinator.EndAsync(new() { TransactionalId = "" }, NewProtocol)).ErrorCode);
        Assert.Equal(ErrorCode.InvalidProducerIdMapping, (await _fixture.End(1, 0, commits: true, NewProtocol)).ErrorCode);
        await _fixture.Add(await _fixture.Init(), 0);
        Assert.Equal(ErrorCode.InvalidProducerIdMapping, (await _fixture.End(1, 0, commits: true, NewProtocol)).ErrorCode);
    }

    [Fact]
    public async Task The_last_epoch_cannot_end_without_a_new_producer_id()
    {
        _fixture.HasProducerIds = false;
        InitProducerIdResponse producer = await ResumeAsync(TransactionStatus.Empty, TransactionState.LastEpoch);
        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, (await _fixture.Init()).ErrorCode);
        await _fixture.Add(producer, 0);

        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, (await _fixture.End(producer, commits: true, NewProtocol)).ErrorCode);
        Assert.Equal("Ongoing", (await _fixture.Describe()).TransactionState);
    }

    [Fact]
    public async Task Partitions_that_do_not_fit_into_the_log_are_not_added()
    {
        _fixture.Log.MaxBatchBytes = 1_000;
        _fixture.Metadata.Set("orders", new Uuid(1, 1), 500);
        InitProducerIdResponse producer = await _fixture.Init();

        Assert.Equal(ErrorCode.RecordListTooLarge, (await _fixture.Add(producer, [.. Enumerable.Range(0, 500)])).Error);
        Assert.Equal("Empty", (await _fixture.Describe()).TransactionState);
    }

    [Theory]
    [InlineData(true, ErrorCode.TransactionAbortable)]
    [InlineData(false, ErrorCode.None)]
    public async Task A_restore_forbids_only_the_commit_of_a_transaction_that_was_open(bool wasOpen, ErrorCode expected)
    {
        InitProducerIdResponse producer = await ResumeAsync(wasOpen ? TransactionStatus.Ongoing : TransactionStatus.CompleteCommit);
        await _fixture.Add(producer, 0);

        Assert.Equal(expected, (await _fixture.End(producer, commits: true, NewProtocol)).ErrorCode);
    }

    [Fact]
    public async Task A_resumed_producer_does_not_replace_an_open_transaction()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);

        await ResumeAsync(TransactionStatus.Empty);

        Assert.Equal(ErrorCode.None, (await _fixture.End(producer, commits: true, NewProtocol)).ErrorCode);
    }

    [Theory]
    [InlineData(true, ErrorCode.UnknownServerError)]
    [InlineData(false, ErrorCode.NetworkException)]
    public async Task A_partition_is_not_verified_without_a_result_from_its_coordinator(bool isReachable, ErrorCode expected) =>
        Assert.Equal(expected, await VerifyRemotelyAsync(isReachable ? new() : null));

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task A_survey_must_name_existing_coordinators(int count)
    {
        var request = new ListTransactionsRequest { OpenTransactions = [new()] };
        for (int partition = 0; partition < count; partition++)
        {
            request.Coordinators.Add(new() { Partition = partition });
        }

        Assert.Equal(ErrorCode.InvalidRequest, (await _fixture.Coordinator.ListAsync(request)).ErrorCode);
    }

    [Fact]
    public async Task A_loading_coordinator_returns_no_partial_list()
    {
        await _fixture.Init();
        _fixture.Log.Readable.Reset();
        Task restart = _fixture.RestartAsync();
        Task<ListTransactionsResponse> list = _fixture.Coordinator.ListAsync(new()).AsTask();
        await Eventually.True(() => list.IsCompleted, _fixture.Time, TimeSpan.FromSeconds(1));
        _fixture.Log.Readable.Set();
        await restart;

        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, (await list).ErrorCode);
    }

    [Fact]
    public void A_tombstone_of_an_unknown_kind_deletes_no_transactional_id()
    {
        Assert.Equal("t", TransactionRecord.Read(new byte[] { 0, 0, 0, 1, (byte)'t' }, null)?.TransactionalId);
        Assert.Null(TransactionRecord.Read(new byte[] { 0, 9, 0, 1, (byte)'t' }, null));
    }

    [Fact]
    public async Task A_replaced_producer_cannot_end_anything_for_its_successor()
    {
        InitProducerIdResponse replaced = await _fixture.Init();
        InitProducerIdResponse successor = await _fixture.Init();
        Assert.Equal(ErrorCode.ProducerFenced, (await _fixture.End(replaced, commits: false, NewProtocol)).ErrorCode);

        await _fixture.Add(successor, 0);
        Assert.Equal(ErrorCode.ProducerFenced, (await _fixture.End(replaced, commits: true, NewProtocol)).ErrorCode);
        Assert.Equal("Ongoing", (await _fixture.Describe()).TransactionState);
    }

    [Fact]
    public async Task A_transaction_that_is_being_aborted_cannot_commit_or_be_restored()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);
        _fixture.Markers.Reached = new TaskCompletionSource().Task;
        await _fixture.End(producer, commits: false, NewProtocol);

        Assert.Equal(ErrorCode.InvalidTxnState, (await _fixture.End(producer, commits: true, NewProtocol).WaitAsync(Eventually.Patience)).ErrorCode);
        Assert.False(await _fixture.Coordinator.ForbidCommitsAsync(0));
        Assert.False(await _fixture.Coordinator.ResumeProducerAsync(TransactionFixture.Id, new()));
    }

    [Fact]
    public async Task A_transaction_whose_records_a_restore_has_removed_cannot_commit()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);

        Assert.True(await _fixture.Coordinator.ForbidCommitsAsync(0));

        Assert.Equal(ErrorCode.TransactionAbortable, (await _fixture.End(producer, commits: true, NewProtocol)).ErrorCode);
    }

    [Theory]
    [InlineData(ErrorCode.None)]
    [InlineData(ErrorCode.TransactionAbortable)]
    [InlineData(ErrorCode.ProducerFenced)]
    public async Task The_result_of_a_remote_coordinator_reaches_the_partition(ErrorCode result)
    {
        var topic = new AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult { Name = "orders", ResultsByPartition = [new() { PartitionErrorCode = result }] };
        Assert.Equal(result, await VerifyRemotelyAsync(new() { ResultsByTransaction = [new() { TransactionalId = TransactionFixture.Id, TopicResults = [topic] }] }));
    }

    private async Task<ErrorCode> VerifyRemotelyAsync(AddPartitionsToTxnResponse? response)
    {
        _fixture.Metadata.Set(TopicName.TransactionState, _fixture.Log.Leadership.TopicId, 1, leader: 2);
        _fixture.Metadata.Commit([new RegisterBrokerRecord { BrokerId = 2, Fenced = false }]);
        await using var other = new ScriptedBroker { Response = response };
        await using BrokerChannels channels = other.OpenChannels();
        var participation = new TransactionParticipation(1, _fixture.Coordinator, channels, Eventually.Patience);
        var partition = new TopicPartition("orders", 0);
        return (await participation.VerifyAsync(new(TransactionFixture.Id, 7, 0, [partition]))).Of(partition);
    }

    private async Task<InitProducerIdResponse> ResumeAsync(TransactionStatus status, short epoch = 0)
    {
        var former = new TransactionLogValue { ProducerId = 7, ProducerEpoch = epoch, TransactionStatus = (sbyte)status, TransactionTimeoutMs = TransactionFixture.TimeoutMs };
        Assert.True(await _fixture.Coordinator.ResumeProducerAsync(TransactionFixture.Id, former));
        return new InitProducerIdResponse { ProducerId = former.ProducerId, ProducerEpoch = epoch };
    }
}
