using Compat.Wire;

namespace Compat.Coordination.Tests.Groups.Consumer;

/// <summary>A member misses the response to a heartbeat, and repeats its request unchanged as librdkafka does.</summary>
public class LostHeartbeatTests
{
    private readonly ShardDriver _shard = ConsumerScenario.Shard();

    [Fact]
    public void A_revocation_is_repeated_until_it_is_confirmed()
    {
        ConsumerClient a = Join("a").Confirm();
        ConsumerClient b = Join("b");
        Unheard(a).Beat();

        Assert.Equal(2, a.Beat().Assigned.Length);
        Assert.Null(a.Confirm().Beat().Last.Assignment);
        Assert.Equal(2, b.Beat().Assigned.Length);
    }

    [Fact]
    public void New_partitions_in_the_same_epoch_are_repeated()
    {
        ConsumerClient a = Join("a").Confirm();
        ConsumerClient b = Join("b");
        a.Beat().Confirm();
        Unheard(b).Beat();

        Assert.Equal(2, b.Beat().Assigned.Length);
    }

    [Fact]
    public void A_member_that_misses_a_new_epoch_is_not_fenced()
    {
        ConsumerClient a = Join("a").Confirm();
        ConsumerClient b = Join("b");
        a.Beat().Confirm();
        b.Leave();
        Unheard(a).Beat();

        Assert.Equal(4, a.Beat().Expect(ErrorCode.None).Assigned.Length);
    }

    [Fact]
    public void A_heartbeat_of_an_epoch_that_the_member_has_left_is_refused()
    {
        ConsumerClient a = Join("a").Confirm();
        ConsumerClient late = Unheard(a);
        Join("b");
        a.Beat().Confirm().Beat();

        late.Beat().Expect(ErrorCode.FencedMemberEpoch);
        a.Beat().Expect(ErrorCode.None);
    }

    [Fact]
    public void A_member_whose_late_join_has_freed_its_partitions_is_fenced()
    {
        ConsumerClient a = Join("a").Confirm();
        Join("b");
        Unheard(a).Join();

        a.Beat().Expect(ErrorCode.FencedMemberEpoch);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_heartbeat_that_arrives_after_a_confirmation_delays_a_revocation_by_one_heartbeat(bool isJoin)
    {
        ConsumerClient a = Join("a").Confirm();
        _ = isJoin ? Unheard(a).Join() : Unheard(a).Full();
        ConsumerClient b = Join("b");

        a.Beat().Expect(ErrorCode.CoordinatorLoadInProgress);
        Assert.Equal(2, a.Beat().Assigned.Length);
        Assert.Empty(b.Beat().Assigned);
        a.Confirm();
        Assert.Equal(2, b.Beat().Assigned.Length);
    }

    [Fact]
    public void A_member_that_has_really_rejoined_keeps_its_partitions_until_it_has_confirmed_them()
    {
        ConsumerClient a = Join("a").Confirm().Join();
        ConsumerClient b = Join("b");

        a.Beat().Expect(ErrorCode.CoordinatorLoadInProgress);
        a.Full().Beat().Expect(ErrorCode.None);
        Assert.Equal(4, a.Assigned.Length);
        Assert.Empty(b.Beat().Assigned);
        a.Confirm().Confirm();
        Assert.Equal(2, b.Beat().Assigned.Length);
    }

    private ConsumerClient Join(string name) => new ConsumerClient(_shard, name).Join();

    /// <summary>Sends a request of the member, whose response the member does not get.</summary>
    private ConsumerClient Unheard(ConsumerClient member) => new(_shard, member.MemberId) { Epoch = member.Epoch };
}
