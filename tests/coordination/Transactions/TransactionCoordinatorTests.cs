using Compat.Coordination.Runtime;
using Compat.Coordination.Transactions;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Transactions;

/// <summary>What Apache Kafka's coordinator answers, in both versions of the protocol.</summary>
public sealed class TransactionCoordinatorTests : IDisposable
{
    private const short OldProtocol = 4;
    private const short NewProtocol = 5;

    private readonly TransactionFixture _fixture = new();

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData(true, OldProtocol, 0)]
    [InlineData(false, OldProtocol, 0)]
    [InlineData(true, NewProtocol, 1)]
    [InlineData(false, NewProtocol, 1)]
    public async Task Partitions_hear_how_the_transaction_ended(bool commits, short version, short epoch)
    {
        InitProducerIdResponse producer = await _fixture.Init();
        Assert.Equal((ErrorCode.None, 0), (producer.ErrorCode, producer.ProducerEpoch));
        Assert.Equal(ErrorCode.None, (await _fixture.Add(producer, 0)).Error);
        Assert.Equal(ErrorCode.None, (await _fixture.Add(producer, 0, 2)).Error);
        Assert.Equal("Ongoing", (await _fixture.Describe()).TransactionState);

        EndTxnResponse ended = await _fixture.End(producer, commits, version);
        Assert.Equal((ErrorCode.None, version == NewProtocol ? producer.ProducerId : -1, version == NewProtocol ? 1 : -1), (ended.ErrorCode, ended.ProducerId, ended.ProducerEpoch));
        await _fixture.UntilStateAsync(commits ? "CompleteCommit" : "CompleteAbort");
        (var end, TopicPartition[] partitions) = Assert.Single(_fixture.Markers.Written);
        Assert.Equal((producer.ProducerId, epoch, 0, commits), (end.ProducerId, end.ProducerEpoch, end.CoordinatorEpoch, end.IsCommitted));
        Assert.Equal([new("orders", 0), new("orders", 2)], partitions);
    }

    [Fact]
    public async Task The_old_protocol_accepts_a_repeated_commit_and_no_commit_of_nothing()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        Assert.Equal(ErrorCode.InvalidTxnState, (await _fixture.End(producer, true, OldProtocol)).ErrorCode);
        Assert.Equal(ErrorCode.InvalidProducerIdMapping, (await _fixture.End(producer.ProducerId + 1, 0, true, OldProtocol)).ErrorCode);
        Assert.Equal(ErrorCode.ProducerFenced, (await _fixture.End(producer.ProducerId, 1, true, OldProtocol)).ErrorCode);
        Assert.Equal(ErrorCode.InvalidProducerEpoch, (await _fixture.End(producer.ProducerId, 1, true, 1)).ErrorCode);

        await _fixture.Add(producer, 0);
        Assert.Equal(ErrorCode.None, (await _fixture.End(producer, true, OldProtocol)).ErrorCode);
        Assert.Equal(ErrorCode.None, (await _fixture.End(producer, true, OldProtocol)).ErrorCode);
        Assert.Single(_fixture.Markers.Written);

        await _fixture.Add(producer, 0);
        Assert.Equal(ErrorCode.None, (await _fixture.End(producer, false, OldProtocol)).ErrorCode);
        Assert.Equal(ErrorCode.InvalidTxnState, (await _fixture.End(producer, true, OldProtocol)).ErrorCode);
    }

    [Fact]
    public async Task The_old_protocol_accepts_an_abort_whose_transaction_never_reached_the_coordinator()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        Assert.Equal(ErrorCode.None, (await _fixture.End(producer, false, OldProtocol)).ErrorCode);
        Assert.Empty(_fixture.Markers.Written);

        await _fixture.Add(producer, 0);
        await _fixture.End(producer, true, OldProtocol);
        Assert.Equal(ErrorCode.None, (await _fixture.End(producer, false, OldProtocol)).ErrorCode);
        Assert.Equal("CompleteCommit", (await _fixture.Describe()).TransactionState);
        Assert.True(Assert.Single(_fixture.Markers.Written).End.IsCommitted);
        Assert.Equal(ErrorCode.ProducerFenced, (await _fixture.End(producer.ProducerId, 1, false, OldProtocol)).ErrorCode);
    }

    [Fact]
    public async Task An_ending_transaction_is_described_with_the_partitions_that_lack_their_marker()
    {
        var reached = new TaskCompletionSource();
        (_fixture.Markers.Reached, _fixture.Markers.IsReachedAtOnce) = (reached.Task, partition => partition.Partition != 1);
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0, 1, 2);
        await _fixture.End(producer, true, OldProtocol);
        await Eventually.True(() => _fixture.Markers.Written.Count == 1);

        Assert.Equal([1], Assert.Single((await _fixture.Describe()).Topics).Partitions);

        reached.SetResult();
        await _fixture.UntilStateAsync("CompleteCommit");
        await _fixture.Add(producer, 2);
        Assert.Equal([2], Assert.Single((await _fixture.Describe()).Topics).Partitions);
    }

    [Fact]
    public async Task The_new_protocol_tells_a_repetition_by_the_epoch()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        Assert.Equal(ErrorCode.InvalidTxnState, (await _fixture.End(producer, true, NewProtocol)).ErrorCode);
        await _fixture.Add(producer, 0);
        Assert.Equal(1, (await _fixture.End(producer, true, NewProtocol)).ProducerEpoch);
        await _fixture.UntilStateAsync("CompleteCommit");

        Assert.Equal((ErrorCode.None, 1), Of(await _fixture.End(producer, true, NewProtocol)));
        Assert.Equal((ErrorCode.InvalidTxnState, -1), Of(await _fixture.End(producer, false, NewProtocol)));
        Assert.Equal((ErrorCode.InvalidTxnState, -1), Of(await _fixture.End(producer.ProducerId, 1, true, NewProtocol)));

        // It does not know whether its first write arrived.
        Assert.Equal((ErrorCode.None, 2), Of(await _fixture.End(producer.ProducerId, 1, false, NewProtocol)));
        await _fixture.UntilStateAsync("CompleteAbort");
        Assert.Equal((ErrorCode.None, 2), Of(await _fixture.End(producer.ProducerId, 1, false, NewProtocol)));
        Assert.Equal((ErrorCode.ProducerFenced, -1), Of(await _fixture.End(producer, false, NewProtocol)));
    }

    [Fact]
    public async Task Who_takes_a_transactional_id_over_fences_the_producer_and_ends_its_transaction()
    {
        InitProducerIdResponse first = await _fixture.Init();
        await _fixture.Add(first, 0);
        InitProducerIdResponse second = await _fixture.Init();

        // One epoch fences, the next one is given out.
        Assert.Equal((ErrorCode.None, first.ProducerId, 2), (second.ErrorCode, second.ProducerId, second.ProducerEpoch));
        Assert.False(Assert.Single(_fixture.Markers.Written).End.IsCommitted);
        Assert.Equal(
            $"Aborted the transaction of {TransactionFixture.Id} (producer id {first.ProducerId}, partitions: 1), because another producer began with the same transactional id.",
            Assert.Single(_fixture.Logger.Messages).Message);
        Assert.Equal(ErrorCode.ProducerFenced, (await _fixture.Add(first, 0)).Error);
        Assert.Equal(ErrorCode.ProducerFenced, (await _fixture.End(first, true, OldProtocol)).ErrorCode);
        Assert.Equal(ErrorCode.ProducerFenced, (await _fixture.Init(first.ProducerId, first.ProducerEpoch)).ErrorCode);
        Assert.Equal(ErrorCode.InvalidProducerEpoch, (await _fixture.Init(first.ProducerId, first.ProducerEpoch, version: 3)).ErrorCode);
    }

    [Fact]
    public async Task A_producer_that_asks_again_for_its_next_epoch_gets_the_same()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        Assert.Equal(1, (await _fixture.Init(producer.ProducerId, 0)).ProducerEpoch);
        Assert.Equal(1, (await _fixture.Init(producer.ProducerId, 0)).ProducerEpoch);
        Assert.Equal(2, (await _fixture.Init(producer.ProducerId, 1)).ProducerEpoch);
        Assert.Equal(ErrorCode.ProducerFenced, (await _fixture.Init(producer.ProducerId, 0)).ErrorCode);
        Assert.Equal(ErrorCode.ProducerFenced, (await _fixture.Init(producer.ProducerId + 1, 2)).ErrorCode);
    }

    [Fact]
    public async Task A_question_for_the_next_epoch_that_comes_late_leaves_the_transaction_of_a_successor_open()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        InitProducerIdResponse successor = await _fixture.Init();
        await _fixture.Add(successor, 0);

        Assert.Equal(ErrorCode.ProducerFenced, (await _fixture.Init(producer.ProducerId, producer.ProducerEpoch)).ErrorCode);
        Assert.Equal(ErrorCode.None, (await _fixture.End(successor, true, OldProtocol)).ErrorCode);
    }

    [Fact]
    public async Task A_repeated_question_for_the_next_epoch_leaves_the_transaction_open_that_has_begun_since()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        InitProducerIdResponse next = await _fixture.Init(producer.ProducerId, producer.ProducerEpoch);
        await _fixture.Add(next, 0);

        Assert.Equal(ErrorCode.ProducerFenced, (await _fixture.Init(producer.ProducerId, producer.ProducerEpoch)).ErrorCode);
        Assert.Equal(ErrorCode.None, (await _fixture.End(next, true, OldProtocol)).ErrorCode);
    }

    [Fact]
    public async Task A_transaction_that_is_open_for_too_long_is_aborted()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 1);
        _fixture.Time.Advance(TimeSpan.FromMilliseconds(TransactionFixture.TimeoutMs - 1));
        await _fixture.Add(producer, 2);
        Assert.Equal("Ongoing", (await _fixture.Describe()).TransactionState);
        _fixture.Time.Advance(TimeSpan.FromMilliseconds(1));

        await _fixture.UntilStateAsync("CompleteAbort");
        Assert.Equal(
            $"Aborted the transaction of {TransactionFixture.Id} (producer id {producer.ProducerId}, partitions: 2), because it was open for longer than its timeout of 60000 ms.",
            Assert.Single(_fixture.Logger.Messages).Message);
        Assert.Equal(1, (await _fixture.Describe()).ProducerEpoch);
        Assert.Equal(ErrorCode.ProducerFenced, (await _fixture.End(producer, true, OldProtocol)).ErrorCode);

        // The new protocol lets the producer go on with the epoch that the abort has left it.
        Assert.Equal((ErrorCode.None, 1), Of(await _fixture.End(producer, false, NewProtocol)));
    }

    [Fact]
    public async Task The_next_transaction_begins_when_the_last_one_has_reached_its_partitions()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);
        var reached = new TaskCompletionSource();
        _fixture.Markers.Reached = reached.Task;
        Assert.Equal(ErrorCode.None, (await _fixture.End(producer, true, OldProtocol)).ErrorCode);

        Task<AddPartitionsResult> next = _fixture.Add(producer, 1);
        Assert.Equal(ErrorCode.ConcurrentTransactions, (await _fixture.Verify(producer, 0)).Error);
        Assert.False(next.IsCompleted);
        reached.SetResult();
        Assert.Equal(ErrorCode.None, (await next).Error);
        Assert.Equal("Ongoing", (await _fixture.Describe()).TransactionState);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(short.MaxValue - 1)]
    public async Task A_producer_that_was_told_its_next_epoch_is_not_fenced_while_the_last_transaction_ends(short epoch)
    {
        InitProducerIdResponse producer = await _fixture.InitAt(epoch);
        await _fixture.Add(producer, 0);
        var reached = new TaskCompletionSource();
        _fixture.Markers.Reached = reached.Task;
        EndTxnResponse ended = await _fixture.End(producer, true, NewProtocol);
        Assert.Equal(ErrorCode.None, ended.ErrorCode);

        // Its first write was not taken for so long that it gives the next transaction up.
        Task<EndTxnResponse> abort = _fixture.End(ended.ProducerId, ended.ProducerEpoch, false, NewProtocol);
        Task<InitProducerIdResponse> next = _fixture.Init(ended.ProducerId, ended.ProducerEpoch);
        _fixture.Time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(ErrorCode.ConcurrentTransactions, (await abort).ErrorCode);
        Assert.Equal(ErrorCode.ConcurrentTransactions, (await next).ErrorCode);
        reached.SetResult();
        await _fixture.UntilStateAsync("CompleteCommit");
        Assert.Equal((ErrorCode.None, ended.ProducerEpoch + 1), Of(await _fixture.End(ended.ProducerId, ended.ProducerEpoch, false, NewProtocol)));
    }

    [Fact]
    public async Task A_coordinator_that_may_have_been_replaced_judges_nobody()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);
        await _fixture.End(producer, true, OldProtocol);
        await _fixture.UntilStateAsync("CompleteCommit");
        _fixture.Log.IsSure = false;

        // To its successor these may be a later epoch, an open transaction, and one that was ended.
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, (await _fixture.Init(producer.ProducerId, 7)).ErrorCode);
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, (await _fixture.Add(new() { ProducerId = producer.ProducerId, ProducerEpoch = 7 }, 0)).Error);
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, (await _fixture.End(producer, true, OldProtocol)).ErrorCode);
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, (await _fixture.Verify(producer, 0)).Error);
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, (await _fixture.Describe()).ErrorCode);
        _fixture.Log.IsSure = true;
        Assert.Equal(ErrorCode.None, (await _fixture.End(producer, true, OldProtocol)).ErrorCode);
    }

    /// <summary>A coordinator that was replaced counts as sure for another moment. Its records are committed no more, and neither are its answers.</summary>
    [Fact]
    public async Task An_answer_from_the_state_alone_waits_until_that_is_committed_once_more()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);
        await _fixture.End(producer, true, OldProtocol);
        await _fixture.UntilStateAsync("CompleteCommit");
        InitProducerIdResponse later = new() { ProducerId = producer.ProducerId, ProducerEpoch = 7 };
        long end = _fixture.Log.EndOffset;
        _fixture.Log.CommitsAtOnce = false;

        Task<ErrorCode>[] answers =
        [
            ErrorOf(_fixture.Init(later.ProducerId, later.ProducerEpoch), answer => answer.ErrorCode),
            ErrorOf(_fixture.Add(later, 0), answer => answer.Error),
            ErrorOf(_fixture.End(later, true, OldProtocol), answer => answer.ErrorCode),
            ErrorOf(_fixture.End(producer, true, OldProtocol), answer => answer.ErrorCode),
            ErrorOf(_fixture.Verify(later, 0).AsTask(), answer => answer.Error),
        ];
        await TransactionFixture.UntilAsync(() => _fixture.Log.EndOffset == end + answers.Length);

        Assert.DoesNotContain(answers, answer => answer.IsCompleted);
        _fixture.Log.Commit();
        Assert.Equal(
            [ErrorCode.ProducerFenced, ErrorCode.ProducerFenced, ErrorCode.ProducerFenced, ErrorCode.None, ErrorCode.ProducerFenced], await Task.WhenAll(answers));

        static async Task<ErrorCode> ErrorOf<T>(Task<T> answer, Func<T, ErrorCode> error) => error(await answer);
    }

    [Fact]
    public async Task Who_would_have_to_wait_for_long_is_told_to_come_again()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);
        _fixture.Markers.Reached = new TaskCompletionSource().Task;
        await _fixture.End(producer, true, OldProtocol);
        Task<AddPartitionsResult> add = _fixture.Add(producer, 1);
        Task<EndTxnResponse> end = _fixture.End(producer, true, OldProtocol);
        Task<InitProducerIdResponse> init = _fixture.Init();
        while (!add.IsCompleted || !end.IsCompleted || !init.IsCompleted)
        {
            _fixture.Time.Advance(TimeSpan.FromMilliseconds(100));
            await Task.Yield();
        }

        Assert.Equal(
            [ErrorCode.ConcurrentTransactions, ErrorCode.ConcurrentTransactions, ErrorCode.ConcurrentTransactions],
            [(await add).Error, (await end).ErrorCode, (await init).ErrorCode]);
    }

    [Fact]
    public async Task A_request_that_others_wait_behind_waits_for_less()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);
        _fixture.Markers.Reached = new TaskCompletionSource().Task;
        await _fixture.End(producer, true, OldProtocol);
        Task<AddPartitionsResult> add = _fixture.Coordinator.AddPartitionsAsync(
            new(TransactionFixture.Id, producer.ProducerId, producer.ProducerEpoch, [new("orders", 1)]) { MaxWaitMs = 10 });
        Assert.False(add.IsCompleted);
        _fixture.Time.Advance(TimeSpan.FromMilliseconds(10));
        Assert.Equal(ErrorCode.ConcurrentTransactions, (await add).Error);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 0)]
    [InlineData(2, 2)]
    public async Task Partitions_are_told_which_protocol_an_abort_of_the_coordinator_belongs_to(short level, short expected)
    {
        _fixture.Metadata.SetTransactionVersion(level);
        await _fixture.Add(await _fixture.Init(), 0);
        _fixture.Time.Advance(TimeSpan.FromMilliseconds(TransactionFixture.TimeoutMs));
        await _fixture.UntilStateAsync("CompleteAbort");
        (TransactionEnd end, _) = Assert.Single(_fixture.Markers.Written);
        Assert.Equal((1, expected), (end.ProducerEpoch, end.TransactionVersion));
    }

    [Fact]
    public async Task A_new_coordinator_finishes_what_the_last_one_has_decided()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);
        _fixture.Markers.Reached = new TaskCompletionSource().Task;
        await _fixture.End(producer, true, NewProtocol);
        await TransactionFixture.UntilAsync(() => _fixture.Markers.Written.Count == 1);
        _fixture.Markers.Reached = Task.CompletedTask;
        await _fixture.RestartAsync();

        await _fixture.UntilStateAsync("CompleteCommit");
        Assert.Equal([0, 1], _fixture.Markers.Written.Select(marker => marker.End.CoordinatorEpoch));
        Assert.All(_fixture.Markers.Written, marker => Assert.True(marker.End.IsCommitted));
        Assert.Equal((ErrorCode.None, 1), Of(await _fixture.End(producer, true, NewProtocol)));
    }

    /// <summary>An image from before the election may lack a topic of the transaction, which would pass for deleted.</summary>
    [Fact]
    public async Task An_end_is_not_complete_while_the_metadata_is_not_followed()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);
        _fixture.Coordinator.Runtime.StopServing(0);
        _fixture.Log.Leadership = _fixture.Log.Leadership with { Epoch = 1 };
        _fixture.Coordinator.Runtime.StartServing(0, _fixture.Log);
        await TransactionFixture.UntilAsync(() => _fixture.Coordinator.IsLoaded);
        _fixture.Metadata.End();
        Assert.Equal(ErrorCode.None, (await _fixture.End(producer, true, OldProtocol)).ErrorCode);
        for (int second = 0; second < 20; second++)
        {
            _fixture.Time.Advance(TimeSpan.FromSeconds(1));
            Assert.Equal("PrepareCommit", (await _fixture.Describe()).TransactionState);
        }

        Assert.Empty(_fixture.Markers.Written);
        await _fixture.RestartAsync();
        await _fixture.UntilStateAsync("CompleteCommit");

        // The coordinator before may have its say as well while it ends. Partitions take that for a repetition, or refuse it.
        Assert.Contains(_fixture.Markers.Written, written => written.End.CoordinatorEpoch == 2);
    }

    [Fact]
    public async Task A_new_coordinator_aborts_a_transaction_whose_time_is_over()
    {
        await _fixture.Add(await _fixture.Init(), 0);
        _fixture.Coordinator.Runtime.StopServing(0);
        _fixture.Time.Advance(TimeSpan.FromMilliseconds(TransactionFixture.TimeoutMs));
        await _fixture.RestartAsync();
        _fixture.Time.Advance(TimeSpan.FromMilliseconds(1));
        await _fixture.UntilStateAsync("CompleteAbort");
    }

    [Fact]
    public async Task After_its_last_epoch_a_producer_gets_another_id()
    {
        InitProducerIdResponse producer = await _fixture.InitAt(TransactionState.LastEpoch);
        await _fixture.Add(producer, 0);
        EndTxnResponse ended = await _fixture.End(producer.ProducerId, TransactionState.LastEpoch, true, NewProtocol);
        Assert.Equal(ErrorCode.None, ended.ErrorCode);
        Assert.NotEqual(producer.ProducerId, ended.ProducerId);
        Assert.Equal(0, ended.ProducerEpoch);

        // The markers are still of the old one.
        await _fixture.UntilStateAsync("CompleteCommit");
        Assert.Equal((producer.ProducerId, short.MaxValue), (_fixture.Markers.Written[^1].End.ProducerId, _fixture.Markers.Written[^1].End.ProducerEpoch));
        Assert.Equal((ended.ProducerId, 0), Ids(await _fixture.End(producer.ProducerId, TransactionState.LastEpoch, true, NewProtocol)));
        Assert.Equal(ended.ProducerId, (await _fixture.Init(producer.ProducerId, TransactionState.LastEpoch)).ProducerId);
    }

    [Fact]
    public async Task Without_producer_ids_only_new_producers_have_to_wait()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.RestartAsync();
        _fixture.HasProducerIds = false;
        Assert.Equal((producer.ProducerId, 1), Ids(await _fixture.Init()));
        InitProducerIdResponse other = await _fixture.Coordinator.InitProducerIdAsync(
            new() { TransactionalId = "new", TransactionTimeoutMs = 1 }, 5, CancellationToken.None);
        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, other.ErrorCode);
    }

    [Fact]
    public async Task Partitions_are_verified_without_adding_them()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);
        AddPartitionsResult answer = await _fixture.Verify(producer, 0, 1);
        Assert.Equal([ErrorCode.None, ErrorCode.TransactionAbortable], [answer.Of(new("orders", 0)), answer.Of(new("orders", 1))]);
        producer.ProducerEpoch++;
        Assert.Equal(ErrorCode.ProducerFenced, (await _fixture.Verify(producer, 0)).Error);
        producer.ProducerId++;
        Assert.Equal(ErrorCode.InvalidProducerIdMapping, (await _fixture.Verify(producer, 0)).Error);
    }

    [Fact]
    public async Task A_partition_that_this_broker_has_not_heard_of_is_not_added_yet()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, (await _fixture.Add(producer, 0, 3)).Error);
        Assert.Equal("Empty", (await _fixture.Describe()).TransactionState);
    }

    [Fact]
    public async Task A_request_that_fails_holds_up_nobody_behind_it()
    {
        var first = new TaskCompletionSource<IReadOnlyList<int>>();
        var batches = new List<IReadOnlyList<int>>();
        var batcher = new RequestBatcher<int, int>(_ => 1, (_, items) =>
        {
            batches.Add(items);
            return batches.Count == 1 ? first.Task : Task.FromResult<IReadOnlyList<int>>([.. items.Select(item => item * 10)]);
        });
        Task<int> failed = batcher.SendAsync(1, 1);
        Task<int>[] behind = [batcher.SendAsync(1, 2), batcher.SendAsync(1, 3)];
        first.SetException(new InvalidOperationException("a bug"));

        await Assert.ThrowsAsync<InvalidOperationException>(() => failed);
        int[] answers = await Task.WhenAll(behind);
        Assert.Equal([20, 30], answers);
        Assert.Equal(2, batches.Count);
    }

    [Fact]
    public async Task A_request_names_no_more_partitions_than_brokers_take()
    {
        var first = new TaskCompletionSource<IReadOnlyList<int>>();
        var batches = new List<int[]>();
        var batcher = new RequestBatcher<int, int>(partitions => partitions, (_, items) =>
        {
            batches.Add([.. items]);
            return batches.Count == 1 ? first.Task : Task.FromResult(items);
        });
        const int Most = RequestBatcher<int, int>.MaxPartitions;
        Task<int>[] answers = [.. new[] { 1, Most - 1, 1, 1, Most + 1, Most }.Select(partitions => batcher.SendAsync(1, partitions))];
        first.SetResult([1]);
        await Task.WhenAll(answers);
        Assert.Equal([[1], [Most - 1, 1], [1], [Most + 1], [Most]], batches);
    }

    [Fact]
    public async Task A_repeated_key_goes_in_the_next_request_in_order()
    {
        var first = new TaskCompletionSource<IReadOnlyList<string>>();
        var batches = new List<string>();
        var batcher = new RequestBatcher<string, string>(
            _ => 1,
            (_, items) =>
            {
                batches.Add(string.Join(' ', items));
                return batches.Count == 1 ? first.Task : Task.FromResult(items);
            },
            item => item[0]);
        string[] items = ["a1", "a2", "b1", "a3", "c1", "b2", "a4"];
        Task<string>[] answers = [.. items.Select(item => batcher.SendAsync(1, item))];
        first.SetResult(["a1"]);
        Assert.Equal(items, await Task.WhenAll(answers));
        Assert.Equal(["a1", "a2 b1 c1", "a3 b2", "a4"], batches);
    }

    [Fact]
    public async Task A_transactional_id_that_nobody_uses_is_forgotten()
    {
        await _fixture.Init();
        _fixture.Time.Advance(TimeSpan.FromDays(7) + TimeSpan.FromHours(1));
        await TransactionFixture.UntilAsync(() => _fixture.Log.Batches.Count == 2);
        Assert.Equal(ErrorCode.TransactionalIdNotFound, (await _fixture.Describe()).ErrorCode);
    }

    [Theory]
    [InlineData("t", 1)]
    [InlineData("t|x", 1)]
    [InlineData("[a-z]+", 1)]
    [InlineData("", 1)]
    [InlineData("T", 0)]
    [InlineData("x|y", 0)]
    public async Task Transactional_ids_are_listed_by_a_pattern_of_the_whole_id(string pattern, int found)
    {
        await _fixture.Init();
        ListTransactionsResponse listed = await _fixture.Coordinator.ListAsync(new() { TransactionalIdPattern = pattern, DurationFilter = 0 });
        Assert.Equal((ErrorCode.None, found), (listed.ErrorCode, listed.TransactionStates.Count));
    }

    [Theory]
    [InlineData("(")]
    [InlineData("a)|(b")]
    [InlineData(@"(a)\1")]
    public async Task A_pattern_that_is_none_is_refused(string pattern) => Assert.Equal(
        ErrorCode.InvalidRegularExpression, (await _fixture.Coordinator.ListAsync(new() { TransactionalIdPattern = pattern })).ErrorCode);

    [Fact]
    public async Task Transactional_ids_are_listed_by_state_and_producer()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        ListTransactionsResponse listed = await _fixture.Coordinator.ListAsync(new() { StateFilters = ["Empty", "empty", "0", "Dead"], ProducerIdFilters = [producer.ProducerId] });
        Assert.Equal(["empty", "0"], listed.UnknownStateFilters);
        Assert.Equal("Empty", Assert.Single(listed.TransactionStates).TransactionState);
        Assert.Empty((await _fixture.Coordinator.ListAsync(new() { StateFilters = ["Ongoing"] })).TransactionStates);
        Assert.Empty((await _fixture.Coordinator.ListAsync(new() { ProducerIdFilters = [5] })).TransactionStates);
    }

    [Fact]
    public async Task A_request_that_has_waited_is_decided_only_once()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);
        var reached = new TaskCompletionSource();
        _fixture.Markers.Reached = reached.Task;
        await _fixture.End(producer, true, OldProtocol);
        Task<AddPartitionsResult> waiting = _fixture.Add(producer, 1);
        reached.SetResult();
        await waiting;
        await _fixture.End(producer, true, OldProtocol);

        await _fixture.Add(producer, 2);

        Assert.Equal([2], Assert.Single((await _fixture.Describe()).Topics).Partitions);
    }

    private static (ErrorCode Error, int Epoch) Of(EndTxnResponse response) => (response.ErrorCode, response.ProducerEpoch);

    private static (long Id, int Epoch) Ids(EndTxnResponse response) => (response.ProducerId, response.ProducerEpoch);

    private static (long Id, int Epoch) Ids(InitProducerIdResponse response) => (response.ProducerId, response.ProducerEpoch);
}
