using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Share;
using Compat.Coordination.Runtime;
using Compat.Coordination.Tests.Groups.Consumer;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups.Share;

/// <summary>The delivery state of a share group across a change of its coordinator.</summary>
public sealed class ShareProgressTests
{
    private const int Join = 0;
    private const int Leave = -1;

    private readonly ShardDriver _shard = ConsumerScenario.Shard(partitions: 1);

    [Fact]
    public async Task Lost_state_is_initialized_again_when_the_share_coordinator_answers()
    {
        await LoseStateAsync();

        _shard.ShareStates.Refusal = ErrorCode.CoordinatorNotAvailable;
        await Assert.ThrowsAsync<IOException>(RunWorkAsync);
        _shard.ShareStates.Refusal = ErrorCode.None;
        await RunWorkAsync();

        Assert.Single(_shard.ShareStates.Started);
    }

    [Fact]
    public async Task The_state_of_a_deleted_topic_is_not_initialized_again()
    {
        await LoseStateAsync();
        _shard.Drop("t");

        await RunWorkAsync();

        Assert.Empty(_shard.ShareStates.Started);
    }

    [Fact]
    public async Task A_new_coordinator_finishes_a_deletion_before_the_group_can_return()
    {
        Heartbeat(Join);
        await RunWorkAsync();
        Heartbeat(Leave);
        Assert.Equal(ErrorCode.None, _shard.Delete("g"));
        _shard.Work.Clear();
        _shard.Restart();
        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, Heartbeat(Join));

        await RunWorkAsync();

        Assert.Empty(_shard.ShareStates.Started);
        Assert.Equal(ErrorCode.None, Heartbeat(Join));
    }

    [Fact]
    public void A_member_with_a_wrong_epoch_is_fenced()
    {
        Heartbeat(Join);
        Assert.Equal(ErrorCode.FencedMemberEpoch, Heartbeat(epoch: 99));
    }

    [Fact]
    public async Task Another_coordinator_does_not_describe_the_group_as_empty()
    {
        using var fixture = new CoordinatorFixture();
        fixture.Coordinator.Runtime.StopServing(fixture.Coordinator.PartitionFor("g"));
        Assert.Equal(ErrorCode.NotCoordinator, (await fixture.Coordinator.DescribeShareOffsetsAsync("g", null)).Error.Code);
    }

    [Theory]
    [InlineData("P1D", true)]
    [InlineData("PT5M", true)]
    [InlineData("11D", false)]
    public void The_duration_of_a_reset_has_the_ISO_format(string text, bool isValid) => Assert.Equal(isValid, IsoDuration.TryRead(text, out _));

    [Fact]
    public async Task A_group_that_a_reset_creates_has_no_pending_assignment()
    {
        using var fixture = new CoordinatorFixture();
        await fixture.Coordinator.AlterShareOffsetsAsync("g", [(CoordinatorFixture.TopicId, 0, 5L)]);

        ShareGroupDescribeResponse.DescribedGroup group = Assert.Single(await fixture.Coordinator.DescribeShareGroupsAsync(["g"]));

        Assert.Equal(group.GroupEpoch, group.AssignmentEpoch);
    }

    [Fact]
    public async Task No_state_of_a_topic_is_left_when_its_deletion_is_acknowledged()
    {
        using var fixture = new CoordinatorFixture();
        await fixture.Coordinator.AlterShareOffsetsAsync("g", [(CoordinatorFixture.TopicId, 0, 5L)]);
        await fixture.ShareStates.StartAsync(new(new("g", CoordinatorFixture.TopicId, 1), StateEpoch: 1, StartOffset: 5));

        Assert.False((await fixture.Coordinator.DeleteShareOffsetsAsync("g", [fixture.Metadata.Loader.Image.Topics.ByName.GetValueOrDefault("t")!])).IsError);

        Assert.Empty(fixture.ShareStates.Started);
    }

    private async Task LoseStateAsync()
    {
        Heartbeat(Join);
        await RunWorkAsync();
        await _shard.ShareStates.DeleteAsync(Assert.Single(_shard.ShareStates.Started));
        _shard.Restart();
    }

    private async Task RunWorkAsync()
    {
        foreach (PostCommitWork work in _shard.Work.ToArray())
        {
            await work.RunAsync(CancellationToken.None);
            _shard.Finish(work);
            _shard.Work.Remove(work);
        }
    }

    private ErrorCode Heartbeat(int epoch)
    {
        var request = new ShareGroupHeartbeatRequest { GroupId = "g", MemberId = "a", MemberEpoch = epoch, SubscribedTopicNames = ["t"] };
        return _shard.Decide(GroupShard.ShareHeartbeatDecision, new GroupCall<ShareGroupHeartbeatRequest>(request, CoordinatorFixture.Context(1))).ErrorCode;
    }
}
