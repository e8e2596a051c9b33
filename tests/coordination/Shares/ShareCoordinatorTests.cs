using Compat.Coordination.Runtime;
using Compat.Coordination.Shares;
using Compat.Coordination.Tests.Runtime;
using Compat.Coordination.Tests.Transactions;
using Compat.Replication.Metadata;
using Compat.Wire;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Coordination.Tests.Shares;

/// <summary>What Apache Kafka's share coordinator answers, and writes.</summary>
public sealed class ShareCoordinatorTests : IDisposable
{
    private static readonly Uuid StateId = new(9, 9);
    private static readonly SharePartitionId Orders = new("g", new Uuid(1, 1), 0);

    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 12, 20, 0, 0, 0, TimeSpan.Zero));
    private readonly TestMetadata _metadata = new();
    private readonly MemoryLog _log = new() { Leadership = new Leadership(StateId, 0, 0) };
    private ShareCoordinator _coordinator;

    public ShareCoordinatorTests()
    {
        _metadata.Set(TopicName.ShareGroupState, StateId, 1);
        _metadata.Set("orders", Orders.TopicId, 1);
        _coordinator = NewCoordinator();
        _coordinator.Runtime.StartServing(0, _log);
    }

    public void Dispose() => _coordinator.Dispose();

    [Fact]
    public async Task What_is_written_is_there_for_the_next_leader()
    {
        Assert.Equal(ErrorCode.InvalidRequest, (await _coordinator.ReadAsync(new(Orders, 0))).ErrorCode);
        Assert.Equal(-1, (await _coordinator.SummarizeAsync(new(Orders))).StartOffset);
        Assert.Equal(ErrorCode.None, (await _coordinator.StartAsync(new(Orders, 2, -1))).ErrorCode);
        Assert.Equal(ErrorCode.None, (await Write(startOffset: 0, count: 3, new DeliveredBatch(0, 0, DeliveryState.Acknowledged, 1), new DeliveredBatch(1, 4, DeliveryState.Available, 1))).ErrorCode);
        Assert.Equal(ErrorCode.None, (await Write(startOffset: 1, count: 0, new DeliveredBatch(1, 1, DeliveryState.Archived, 2))).ErrorCode);

        for (int restart = 0; restart < 2; restart++)
        {
            ShareStateResult state = await _coordinator.ReadAsync(new(Orders, 6));
            Assert.Equal((ErrorCode.None, 2, 1, 0), (state.ErrorCode, state.StateEpoch, state.StartOffset, state.DeliveryCompleteCount));
            Assert.Equal([new(1, 1, DeliveryState.Archived, 2), new(2, 4, DeliveryState.Available, 1)], state.Batches);
            await RestartAsync();
        }
    }

    [Fact]
    public async Task Leaders_and_epochs_of_before_may_not_write()
    {
        await _coordinator.StartAsync(new(Orders, 2, 10));
        Assert.Equal(ErrorCode.FencedStateEpoch, (await _coordinator.StartAsync(new(Orders, 1, 10))).ErrorCode);
        await _coordinator.ReadAsync(new(Orders, 5));
        Assert.Equal(ErrorCode.FencedLeaderEpoch, (await WriteIn(leaderEpoch: 4)).ErrorCode);
        Assert.Equal(ErrorCode.FencedLeaderEpoch, (await _coordinator.ReadAsync(new(Orders, 4))).ErrorCode);
        Assert.Equal(ErrorCode.FencedStateEpoch, (await WriteIn(leaderEpoch: 5, stateEpoch: 1)).ErrorCode);
        await RestartAsync();
        Assert.Equal(ErrorCode.FencedLeaderEpoch, (await WriteIn(leaderEpoch: 4)).ErrorCode);
        Assert.Equal(ErrorCode.None, (await WriteIn(leaderEpoch: 5)).ErrorCode);
    }

    [Fact]
    public async Task The_start_never_goes_back()
    {
        await _coordinator.StartAsync(new(Orders, 0, 0));
        await Write(10, 4);
        await Write(5, 7, new DeliveredBatch(5, 12, DeliveryState.Acknowledged, 1));
        ShareStateResult state = await _coordinator.ReadAsync(new(Orders, 5));
        Assert.Equal((10, 4), (state.StartOffset, state.DeliveryCompleteCount));
        Assert.Equal([new(10, 12, DeliveryState.Acknowledged, 1)], state.Batches);
    }

    [Fact]
    public async Task A_group_that_has_gone_on_is_not_begun_again_by_its_next_coordinator()
    {
        await _coordinator.StartAsync(new(Orders, 0, -1));
        await Write(10, 0);
        Assert.Equal(ErrorCode.None, (await _coordinator.StartAsync(new(Orders, 1, -1))).ErrorCode);
        Assert.Equal(10, (await _coordinator.SummarizeAsync(new(Orders))).StartOffset);

        // An administrator names where it is to go on.
        await _coordinator.StartAsync(new(Orders, 2, 0));
        Assert.Equal(0, (await _coordinator.SummarizeAsync(new(Orders))).StartOffset);
    }

    [Fact]
    public async Task The_same_start_twice_is_one_and_a_deletion_is_for_good()
    {
        await _coordinator.StartAsync(new(Orders, 3, 7));
        await _coordinator.StartAsync(new(Orders, 3, 7));
        Assert.Single(_log.Batches);
        Assert.Equal(ErrorCode.None, (await _coordinator.DeleteAsync(new(Orders))).ErrorCode);
        Assert.Equal(ErrorCode.None, (await _coordinator.DeleteAsync(new(Orders))).ErrorCode);
        await RestartAsync();
        Assert.Equal(ErrorCode.InvalidRequest, (await Write(7, 0)).ErrorCode);
    }

    [Fact]
    public async Task A_deleted_topic_takes_its_state_with_it_also_while_nobody_leads()
    {
        await _coordinator.StartAsync(new(Orders, 0, 0));
        _coordinator.Runtime.StopServing(0);
        _metadata.Delete(Orders.TopicId);
        await RestartAsync();
        await TransactionFixture.UntilAsync(() => _log.Batches.Count == 2);
        Assert.Equal(-1, (await _coordinator.SummarizeAsync(new(Orders))).StartOffset);
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, (await _coordinator.StartAsync(new(Orders, 0, 0))).ErrorCode);
    }

    [Fact]
    public async Task Old_records_are_deleted_even_if_a_partition_rests()
    {
        SharePartitionId resting = Orders with { GroupId = "resting" };
        await _coordinator.StartAsync(new(resting, 0, 0));
        await _coordinator.StartAsync(new(Orders, 0, 0));
        for (int i = 0; i < 50; i++)
        {
            await Write(i, 0, new DeliveredBatch(i, i, DeliveryState.Acknowledged, 1));
        }

        _time.Advance(TimeSpan.FromMinutes(5));
        await TransactionFixture.UntilAsync(() => _log.StartOffset > 0);
        Assert.InRange(_log.StartOffset, 20, _log.EndOffset);
        Assert.Equal(0, (await _coordinator.ReadAsync(new(resting, 0))).StartOffset);

        // Nothing has happened since, so nothing is written.
        long end = _log.EndOffset;
        _time.Advance(TimeSpan.FromMinutes(5));
        await _coordinator.SummarizeAsync(new(Orders));
        Assert.Equal(end, _log.EndOffset);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task Only_the_live_state_of_a_single_queue_remains(bool isDeleted, int remaining)
    {
        await _coordinator.StartAsync(new(Orders, 0, 0));
        await AdvanceToAsync(52);
        if (isDeleted)
        {
            await _coordinator.DeleteAsync(new(Orders));
        }

        _time.Advance(TimeSpan.FromMinutes(5));
        await TransactionFixture.UntilAsync(() => _log.EndOffset - _log.StartOffset == remaining);

        await RestartAsync();
        Assert.Equal(isDeleted ? -1 : 52, (await _coordinator.SummarizeAsync(new(Orders))).StartOffset);
    }

    [Fact]
    public async Task A_fast_queue_is_pruned_repeatedly_before_the_interval_ends()
    {
        await _coordinator.StartAsync(new(Orders, 0, 0));

        await Eventually.True(async () =>
        {
            await AdvanceToAsync(2_000);
            return _log.StartOffset > 20_000;
        });
    }

    [Fact]
    public async Task The_first_pruning_after_a_load_releases_all_loaded_records()
    {
        await _coordinator.StartAsync(new(Orders, 0, 0));
        await _coordinator.StartAsync(new(Orders, 1, 7));
        await RestartAsync();

        await Eventually.True(() => _log.StartOffset == 2, _time, TimeSpan.FromMinutes(5));
    }

    [Theory]
    [InlineData("g:AAAAAAAAAAEAAAAAAAAAAQ:3", "g", 3)]
    [InlineData("a:b:AAAAAAAAAAEAAAAAAAAAAQ:0", "a:b", 0)]
    public void A_key_names_a_group_a_topic_and_a_partition(string key, string groupId, int partition)
    {
        Assert.True(SharePartitionId.TryParse(key, out SharePartitionId id));
        Assert.Equal(new SharePartitionId(groupId, new Uuid(1, 1), partition), id);
        Assert.Equal(key, id.CoordinatorKey);
    }

    [Theory]
    [InlineData("")]
    [InlineData("g")]
    [InlineData(":AAAAAAAAAAEAAAAAAAAAAQ:0")]
    [InlineData("g:AAAAAAAAAAEAAAAAAAAAAQ:x")]
    [InlineData("g:x:0")]
    public void Other_keys_are_none(string key) => Assert.False(SharePartitionId.TryParse(key, out _));

    private ValueTask<ShareStateResult> Write(long startOffset, int count, params DeliveredBatch[] batches) =>
        _coordinator.WriteAsync(new(Orders, 5, 5, startOffset, count, batches));

    private ValueTask<ShareStateResult> WriteIn(int leaderEpoch, int stateEpoch = 5) =>
        _coordinator.WriteAsync(new(Orders, stateEpoch, leaderEpoch, 10, 0, []));

    private async Task AdvanceToAsync(long startOffset)
    {
        for (long offset = 1; offset <= startOffset; offset++)
        {
            await Write(offset, 0);
        }
    }

    private async Task RestartAsync()
    {
        _coordinator.Dispose();
        _log.Leadership = _log.Leadership with { Epoch = _log.Leadership.Epoch + 1 };
        _metadata.Set(TopicName.ShareGroupState, StateId, 1, _log.Leadership.Epoch);
        _coordinator = NewCoordinator();
        _coordinator.Runtime.StartServing(0, _log);
        await TransactionFixture.UntilAsync(() => _coordinator.IsLoaded);
    }

    private ShareCoordinator NewCoordinator() => new(
        new ShareCoordinatorConfig { UpdatesPerSnapshot = 5 }, _metadata.Loader, (_, offset) => _log.StartOffset = offset, _time, new Random(1), new ListLogger());
}
