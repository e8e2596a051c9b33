using System.Collections.Concurrent;
using Compat.Coordination.Shares;
using Compat.Coordination.Shares.Delivery;
using Compat.Coordination.Tests.Transactions;
using Compat.Log.Timing;
using Compat.Wire;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Coordination.Tests.Shares;

public sealed class SharePartitionTests : IDisposable
{
    private static readonly SharePartitionId Id = new("g", new Uuid(1, 1), 0);
    private static readonly Acquisition Everything = new("m", 500, 500, false);

    private readonly FakeTimeProvider _time = new();
    private readonly DeadlineQueue _deadlines;
    private readonly TestShareStates _states = new();
    private readonly List<SharePartition> _partitions = [];
    private readonly TestDeadLetters _graves = new();
    private readonly ListLogger _logger = new();
    private bool _isLeading = true;
    private DeliveryLimits _limits = new();
    private long _end = 10;
    private long _leaderStart;
    private int _changes;

    // What a member does that waits for news.
    private Action? _onChange;

    public SharePartitionTests()
    {
        _deadlines = new DeadlineQueue(_time);
        _ = _states.StartAsync(new ShareStateStart(Id, 0, -1));
    }

    public void Dispose()
    {
        _partitions.ForEach(partition => partition.Dispose());
        _deadlines.Dispose();
    }

    [Fact]
    public async Task The_next_leader_goes_on_where_the_last_one_was()
    {
        SharePartition first = await LoadAsync(leaderEpoch: 1);
        Assert.Equal([(0L, 9L)], Deliver(first));
        Assert.Equal(ErrorCode.None, await first.AcknowledgeAsync("m", [new(0, 3, [1]), new(5, 5, [1])]));

        SharePartition second = await LoadAsync(leaderEpoch: 2);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, await first.AcknowledgeAsync("m", [new(4, 4, [1])]));
        Assert.True(first.IsFenced);
        Assert.Empty(Deliver(first));
        Assert.Equal([(4L, 4L), (6L, 9L)], Deliver(second));
    }

    [Fact]
    public async Task A_read_that_replaces_the_refused_partition_of_a_former_leader_does_not_wake_itself()
    {
        _states.Refusal = ErrorCode.FencedLeaderEpoch;
        SharePartition former = New(leaderEpoch: 1, () => 0);
        Task loading = former.LoadAsync();
        await TransactionFixture.UntilAsync(() => former.IsFenced);

        former.Dispose();
        await loading;

        Assert.Equal(0, _changes);
    }

    [Fact]
    public async Task Where_a_group_begins_is_logged_before_anybody_has_read()
    {
        _end = 7;
        await LoadAsync(leaderEpoch: 1, findStart: () => _end);
        _end = 9;
        SharePartition second = await LoadAsync(leaderEpoch: 2, findStart: () => _end);
        Assert.Equal([(7L, 8L)], Deliver(second));
    }

    [Fact]
    public async Task Records_in_the_place_of_lost_ones_are_new()
    {
        SharePartition first = await LoadAsync(1);
        Deliver(first);
        Assert.Equal(ErrorCode.None, await first.AcknowledgeAsync("m", [new(0, 3, [1]), new(5, 8, [1])]));

        // The disk has kept six records, and one was written since.
        (_leaderStart, _end) = (6, 7);
        SharePartition second = await LoadAsync(2);
        Assert.Equal([(4L, 4L), (6L, 6L)], Deliver(second));
        _end = 10;
        Assert.Equal([(7L, 9L)], Deliver(second));

        // Nothing is left of the log.
        Assert.Equal(ErrorCode.None, await second.AcknowledgeAsync("m", [new(4, 4, [1]), new(6, 9, [1])]));
        (_leaderStart, _end) = (0, 2);
        Assert.Equal([(0L, 1L)], Deliver(await LoadAsync(3)));
    }

    [Fact]
    public async Task A_start_offset_beyond_the_end_is_no_proof_of_a_loss()
    {
        await _states.StartAsync(new ShareStateStart(Id, 1, 1_000));

        Assert.Empty(Deliver(await LoadAsync(1)));
        Assert.Equal(1_000, _states.StateOf(Id).StartOffset);
        Assert.Contains("kafka-share-groups --reset-offsets", Assert.Single(_logger.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_former_leader_repairs_nothing()
    {
        SharePartition first = await LoadAsync(1);
        Deliver(first);
        Assert.Equal(ErrorCode.None, await first.AcknowledgeAsync("m", [new(0, 9, [1])]));

        (_isLeading, _end) = (false, 0);
        Task loading = New(2, () => 0).LoadAsync();
        await TransactionFixture.UntilAsync(() => IsDoneLater(() => loading.IsCompleted));

        Assert.Equal(10, _states.StateOf(Id).StartOffset);
    }

    [Fact]
    public async Task Until_it_is_loaded_nobody_gets_anything()
    {
        _states.Refusal = ErrorCode.CoordinatorNotAvailable;
        SharePartition partition = New(1, () => 0);
        Task loading = partition.LoadAsync();
        Assert.Empty(Deliver(partition));
        Assert.False(partition.HasNews(10));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, await partition.AcknowledgeAsync("m", [new(0, 0, [1])]));
        _states.Refusal = ErrorCode.None;
        while (!loading.IsCompleted)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await Task.Yield();
        }

        Assert.Equal([(0L, 9L)], Deliver(partition));
    }

    [Fact]
    public async Task What_cannot_be_logged_is_not_done()
    {
        SharePartition partition = await LoadAsync(1);
        Deliver(partition);
        _states.Refusal = ErrorCode.CoordinatorNotAvailable;
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, await partition.AcknowledgeAsync("m", [new(0, 9, [1])]));
        _states.Refusal = ErrorCode.None;
        Assert.Equal(10, partition.InFlightCount);
        Assert.Equal(ErrorCode.None, await partition.AcknowledgeAsync("m", [new(0, 9, [1])]));
        Assert.Equal(0, partition.InFlightCount);
    }

    [Fact]
    public async Task It_retires_when_the_next_one_would_know_as_much()
    {
        SharePartition partition = await LoadAsync(1);
        Deliver(partition);
        Assert.False(partition.TryRetire());
        _states.Refusal = ErrorCode.CoordinatorNotAvailable;
        await partition.ReleaseAsync("m");
        Assert.False(partition.TryRetire());

        _states.Refusal = ErrorCode.None;
        SharePartition next = await LoadAsync(2);
        Deliver(next);
        await next.ReleaseAsync("m");
        Assert.True(next.TryRetire());
        Assert.Empty(Deliver(next));
        Assert.True(next.HasNews(_end));
    }

    [Fact]
    public async Task A_dead_letter_keeps_it_in_service()
    {
        _limits = new DeliveryLimits { HasDeadLetters = true };
        SharePartition partition = await LoadAsync(1);
        Deliver(partition);
        Assert.Equal(ErrorCode.None, await partition.AcknowledgeAsync("m", [new(0, 9, [1, 1, 1, 3, 1, 1, 1, 1, 1, 1])]));
        await partition.ReleaseAsync("m");
        Assert.False(partition.TryRetire());
        _graves.IsOpen = true;
        await TransactionFixture.UntilAsync(() => IsDoneLater(partition.TryRetire));
        Assert.Equal([(3L, 1, true)], _graves.Written);
    }

    /// <summary>Workers may live shorter than the pause, as those of a scheduled job do.</summary>
    [Fact]
    public async Task A_record_that_waits_for_its_next_delivery_keeps_it_in_service()
    {
        _limits = new DeliveryLimits { PauseMs = 60_000 };
        SharePartition partition = await LoadAsync(1);
        Deliver(partition);
        Assert.Equal(ErrorCode.None, await partition.AcknowledgeAsync("m", [new(0, 9, [2])]));
        for (int second = 0; second < 60; second += 20)
        {
            Assert.Empty(Deliver(partition));
            Assert.False(partition.TryRetire());
            _time.Advance(TimeSpan.FromSeconds(20));
        }

        Assert.Equal([(0L, 9L)], Deliver(partition));
        Assert.Equal(ErrorCode.None, await partition.AcknowledgeAsync("m", [new(0, 9, [1])]));
        Assert.True(partition.TryRetire());
    }

    [Fact]
    public async Task It_ends_with_the_group_that_it_was_kept_for()
    {
        SharePartition partition = await LoadAsync(1);
        await partition.ConfirmAsync();
        Assert.Equal([(0L, 9L)], Deliver(partition));
        await partition.ReleaseAsync("m");

        // An administrator has sent the group elsewhere.
        await _states.StartAsync(new ShareStateStart(Id, 1, 7));
        await partition.ConfirmAsync();
        Assert.True(partition.IsFenced);
        SharePartition next = await LoadAsync(1);
        Assert.Equal([(7L, 9L)], Deliver(next));

        // The group is deleted, and made again.
        await _states.DeleteAsync(Id);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, await next.AcknowledgeAsync("m", [new(7, 9, [1])]));
        Assert.True(next.IsFenced);
        await _states.StartAsync(new ShareStateStart(Id, 1, -1));
        Assert.Equal([(0L, 9L)], Deliver(await LoadAsync(1)));
    }

    [Fact]
    public async Task A_failed_check_of_the_state_is_retried_and_members_keep_their_locks()
    {
        // The locks must outlast the virtual time that the waits below can pass.
        _limits = new DeliveryLimits { LockMs = int.MaxValue };
        SharePartition partition = await LoadAsync(1);
        Deliver(partition);
        _end = 12;
        _states.Refusal = ErrorCode.CoordinatorNotAvailable;
        Task<bool> replaced = partition.CheckStoredStateAsync();
        Task<bool> last = partition.CheckStoredStateAsync();
        await Eventually.True(() => IsDoneLater(() => replaced.IsCompleted));
        Assert.False(await replaced);
        Assert.Empty(Deliver(partition));

        _states.Refusal = ErrorCode.None;
        await Eventually.True(() => IsDoneLater(() => last.IsCompleted));
        Assert.True(await last);
        Assert.Equal(ErrorCode.None, await partition.AcknowledgeAsync("m", [new(0, 9, [1])]));
        Assert.Equal([(10L, 11L)], Deliver(partition));
    }

    [Fact]
    public async Task A_check_that_read_the_state_before_a_reset_does_not_resume_delivery()
    {
        SharePartition partition = await LoadAsync(1);
        TaskCompletionSource earlyResponse = DelayReads();
        Task early = partition.ConfirmAsync();
        await _states.StartAsync(new ShareStateStart(Id, 1, 7));
        TaskCompletionSource lateResponse = DelayReads();
        Task late = partition.ConfirmAsync();

        earlyResponse.SetResult();
        await early;
        Assert.Empty(Deliver(partition));
        lateResponse.SetResult();
        await late;
        Assert.True(partition.IsFenced);
    }

    [Fact]
    public async Task A_load_that_read_the_state_before_a_reset_delivers_and_stores_nothing()
    {
        TaskCompletionSource response = DelayReads();
        SharePartition partition = New(1, () => 9);
        Task loading = partition.LoadAsync();
        await _states.StartAsync(new ShareStateStart(Id, 1, 7));
        Task confirming = partition.ConfirmAsync();

        response.SetResult();
        await TransactionFixture.UntilAsync(() => IsDoneLater(() => loading.IsCompleted && confirming.IsCompleted));
        Assert.Empty(Deliver(partition));
        Assert.Equal([(7L, 9L)], Deliver(await LoadAsync(1)));
    }

    [Fact]
    public async Task A_failed_write_of_the_first_start_offset_is_retried_so_that_the_next_leader_skips_nothing()
    {
        TaskCompletionSource response = DelayReads();
        Task loading = New(1, () => _end).LoadAsync();
        _states.Refusal = ErrorCode.CoordinatorNotAvailable;
        response.SetResult();
        await TransactionFixture.UntilAsync(() => _states.Refused > 0);
        _states.Refusal = ErrorCode.None;
        await TransactionFixture.UntilAsync(() => IsDoneLater(() => loading.IsCompleted));

        _end = 12;
        Assert.Equal([(10L, 11L)], Deliver(await LoadAsync(2, () => _end)));
    }

    [Fact]
    public async Task A_failed_removal_of_lost_records_is_retried_so_that_the_next_leader_skips_nothing()
    {
        SharePartition first = await LoadAsync(1);
        Deliver(first);
        Assert.Equal(ErrorCode.None, await first.AcknowledgeAsync("m", [new(0, 9, [1])]));
        (_leaderStart, _end) = (6, 6);
        TaskCompletionSource response = DelayReads();
        Task loading = New(2, () => 0).LoadAsync();
        _states.Refusal = ErrorCode.CoordinatorNotAvailable;
        response.SetResult();
        await TransactionFixture.UntilAsync(() => _states.Refused > 0);
        _states.Refusal = ErrorCode.None;
        await TransactionFixture.UntilAsync(() => IsDoneLater(() => loading.IsCompleted));

        _end = 12;
        Assert.Equal([(6L, 11L)], Deliver(await LoadAsync(3)));
    }

    [Fact]
    public async Task A_rejection_that_no_longer_fits_the_journal_is_not_reported_as_accepted()
    {
        _end = DeliveryJournal.MaxRanges + 1;
        SharePartition partition = await LoadAsync(1);
        Deliver(partition);
        for (long offset = 0; offset < _end; offset++)
        {
            Assert.Equal(ErrorCode.None, await partition.AcknowledgeAsync("m", [new(offset, offset, [3])]));
        }

        Assert.Equal(DeliveryOutcome.Finished, partition.Find(0)?.Outcome);
        Assert.Equal(DeliveryOutcome.Rejected, partition.Find(1)?.Outcome);
    }

    [Fact]
    public async Task The_journals_of_former_groups_are_dropped_at_the_limit()
    {
        var environment = new SharePartitionEnvironment(_states, _ => _limits, _deadlines, _graves, _time, _logger);
        SharePartitionId[] ids = [.. Enumerable.Range(0, DeliveryJournals.MaxJournals + 1).Select(group => new SharePartitionId($"g{group}", Id.TopicId, 0))];
        foreach (SharePartitionId id in ids)
        {
            await _states.StartAsync(new ShareStateStart(id, 0, -1));
            using var partition = new SharePartition(id, 1, () => _end, () => (0, _end), NoteChange, environment);
            await partition.LoadAsync();
        }

        Assert.Equal(DeliveryOutcome.Finished, (await RecordDelivery.ReadStoredAsync(environment, ids[0], 1, 0))?.Outcome);
        Assert.Equal(DeliveryOutcome.Skipped, (await RecordDelivery.ReadStoredAsync(environment, ids[^1], 1, 0))?.Outcome);
    }

    /// <summary>Otherwise a group that has done everything would seem to lag behind.</summary>
    [Fact]
    public async Task What_nobody_gets_is_logged_as_done_although_nobody_says_so()
    {
        SharePartition partition = await LoadAsync(1);
        Deliver(partition);
        Assert.Equal(ErrorCode.None, await partition.AcknowledgeAsync("m", [new(0, 9, [1])]));
        Assert.Empty(partition.Deliver(Everything, (offset, _) => offset == 10 ? [new(10, 12, IsSkipped: true)] : []));
        Assert.Equal(10, _states.StateOf(Id).StartOffset);
        _time.Advance(TimeSpan.FromSeconds(1));
        await TransactionFixture.UntilAsync(() => _states.StateOf(Id).StartOffset == 13);
        Assert.True(partition.TryRetire());
    }

    [Fact]
    public async Task Nor_is_that_forgotten_when_it_cannot_be_logged()
    {
        SharePartition partition = await LoadAsync(1);
        Assert.Empty(partition.Deliver(Everything, (offset, _) => offset == 0 ? [new(0, 9, IsSkipped: true)] : []));
        _states.Refusal = ErrorCode.CoordinatorNotAvailable;
        await TransactionFixture.UntilAsync(() => IsDoneLater(() => _states.Refused > 0));
        _states.Refusal = ErrorCode.None;
        await TransactionFixture.UntilAsync(() => IsDoneLater(() => _states.StateOf(Id).StartOffset == 10));
    }

    /// <summary>The log has deleted the records by the time at which their member loses them.</summary>
    [Fact]
    public async Task Nor_when_it_is_found_while_a_lock_ends()
    {
        SharePartition partition = await LoadAsync(1);
        Deliver(partition);
        _onChange = () => partition.Deliver(Everything, (offset, _) => offset == 0 ? [new(0, 12, IsSkipped: true)] : []);
        _time.Advance(TimeSpan.FromSeconds(30));
        await TransactionFixture.UntilAsync(() => IsDoneLater(() => _states.StateOf(Id).StartOffset == 13));
    }

    [Fact]
    public async Task A_member_that_says_nothing_loses_its_records_to_one_that_waits()
    {
        SharePartition partition = await LoadAsync(1);
        Deliver(partition);
        Assert.False(partition.HasNews(_end));
        int before = _changes;
        _time.Advance(TimeSpan.FromSeconds(30));
        await TransactionFixture.UntilAsync(() => partition.HasNews(_end));
        Assert.True(_changes > before);
        Assert.Equal([(0L, 9L)], Deliver(partition));

        // The second lock ends as well.
        _time.Advance(TimeSpan.FromSeconds(30));
        await TransactionFixture.UntilAsync(() => partition.HasNews(_end));
    }

    [Fact]
    public async Task Members_that_wait_hear_of_records_and_of_room_but_not_of_each_that_is_done()
    {
        _limits = new DeliveryLimits { Records = 10 };
        _end = 100;
        SharePartition partition = await LoadAsync(1);
        partition.Deliver(new("m", 5, 5, true), Read);
        int before = _changes;
        Assert.Equal(ErrorCode.None, await partition.AcknowledgeAsync("m", [new(0, 1, [1])]));
        Assert.Equal(before, _changes);

        Assert.Equal(ErrorCode.None, await partition.AcknowledgeAsync("m", [new(4, 4, [2])]));
        Assert.Equal(before + 1, _changes);

        partition.Deliver(new("m", 100, 5, true), Read);
        partition.Deliver(new("m", 100, 5, true), Read);
        Assert.False(partition.HasNews(_end));
        Assert.Equal(ErrorCode.None, await partition.AcknowledgeAsync("m", [new(2, 3, [1])]));
        Assert.Equal(before + 2, _changes);
        Assert.True(partition.HasNews(_end));
    }

    [Fact]
    public async Task A_dead_letter_is_kept_until_it_is_written()
    {
        _limits = new DeliveryLimits { HasDeadLetters = true, DeliveryCount = 2 };
        SharePartition partition = await LoadAsync(1);
        Deliver(partition);
        Assert.Equal(ErrorCode.None, await partition.AcknowledgeAsync("m", [new(0, 9, [1, 1, 1, 3, 1, 1, 1, 1, 1, 1])]));
        Assert.Equal(7, partition.InFlightCount);

        // The next leader goes on with it.
        SharePartition next = await LoadAsync(2);
        _graves.IsOpen = true;
        await TransactionFixture.UntilAsync(() => IsDoneLater(() => next.InFlightCount == 0));
        Assert.Contains((3L, 1, true), _graves.Written);
    }

    [Fact]
    public async Task A_record_that_is_rejected_on_its_last_delivery_counts_as_rejected()
    {
        _limits = new DeliveryLimits { HasDeadLetters = true, DeliveryCount = 2 };
        SharePartition partition = await LoadAsync(1);
        _graves.IsOpen = true;
        Deliver(partition);
        Assert.Equal(ErrorCode.None, await partition.AcknowledgeAsync("m", [new(0, 2, [2]), new(3, 9, [1])]));
        Assert.Equal([(0L, 2L)], Deliver(partition));
        Assert.Equal(ErrorCode.None, await partition.AcknowledgeAsync("m", [new(0, 1, [3, 2]), new(2, 2, [3])]));
        await TransactionFixture.UntilAsync(() => partition.InFlightCount == 0);
        Assert.Equal([(0L, 2, true), (1L, 2, false), (2L, 2, true)], _graves.Written);
    }

    [Fact]
    public async Task Dead_letters_that_are_written_are_not_written_again_by_the_next_leader()
    {
        _limits = new DeliveryLimits { HasDeadLetters = true };
        SharePartition partition = await LoadAsync(1);
        Deliver(partition);
        (_graves.IsOpen, _graves.Room) = (true, 6);
        Assert.Equal(ErrorCode.None, await partition.AcknowledgeAsync("m", [new(0, 9, [3])]));
        await TransactionFixture.UntilAsync(() => partition.InFlightCount == 4);
        SharePartition next = await LoadAsync(2);
        partition.Dispose();
        _graves.Room = 100;
        await TransactionFixture.UntilAsync(() => IsDoneLater(() => next.InFlightCount == 0));
        Assert.Equal(Enumerable.Range(0, 10).Select(offset => ((long)offset, 1, true)), _graves.Written);
    }

    [Fact]
    public async Task What_fails_with_an_exception_is_tried_again()
    {
        _limits = new DeliveryLimits { HasDeadLetters = true };
        int attempts = 0;
        SharePartition partition = New(1, () => ++attempts < 3 ? throw new IOException("The device fails.") : 0);
        Task loading = partition.LoadAsync();
        await TransactionFixture.UntilAsync(() => IsDoneLater(() => loading.IsCompleted));
        Deliver(partition);
        _graves.Fault = new InvalidOperationException("A mistake.");
        Assert.Equal(ErrorCode.None, await partition.AcknowledgeAsync("m", [new(0, 9, [1, 1, 1, 3, 1, 1, 1, 1, 1, 1])]));
        Assert.Equal(7, partition.InFlightCount);
        (_graves.Fault, _graves.IsOpen) = (null, true);
        await TransactionFixture.UntilAsync(() => IsDoneLater(() => partition.InFlightCount == 0));
        Assert.Equal([(3L, 1, true)], _graves.Written);
    }

    [Fact]
    public async Task Workers_at_the_same_time_share_the_records_among_them()
    {
        _end = 20_000;
        SharePartition partition = await LoadAsync(1);
        var seen = new ConcurrentDictionary<long, int>();
        await Task.WhenAll(Enumerable.Range(0, 8).Select(worker => Task.Run(async () =>
        {
            string member = $"m{worker}";
            while (partition.HasNews(_end))
            {
                foreach (DeliveredBatch batch in partition.Deliver(new(member, 50, 500, true), Read))
                {
                    for (long offset = batch.FirstOffset; offset <= batch.LastOffset; offset++)
                    {
                        seen.AddOrUpdate(offset, 1, (_, count) => count + 1);
                    }

                    Assert.Equal(ErrorCode.None, await partition.AcknowledgeAsync(member, [new(batch.FirstOffset, batch.LastOffset, [1])]));
                }
            }
        })));
        Assert.Equal(20_000, seen.Count);
        Assert.All(seen.Values, count => Assert.Equal(1, count));
        Assert.Equal(20_000, _states.StateOf(Id).StartOffset);
    }

    private TaskCompletionSource DelayReads()
    {
        var response = new TaskCompletionSource();
        _states.ReadResponses = response.Task;
        return response;
    }

    private bool IsDoneLater(Func<bool> isDone)
    {
        _time.Advance(TimeSpan.FromSeconds(1));
        return isDone();
    }

    private async Task<SharePartition> LoadAsync(int leaderEpoch, Func<long>? findStart = null)
    {
        SharePartition partition = New(leaderEpoch, findStart ?? (() => 0));
        await partition.LoadAsync();
        return partition;
    }

    private SharePartition New(int leaderEpoch, Func<long> findStart)
    {
        var partition = new SharePartition(
            Id, leaderEpoch, findStart, () => (_leaderStart, _end), NoteChange, new SharePartitionEnvironment(_states, _ => _limits, _deadlines, _graves, _time, _logger))
        {
            IsLeading = () => _isLeading,
        };
        _partitions.Add(partition);
        return partition;
    }

    private void NoteChange()
    {
        Interlocked.Increment(ref _changes);
        _onChange?.Invoke();
    }

    private List<(long First, long Last)> Deliver(SharePartition partition) =>
        [.. partition.Deliver(Everything, Read).Select(batch => (batch.FirstOffset, batch.LastOffset))];

    private IReadOnlyList<ReadBatch> Read(long offset, long lastOffset) => offset >= _end ? [] : [new(offset, Math.Min(lastOffset, _end - 1), false)];

    private sealed class TestDeadLetters : IDeadLetters
    {
        public volatile bool IsOpen;
        public volatile Exception? Fault;
        public volatile int Room = int.MaxValue;

        public ConcurrentQueue<(long Offset, int DeliveryCount, bool IsRejected)> Written { get; } = new();

        public Task<bool> TryWriteAsync(SharePartitionId partition, long offset, int deliveryCount, bool isRejected, CancellationToken stopped)
        {
            if (Fault is { } fault)
            {
                throw fault;
            }

            bool isWritten = IsOpen && Written.Count < Room;
            if (isWritten)
            {
                Written.Enqueue((offset, deliveryCount, isRejected));
            }

            return Task.FromResult(isWritten);
        }
    }
}
