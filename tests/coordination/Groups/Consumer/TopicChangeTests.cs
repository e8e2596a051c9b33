using Compat.Coordination.Groups.Common;
using Compat.Wire;

namespace Compat.Coordination.Tests.Groups.Consumer;

/// <summary>Topics come, grow and go while they are read.</summary>
public class TopicChangeTests
{
    [Fact]
    public void A_topic_is_assigned_at_the_first_heartbeat_after_it_was_created_or_has_grown()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient a = new ConsumerClient(shard, "a") { Topics = ["later"] }.Join();
        Assert.Empty(a.Assigned);
        shard.Create("later", 1);
        Assert.Equal(["later-0"], a.Beat().Assigned);
        shard.Create("later", 2);
        Assert.Equal(["later-0", "later-1"], a.Confirm().Assigned);
        shard.Drop("later");
        Assert.Empty(a.Confirm().Assigned);
        a.Confirm().Expect(ErrorCode.None);
        Assert.Equal("Stable", shard.Consumers().StateName);
    }

    [Fact]
    public void A_new_leader_of_a_partition_is_no_reason_to_assign()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient a = new ConsumerClient(shard, "a").Join().Confirm();
        shard.Metadata.Set("t", ConsumerScenario.IdOf("t"), 4, leaderEpoch: 1);
        a.Beat();
        Assert.Empty(shard.Records);
        Assert.Equal(2, a.Epoch);
    }

    [Fact]
    public void Topics_of_a_pattern_come_with_the_first_answer_and_as_they_are_created()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        shard.Create("re-one", 1);
        shard.Create("__re-internal", 1);
        ConsumerClient a = new ConsumerClient(shard, "a") { Topics = null, Pattern = "re-.*" }.Join();
        Assert.Equal(["re-one-0"], a.Assigned);
        shard.Create("re-two", 1);
        shard.Create("other", 1);
        Assert.Equal(["re-one-0", "re-two-0"], a.Confirm().Assigned);
        shard.Drop("re-one");
        Assert.Equal(["re-two-0"], a.Confirm().Assigned);
        shard.Restart();
        a.Confirm().Confirm();
        Assert.Empty(shard.Records);
        Assert.True(shard.Consumers().IsSubscribedTo("re-two"));

        a.Pattern = "";
        a.Topics = ["t"];
        a.Full(a.Assigned);
        a.Confirm();
        Assert.Equal(4, a.Assigned.Length);
        Assert.False(shard.Consumers().IsSubscribedTo("re-two"));
    }

    [Fact]
    public void Of_the_topics_of_a_pattern_members_get_those_that_all_of_them_may_see()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        shard.Create("re-one", 1);
        shard.Create("re-two", 1);
        HashSet<string> hidden = ["re-two"];
        ConsumerClient alice = new ConsumerClient(shard, "a") { Topics = null, Pattern = "re-.*", Sight = new TopicVisibility("alice", topic => !hidden.Contains(topic)) }.Join();
        Assert.Equal(["re-one-0"], alice.Assigned);
        shard.Create("re-three", 1);
        Assert.Equal(["re-one-0", "re-three-0"], alice.Confirm().Assigned);

        // After a restart nothing is found for members that have not been heard of, and nothing is lost.
        ConsumerClient other = new ConsumerClient(shard, "b") { Topics = null, Pattern = "t", Sight = new TopicVisibility("bob", _ => true) }.Join();
        shard.Restart();
        other.Beat();
        Assert.True(shard.Consumers().IsSubscribedTo("re-one"));
        Assert.False(shard.Consumers().IsSubscribedTo("re-two"));
        shard.Settle(alice, other);
        Assert.Equal(["re-one-0", "re-three-0"], alice.Assigned);
        Assert.False(shard.Consumers().IsSubscribedTo("re-two"));

        // Another user with the same pattern sees less.
        other.Pattern = "re-.*";
        other.Sight = new TopicVisibility("bob", topic => topic == "re-three");
        other.Full(other.Assigned);
        shard.Settle(alice, other);
        Assert.Equal(["re-three-0"], alice.Assigned.Concat(other.Assigned));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_does_not_have_to_confirm_a_deleted_topic(bool reports)
    {
        ShardDriver shard = ConsumerScenario.Shard(partitions: 1);
        ConsumerClient a = new ConsumerClient(shard, "a") { Topics = ["t", "next"] }.Join();
        shard.Drop("t");
        shard.Create("next", 1);
        Assert.Equal(["next-0"], (reports ? a.Report() : a.Beat()).Assigned);
    }

    [Fact]
    public void A_member_does_not_have_to_confirm_a_topic_that_it_has_unsubscribed_from()
    {
        ShardDriver shard = ConsumerScenario.Shard(partitions: 1);
        shard.Create("next", 1);
        ConsumerClient a = new ConsumerClient(shard, "a").Join();
        a.Topics = ["next"];
        Assert.Equal(["next-0"], a.Full().Assigned);
    }

    [Fact]
    public void A_member_revokes_a_deleted_topic_that_it_owns_before_it_gets_the_next()
    {
        ShardDriver shard = ConsumerScenario.Shard(partitions: 1);
        ConsumerClient a = new ConsumerClient(shard, "a") { Topics = ["t", "next"] }.Join().Confirm();
        shard.Drop("t");
        shard.Create("next", 1);
        Assert.Empty(a.Beat().Assigned);
        Assert.Equal(["next-0"], a.Confirm().Assigned);
    }
}
