using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Assigned;
using Compat.Coordination.Groups.Consumer;
using Compat.Wire;

namespace Compat.Coordination.Tests.Groups.Consumer;

/// <summary>What members are told, one heartbeat after the other.</summary>
public class HeartbeatTests
{
    [Fact]
    public void The_first_member_gets_everything_with_its_first_answer_and_then_costs_no_record()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient a = new ConsumerClient(shard, "a").Join();
        Assert.Equal((2, "t-0 t-1 t-2 t-3"), (a.Epoch, string.Join(' ', a.Assigned)));

        a.Confirm();
        Assert.Null(a.Last.Assignment);
        Assert.Empty(shard.Records);
        a.Beat();
        Assert.Null(a.Last.Assignment);
        Assert.Empty(shard.Records);
        Assert.Equal("Stable", shard.Consumers().StateName);
    }

    [Fact]
    public void Partitions_are_handed_over_in_three_steps_and_have_one_owner_in_each()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient a = new ConsumerClient(shard, "a").Join().Confirm();
        ConsumerClient b = new ConsumerClient(shard, "b").Join();
        Assert.Equal((3, 0), (b.Epoch, b.Assigned.Length));

        a.Beat();
        Assert.Equal((2, 2), (a.Epoch, a.Assigned.Length));
        b.Beat();
        Assert.Empty(b.Assigned);

        string[] kept = a.Assigned;
        a.Confirm();
        Assert.Equal(3, a.Epoch);
        Assert.Null(a.Last.Assignment);
        b.Beat();
        Assert.Equal(["t-0", "t-1", "t-2", "t-3"], kept.Concat(b.Assigned).Order());
        Assert.Equal("Stable", shard.Consumers().StateName);
    }

    [Fact]
    public void Whoever_joins_right_after_another_is_assigned_at_once()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        shard.Create("u", 2);
        new ConsumerClient(shard, "a").Join();
        ConsumerClient b = new ConsumerClient(shard, "b") { Topics = ["u"] }.Join();
        Assert.Equal(["u-0", "u-1"], b.Assigned);
    }

    [Fact]
    public void Members_heartbeat_often_while_the_group_changes_and_as_configured_when_it_rests()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient a = new ConsumerClient(shard, "a").Join();
        Assert.Equal(ConsumerGroup.BusyHeartbeatIntervalMs, a.Last.HeartbeatIntervalMs);
        shard.Advance(10_000);
        Assert.Equal(5000, a.Beat().Last.HeartbeatIntervalMs);

        ConsumerClient b = new ConsumerClient(shard, "b").Join();
        shard.Advance(10_000);
        Assert.Equal(ConsumerGroup.BusyHeartbeatIntervalMs, b.Beat().Last.HeartbeatIntervalMs);
        Assert.Equal(5000, a.Beat().Last.HeartbeatIntervalMs);
    }

    [Fact]
    public void A_member_that_does_not_give_up_in_time_is_out_and_its_partitions_go_on()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient a = new ConsumerClient(shard, "a").Join().Confirm();
        ConsumerClient b = new ConsumerClient(shard, "b").Join();
        a.Beat();
        for (int waited = 0; waited < ConsumerClient.RebalanceTimeoutMs - 1000; waited += 1000)
        {
            shard.Advance(1000);
            a.Beat().Expect(ErrorCode.None);
            Assert.Empty(b.Beat().Assigned);
        }

        shard.Advance(1000);
        a.Beat().Expect(ErrorCode.UnknownMemberId);
        Assert.Equal(4, b.Beat().Assigned.Length);
        a.Join().Expect(ErrorCode.None);
    }

    [Fact]
    public void A_silent_member_is_out_after_its_session()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient a = new ConsumerClient(shard, "a").Join().Confirm();
        ConsumerClient b = new ConsumerClient(shard, "b").Join();
        shard.Settle(a, b);
        for (int waited = 0; waited < 45; waited += 5)
        {
            shard.Advance(5000);
            a.Beat();
        }

        Assert.Equal(4, a.Beat().Assigned.Length);
        b.Beat().Expect(ErrorCode.UnknownMemberId);
    }

    [Fact]
    public void A_member_whose_join_was_answered_in_vain_is_told_everything_again()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient a = new ConsumerClient(shard, "a").Join();
        a.Join().Expect(ErrorCode.None);
        Assert.Equal((2, 4, 1), (a.Epoch, a.Assigned.Length, shard.Consumers().MemberCount));
    }

    [Fact]
    public void An_answer_with_a_new_epoch_may_be_lost()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient a = new ConsumerClient(shard, "a").Join().Confirm();
        ConsumerClient b = new ConsumerClient(shard, "b").Join();
        string[] kept = a.Beat().Assigned;
        a.Confirm();
        Assert.Equal(3, a.Epoch);

        a.Epoch = 2;
        a.Full(kept).Expect(ErrorCode.None);
        Assert.Equal(3, a.Epoch);
        Assert.Equal(kept, a.Assigned);
        a.Epoch = 2;
        a.Report("t-0", "t-1", "t-2", "t-3").Expect(ErrorCode.FencedMemberEpoch);
        a.Epoch = 1;
        a.Beat().Expect(ErrorCode.FencedMemberEpoch);
        a.Epoch = 4;
        a.Beat().Expect(ErrorCode.FencedMemberEpoch);
        Assert.StartsWith("The consumer group member has a greater member epoch (4) than", a.Last.ErrorMessage, StringComparison.Ordinal);
        a.Join().Expect(ErrorCode.None);
        Assert.Equal(2, b.Beat().Assigned.Length);
    }

    /// <summary>
    /// A client is just taking a partition when its connection breaks. It says everything again, and does not have the partition yet. Apache Kafka takes this
    /// for a revocation, and gives the partition to the next member while the first begins to read it.
    /// </summary>
    [Fact]
    public void A_partition_that_a_member_is_about_to_take_is_not_given_to_another()
    {
        ShardDriver shard = ConsumerScenario.Shard(partitions: 2);
        ConsumerClient a = new ConsumerClient(shard, "a").Join();
        ConsumerClient b = new ConsumerClient(shard, "b").Join();
        a.Full().Expect(ErrorCode.None);
        Assert.Equal(2, a.Assigned.Length);
        Assert.Empty(b.Beat().Assigned);

        a.Confirm();
        Assert.Single(a.Assigned);
        Assert.Empty(b.Beat().Assigned);
        a.Confirm();
        Assert.Single(b.Beat().Assigned);
    }

    [Fact]
    public void An_unconfirmed_partition_stays_with_a_slow_member_until_the_member_is_fenced()
    {
        ShardDriver shard = ConsumerScenario.Shard(partitions: 2);
        ConsumerClient a = new ConsumerClient(shard, "a").Join();
        ConsumerClient b = new ConsumerClient(shard, "b").Join();
        a.Beat();
        shard.Advance(ConsumerClient.RebalanceTimeoutMs - 1000);

        // The first response is lost while the member is still taking its partitions.
        a.Beat().Full().Expect(ErrorCode.None);
        Assert.Empty(b.Beat().Assigned);

        shard.Advance(1000);
        a.Beat().Expect(ErrorCode.UnknownMemberId);
        Assert.Equal(2, b.Beat().Assigned.Length);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_unconfirmed_partition_stays_with_its_member_after_a_reload(bool noticesReload)
    {
        ShardDriver shard = ConsumerScenario.Shard(partitions: 2);
        ConsumerClient a = new ConsumerClient(shard, "a").Join();
        ConsumerClient b = new ConsumerClient(shard, "b").Join();
        shard.Restart();
        if (!noticesReload)
        {
            a.Beat().Expect(ErrorCode.CoordinatorLoadInProgress);
        }

        a.Full().Beat().Expect(ErrorCode.None).Full();
        Assert.Empty(b.Beat().Assigned);

        a.Confirm().Confirm();
        Assert.Single(b.Beat().Assigned);
    }

    [Fact]
    public void A_member_joins_again_when_the_group_does_not_know_it_or_is_gone()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        var a = new ConsumerClient(shard, "a") { Epoch = 5 };
        a.Beat().Expect(ErrorCode.UnknownMemberId);
        Assert.Equal("Group g not found.", a.Last.ErrorMessage);
        Assert.Equal(ErrorCode.GroupIdNotFound, a.Leave());
        Assert.Empty(shard.Shard.Groups);
        new ConsumerClient(shard, "b").Join();
        a.Beat().Expect(ErrorCode.UnknownMemberId);
        Assert.Equal("Member a is not a member of group g.", a.Last.ErrorMessage);
        Assert.Equal(ErrorCode.UnknownMemberId, a.Leave());
    }

    [Fact]
    public void A_full_group_takes_nobody_but_its_members()
    {
        ShardDriver shard = ConsumerScenario.Shard(config: new GroupCoordinatorConfig { Consumer = new ConsumerGroupConfig { MaxSize = 1 } });
        ConsumerClient a = new ConsumerClient(shard, "a").Join();
        new ConsumerClient(shard, "b").Join().Expect(ErrorCode.GroupMaxSizeReached);
        a.Join().Expect(ErrorCode.None);
    }

    [Fact]
    public void The_last_member_leaves_an_empty_group_whose_epoch_goes_on()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient a = new ConsumerClient(shard, "a").Join();
        Assert.Equal(ErrorCode.None, a.Leave());
        Assert.Equal(("Empty", 3, 3), (shard.Consumers().StateName, shard.Consumers().Epoch, shard.Consumers().TargetEpoch));
        Assert.Equal((4, 4), (a.Join().Epoch, a.Assigned.Length));
    }

    [Fact]
    public void A_changed_subscription_is_given_up_and_taken_in_order()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        shard.Create("u", 1);
        ConsumerClient a = new ConsumerClient(shard, "a").Join().Confirm();
        a.Topics = ["u"];
        a.Full(a.Assigned);
        Assert.Empty(a.Assigned);
        a.Confirm();
        Assert.Equal(["u-0"], a.Assigned);
    }

    [Fact]
    public void A_coordinator_that_takes_over_knows_what_the_log_says()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient a = new ConsumerClient(shard, "a").Join().Confirm();
        ConsumerClient b = new ConsumerClient(shard, "b").Join();
        a.Beat();
        shard.Restart();
        Assert.Equal(MemberState.Revoking, shard.Consumers().Members.Single(member => member.MemberId == "a").Holding.State);
        Assert.Empty(b.Beat().Assigned);
        a.Confirm().Expect(ErrorCode.None);
        Assert.Equal(2, b.Beat().Assigned.Length);
        shard.Restart();
        shard.Settle(a, b);
        Assert.Empty(shard.Records);
    }
}
