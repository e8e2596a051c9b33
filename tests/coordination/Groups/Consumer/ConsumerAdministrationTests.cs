using Compat.Coordination.Groups;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups.Consumer;

/// <summary>What tools ask of a consumer group, also by the requests for classic ones.</summary>
public class ConsumerAdministrationTests
{
    [Fact]
    public void It_is_listed_by_state_and_type()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        new ConsumerClient(shard, "a").Join();
        new Member(shard, "c", "classic").Join();
        Assert.Equal([("g", "consumer", "consumer", "Stable")], shard.List(types: ["Consumer", "share"]).Select(group => (group.GroupId, group.GroupType, group.ProtocolType, group.GroupState)));
        Assert.Equal(["g"], shard.List(states: ["stable"], types: ["consumer"]).Select(group => group.GroupId));
        Assert.Equal(["classic"], shard.List(types: ["classic"]).Select(group => group.GroupId));
        Assert.Empty(shard.List(states: ["nonsense"], types: ["nonsense"]));
    }

    [Fact]
    public void It_is_described_by_its_own_request_and_no_classic_group()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient a = new ConsumerClient(shard, "a") { RackId = "r" }.Join();
        shard.CommitAlone("simple", "t", 0, 1);
        List<ConsumerGroupDescribeResponse.DescribedGroup> described = shard.Decide(GroupShard.ConsumerDescribeDecision, ["g", "simple", "none"]);
        Assert.Equal(("Stable", 2, 2, "uniform"), (described[0].GroupState, described[0].GroupEpoch, described[0].AssignmentEpoch, described[0].AssignorName));
        ConsumerGroupDescribeResponse.Member member = Assert.Single(described[0].Members);
        Assert.Equal(("a", "r", 2, 1), (member.MemberId, member.RackId, member.MemberEpoch, member.MemberType));
        Assert.Equal(("t", 4), (member.Assignment.TopicPartitions[0].TopicName, member.TargetAssignment.TopicPartitions[0].Partitions.Count));
        Assert.Equal("Group simple is not a consumer group.", described[1].ErrorMessage);
        Assert.Equal((ErrorCode.GroupIdNotFound, "Group none not found."), (described[2].ErrorCode, described[2].ErrorMessage));

        Assert.Equal((ErrorCode.GroupIdNotFound, "Dead", "Group g is not a classic group."), (shard.Describe("g").ErrorCode, shard.Describe("g").GroupState, shard.Describe("g").ErrorMessage));
        Assert.Equal((ErrorCode.None, "Dead"), (shard.Describe("g", 5).ErrorCode, shard.Describe("g", 5).GroupState));
        Assert.Equal(1, a.Beat().Last.MemberEpoch - 1);
    }

    [Fact]
    public void It_is_deleted_when_it_is_empty_and_its_offsets_when_nobody_reads_the_topic()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient a = new ConsumerClient(shard, "a").Join();
        a.Commit(2, 0, 1);
        Assert.Equal(ErrorCode.NonEmptyGroup, shard.Delete("g"));
        Assert.Equal(ErrorCode.GroupSubscribedToTopic, shard.DeleteOffsets("g", "t", 0).Topics[0].Partitions[0].ErrorCode);
        a.Leave();
        Assert.Equal(ErrorCode.None, shard.DeleteOffsets("g", "t", 0).Topics[0].Partitions[0].ErrorCode);
        Assert.Equal(ErrorCode.None, shard.Delete("g"));
        Assert.Empty(shard.Shard.Groups);
        shard.Restart();
        Assert.Empty(shard.Shard.Groups);
    }

    [Fact]
    public void Members_vote_for_the_assignor()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient a = new ConsumerClient(shard, "a") { Assignor = "uniform" }.Join().Confirm();
        new ConsumerClient(shard, "b") { Assignor = "range" }.Join();
        Assert.Equal("uniform", shard.Consumers().Describe().AssignorName);
        int epoch = shard.Consumers().Epoch;
        a.Assignor = "range";
        a.Full(a.Assigned);
        Assert.Equal(("range", epoch + 1), (shard.Consumers().Describe().AssignorName, shard.Consumers().Epoch));
    }
}
