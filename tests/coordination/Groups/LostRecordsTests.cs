using Compat.Log.Configuration;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups;

/// <summary>A group must not skip the records that replace lost ones.</summary>
public sealed class LostRecordsTests : IDisposable
{
    private const int Committed = 5;
    private const int Kept = 2;

    private readonly CoordinatorFixture _fixture = new(replicaConfig: LogConfig.Default);

    private TestReplicas Replicas => _fixture.Replicas!;

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_consumer_that_asks_before_the_repair_continues_at_the_first_lost_record(bool namesPartition)
    {
        await CommitAndLoseAsync();
        var request = new OffsetFetchRequest.OffsetFetchRequestGroup
        {
            GroupId = "g",
            Topics = namesPartition ? [new() { Name = "t", PartitionIndexes = [0] }] : null,
        };

        OffsetFetchResponse.OffsetFetchResponseGroup response = await _fixture.Coordinator.FetchOffsetsAsync(request, requireStable: false);

        Assert.Equal(Kept, response.Topics[0].Partitions[0].CommittedOffset);
        await AssertRepairIsStoredAsync();
    }

    [Fact]
    public async Task A_background_pass_repairs_an_idle_group()
    {
        await CommitAndLoseAsync();

        Assert.False(await _fixture.Coordinator.RepairOffsetsAsync());
        Assert.True(await _fixture.Coordinator.RepairOffsetsAsync());

        await AssertRepairIsStoredAsync();
    }

    [Fact]
    public async Task A_loss_on_another_broker_moves_the_offset_back()
    {
        Replicas.MoveAway(CoordinatorFixture.TopicId, 0);
        Replicas.Other.Response = new ListOffsetsResponse { Topics = [new() { Name = "t", Partitions = [new() { Offset = Committed }] }] };
        await _fixture.Commit("g", Committed, CoordinatorFixture.TopicId);

        Replicas.MoveAway(CoordinatorFixture.TopicId, 0);
        Replicas.Other.Response = null;
        Assert.False(await _fixture.Coordinator.RepairOffsetsAsync());
        Replicas.Other.Response = new OffsetForLeaderEpochResponse { Topics = [new() { Topic = "t", Partitions = [new() { EndOffset = Kept }] }] };

        Assert.Equal(Kept, await _fixture.Fetch("g", 0));
    }

    [Fact]
    public async Task A_commit_that_waits_for_another_broker_does_not_replace_a_later_one()
    {
        var answered = new TaskCompletionSource();
        Replicas.MoveAway(CoordinatorFixture.TopicId, 0);
        Replicas.Other.OnRequest = () => answered.Task;
        Task first = _fixture.Commit("g", Committed, CoordinatorFixture.TopicId).AsTask();

        // Offset 0 needs no evidence.
        Task second = _fixture.Commit("g", 0, CoordinatorFixture.TopicId).AsTask();
        answered.SetResult();
        await Task.WhenAll(first, second);

        Assert.Equal(0, await _fixture.Fetch("g", 0));
    }

    [Fact]
    public async Task A_coordinator_that_could_not_check_an_offset_does_not_return_it()
    {
        await CommitAndLoseAsync();
        _fixture.LogOf("g").NextIsSure.Enqueue(false);

        OffsetFetchResponse.OffsetFetchResponseGroup response = await _fixture.Coordinator.FetchOffsetsAsync(new() { GroupId = "g", Topics = null }, requireStable: false);

        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, response.ErrorCode);
    }

    private async Task CommitAndLoseAsync()
    {
        Partition partition = Replicas.Find(new TopicPartition("t", 0))!;
        Fill(partition);
        await _fixture.Commit("g", Committed, CoordinatorFixture.TopicId);
        Assert.Equal(Committed, await _fixture.Fetch("g", 0));
        Replicas.Reelect(partition, logEnd: Kept);
        Fill(partition);
    }

    private void Fill(Partition partition)
    {
        while (partition.Log.LogEndOffset < Committed)
        {
            Replicas.Append(partition);
        }
    }

    // With an unreachable leader, only the stored offset can be returned.
    private async Task AssertRepairIsStoredAsync()
    {
        Replicas.MoveAway(CoordinatorFixture.TopicId, 0);
        Assert.Equal(Kept, await _fixture.Fetch("g", 0));
    }
}
