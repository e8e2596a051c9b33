using Compat.Coordination.Groups;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups.Consumer;

/// <summary>Members that keep their partitions over a restart, by their instance id (KIP-345).</summary>
public class StaticConsumerTests
{
    [Fact]
    public void Whoever_comes_back_has_the_same_partitions_and_epoch_at_once_and_nobody_else_notices()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient first = new ConsumerClient(shard, "m1") { InstanceId = "i" }.Join().Confirm();
        ConsumerClient other = new ConsumerClient(shard, "x").Join();
        shard.Settle(first, other);
        (int epoch, string[] had) = (first.Epoch, first.Assigned);

        Assert.Equal(ErrorCode.None, first.Leave(-2));
        Assert.Equal("Reconciling", shard.Consumers().StateName);
        first.Beat().Expect(ErrorCode.FencedMemberEpoch);
        other.Beat();
        Assert.Empty(shard.Records);
        shard.Restart();

        ConsumerClient second = new ConsumerClient(shard, "m2") { InstanceId = "i" }.Join().Expect(ErrorCode.None);
        Assert.Equal((epoch, string.Join(' ', had)), (second.Epoch, string.Join(' ', second.Assigned)));
        other.Beat();
        Assert.Empty(shard.Records);
        first.Beat().Expect(ErrorCode.FencedInstanceId);
        Assert.Equal(ErrorCode.FencedInstanceId, first.Leave());
        Assert.Equal(ErrorCode.None, second.Commit(epoch - 1, int.Parse(had[0].Split('-')[1])));
    }

    [Fact]
    public void While_one_lives_another_process_with_its_instance_id_is_refused()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient first = new ConsumerClient(shard, "m1") { InstanceId = "i" }.Join().Confirm();
        new ConsumerClient(shard, "m2") { InstanceId = "i" }.Join().Expect(ErrorCode.UnreleasedInstanceId);
        first.Beat().Expect(ErrorCode.None);

        // Its own second try, after a lost answer, is no other process.
        Assert.Equal(4, first.Join().Expect(ErrorCode.None).Assigned.Length);
    }

    [Fact]
    public void Whoever_stays_away_for_a_session_is_out()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient away = new ConsumerClient(shard, "m1") { InstanceId = "i" }.Join().Confirm();
        away.Leave(-2);
        shard.Advance(44_000);
        Assert.Equal(1, shard.Consumers().MemberCount);
        shard.Advance(1000);
        Assert.Equal(0, shard.Consumers().MemberCount);
    }

    [Fact]
    public void An_administrator_removes_a_member_by_its_instance_id()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient a = new ConsumerClient(shard, "m1") { InstanceId = "i" }.Join();
        LeaveGroupResponse left = shard.Decide(GroupShard.LeaveDecision, new LeaveGroupRequest
        {
            GroupId = "g",
            Members = [new() { GroupInstanceId = "i" }, new() { GroupInstanceId = "j" }, new() { MemberId = "nobody" }],
        });
        Assert.Equal([ErrorCode.None, ErrorCode.UnknownMemberId, ErrorCode.UnknownMemberId], left.Members.Select(member => member.ErrorCode));
        a.Beat().Expect(ErrorCode.UnknownMemberId);
        Assert.Equal("Instance id i is unknown.", a.Last.ErrorMessage);
    }

    [Fact]
    public void A_restarted_member_does_not_inherit_the_pattern_of_its_predecessor()
    {
        ShardDriver shard = ConsumerScenario.Shard(partitions: 1);
        shard.Create("other", 1);
        new ConsumerClient(shard, "a") { InstanceId = "i", Topics = null, Pattern = "o.*" }.Join().Confirm().Leave(-2);
        Assert.Equal(["t-0"], new ConsumerClient(shard, "b") { InstanceId = "i" }.Join().Assigned);
    }
}
