using Compat.Coordination.Groups.Classic;
using Compat.Coordination.Groups.Consumer;
using Compat.Coordination.Groups.Records;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups.Consumer;

/// <summary>Classic members of a consumer group get the answers and records that Apache Kafka gives them.</summary>
public class MixedGroupTests
{
    [Fact]
    public void Classic_members_are_logged_without_an_assignor()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        new ClassicConsumer(shard, "converted").Join().SyncAlone();
        new ConsumerClient(shard, "a").Join();
        new ClassicConsumer(shard, "later").Join();
        Assert.Equal([null, null, null], Logged(shard).Select(metadata => metadata.ServerAssignor));
    }

    [Fact]
    public void Empty_assignors_and_racks_of_earlier_releases_are_logged_again_as_null()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient a = new ConsumerClient(shard, "a").Join().Confirm();
        ConsumerGroupMemberMetadataValue old = Logged(shard)[0];
        (old.ServerAssignor, old.RackId) = ("", "");
        shard.Write(new GroupRecord(GroupRecordKind.ConsumerGroupMemberMetadata, "g", "a", old));
        shard.Restart();
        Assert.Single(shard.Records);
        Assert.Equal((null, null), (Logged(shard)[0].ServerAssignor, Logged(shard)[0].RackId));
        Assert.Equal(2, a.Beat().Expect(ErrorCode.None).Epoch);
        shard.Restart();
        Assert.Empty(shard.Records);
    }

    [Fact]
    public void A_classic_member_replaces_the_last_static_one_without_a_rebalance()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient a = new ConsumerClient(shard, "a") { InstanceId = "i" }.Join().Confirm();
        a.Leave(-2);
        ClassicConsumer successor = new ClassicConsumer(shard, "b") { InstanceId = "i" }.Join().Sync();
        Assert.Equal(ClassicGroupState.Stable, shard.Group().State);
        Assert.Equal(a.Assigned, successor.Assigned);
        shard.Restart();
        Assert.Equal(ErrorCode.None, successor.Heartbeat());
    }

    [Fact]
    public void A_replacement_with_other_topics_starts_a_rebalance()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        new ConsumerClient(shard, "a") { InstanceId = "i" }.Join().Confirm().Leave(-2);
        new ClassicConsumer(shard, "b") { InstanceId = "i", Subscription = Member.Subscription("other") }.AskToJoin();
        Assert.Equal(ClassicGroupState.PreparingRebalance, shard.Group().State);
    }

    [Fact]
    public void A_join_gets_its_member_id_before_its_subscription_is_read_and_a_refusal_names_no_id()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        new ConsumerClient(shard, "a").Join();
        ClassicConsumer classic = new ClassicConsumer(shard, "b") { Subscription = [] }.AskToJoin().TakeId().AskToJoin();
        Assert.Equal((ErrorCode.InconsistentGroupProtocol, ""), (classic.Error, classic.AnsweredMemberId));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_a_transaction_commits_to_an_active_group_without_naming_a_member(bool isMixed)
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ClassicConsumer classic = new ClassicConsumer(shard, "classic").Join();
        classic.SyncAlone();
        if (isMixed)
        {
            new ConsumerClient(shard, "a").Join();
        }

        Assert.Equal(ErrorCode.None, new ConsumerClient(shard, "").CommitInTransaction(3, epoch: -1, 0));
        Assert.Equal(ErrorCode.UnknownMemberId, new ConsumerClient(shard, "").Commit(epoch: -1, 0));
        Assert.Equal(ErrorCode.UnknownMemberId, new ConsumerClient(shard, "stranger").CommitInTransaction(3, epoch: -1, 0));
        Assert.Equal(ErrorCode.IllegalGeneration, new ConsumerClient(shard, classic.MemberId).Commit(classic.Generation + 1, 0));
    }

    private static ConsumerGroupMemberMetadataValue[] Logged(ShardDriver shard) => [.. ((ConsumerGroup)shard.Reload().Groups["g"]).Members.Select(member => member.Metadata)];
}
