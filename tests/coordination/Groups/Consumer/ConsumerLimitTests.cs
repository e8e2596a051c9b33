using Compat.Coordination.Groups.Records;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups.Consumer;

/// <summary>Consumer groups at the limits of record size, rebalance time and retention.</summary>
public sealed class ConsumerLimitTests
{
    private const int MaxRecordBytes = 1_000;

    private readonly ShardDriver _shard = ConsumerScenario.Shard();

    [Fact]
    public void A_member_keeps_its_partitions_if_the_next_assignment_does_not_fit_into_a_record()
    {
        _shard.MaxRecordBytes = MaxRecordBytes;
        ConsumerClient a = new ConsumerClient(_shard, "a").Join().Confirm();

        _shard.Create("t", MaxRecordBytes);

        Assert.Equal(4, a.Beat().Expect(ErrorCode.None).Assigned.Length);
    }

    [Fact]
    public void A_static_successor_that_does_not_fit_into_a_record_is_refused_and_frees_the_partitions()
    {
        _shard.MaxRecordBytes = MaxRecordBytes;
        ConsumerClient a = new ConsumerClient(_shard, "a") { InstanceId = "i" }.Join();
        ConsumerClient b = new ConsumerClient(_shard, "b").Join();
        _shard.Settle(a, b);
        a.Leave(-2);

        new ConsumerClient(_shard, "c") { InstanceId = "i", RackId = new string('r', MaxRecordBytes) }.Join().Expect(ErrorCode.InvalidRequest);

        Assert.Equal(4, b.Beat().Assigned.Length);
    }

    [Fact]
    public void A_new_coordinator_removes_a_member_that_does_not_revoke_in_time()
    {
        ConsumerClient a = new ConsumerClient(_shard, "a").Join().Confirm();
        ConsumerClient b = new ConsumerClient(_shard, "b").Join();
        a.Beat();
        _shard.Restart();

        _shard.Advance(ConsumerClient.RebalanceTimeoutMs);

        Assert.Equal(4, b.Confirm().Assigned.Length);
    }

    [Fact]
    public void A_classic_member_that_sends_heartbeats_but_does_not_rejoin_is_removed()
    {
        ConsumerClient a = new ConsumerClient(_shard, "a").Join().Confirm();
        ClassicConsumer classic = new ClassicConsumer(_shard, "classic").Join().Sync();
        a.Beat().Confirm();

        for (int seconds = 0; seconds < 60; seconds += 5)
        {
            a.Confirm();
            Assert.Equal(ErrorCode.RebalanceInProgress, classic.Heartbeat());
            _shard.Advance(5_000);
        }

        Assert.Equal(ErrorCode.UnknownMemberId, classic.Heartbeat());
    }

    [Fact]
    public void Offsets_get_their_full_retention_if_the_log_does_not_say_when_the_group_became_empty()
    {
        ConsumerClient a = new ConsumerClient(_shard, "a").Join();
        a.Commit(a.Epoch, 0);
        _shard.NowMs += 30 * TimeSpan.MillisecondsPerDay;
        a.Leave();
        var withoutTime = new ConsumerGroupTargetAssignmentMetadataValue { AssignmentEpoch = _shard.Consumers().Epoch };
        _shard.Write(new GroupRecord(GroupRecordKind.ConsumerGroupTargetAssignmentMetadata, "g", null, withoutTime));
        _shard.Restart();

        _shard.Advance(6 * TimeSpan.MillisecondsPerDay);
        Assert.Single(_shard.FetchAll("g"));
        _shard.Advance(2 * TimeSpan.MillisecondsPerDay);
        Assert.Empty(_shard.FetchAll("g"));
    }

    [Fact]
    public void A_member_that_outlives_the_offsets_topic_is_told_to_rejoin()
    {
        var member = new ConsumerClient(_shard, "a");
        _shard.Metadata.Set(TopicName.ConsumerOffsets, CoordinatorFixture.OffsetsId, 1);
        Assert.Equal(ErrorCode.GroupIdNotFound, member.Commit(epoch: 2, 0));

        _shard.Metadata.Delete(CoordinatorFixture.OffsetsId);

        Assert.Equal(ErrorCode.UnknownMemberId, member.Commit(epoch: 2, 0));
    }

    [Fact]
    public void A_pattern_with_too_many_topics_is_reported()
    {
        _shard.MaxRecordBytes = MaxRecordBytes;
        for (int topic = 0; topic < 100; topic++)
        {
            _shard.Create($"matching-{topic}", 1);
        }

        new ConsumerClient(_shard, "a") { Pattern = "matching-.*" }.Join();

        Assert.Contains(_shard.Logger.Lines, line => line.Contains("100 topics that match", StringComparison.Ordinal));
    }

    [Fact]
    public void A_commit_or_member_that_does_not_fit_into_a_record_is_not_acknowledged()
    {
        _shard.MaxRecordBytes = MaxRecordBytes;
        string large = new('x', MaxRecordBytes);

        Assert.Equal(ErrorCode.UnknownServerError, _shard.CommitAlone("g", "t", 0, 5, metadata: large));
        new ConsumerClient(_shard, "a") { RackId = large }.Join().Expect(ErrorCode.InvalidRequest);
    }
}
