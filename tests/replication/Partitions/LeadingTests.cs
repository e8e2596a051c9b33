using System.Buffers;
using Compat.Log;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Partitions;

/// <summary>A leader and its followers: who is in sync, and what is committed.</summary>
public sealed class LeadingTests : IDisposable
{
    private const short All = -1;

    private readonly PartitionFixture _fixture = new();

    private RecordingIsrChanges IsrChanges => _fixture.IsrChanges;

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public void The_high_watermark_is_where_the_slowest_of_those_in_sync_is()
    {
        Partition partition = Lead([1, 2, 3], [1, 2, 3]);
        Append(partition, 3);
        Fetch(partition, 2, 3);
        Assert.Equal(0, partition.HighWatermark);
        Fetch(partition, 3, 1);
        Assert.Equal(1, partition.HighWatermark);
        Fetch(partition, 3, 3);
        Assert.Equal(3, partition.HighWatermark);
    }

    [Fact]
    public void A_follower_that_keeps_up_is_waited_for_before_it_is_in_sync()
    {
        Partition partition = Lead([1, 2, 3], [1, 2]);
        Fetch(partition, 3, 0);
        Append(partition, 2);
        Fetch(partition, 2, 2);
        Assert.Equal(0, partition.HighWatermark);
        Fetch(partition, 3, 2);
        Assert.Equal(2, partition.HighWatermark);
    }

    [Fact]
    public void A_follower_of_a_fenced_broker_is_neither_waited_for_nor_proposed()
    {
        Partition partition = Lead([1, 2, 3], [1, 2]);
        _fixture.Apply(Broker(3, fenced: true));
        Append(partition, 2);
        Fetch(partition, 3, 0);
        Fetch(partition, 2, 2);
        Fetch(partition, 3, 2);
        Assert.Equal(2, partition.HighWatermark);
        Assert.Empty(IsrChanges.Proposals);
    }

    [Fact]
    public void A_new_leader_commits_its_records_if_the_flush_completes_during_the_role_change()
    {
        Partition partition = Lead([1], [1]);
        partition.Log.AppendAsLeader(PartitionFixture.Batch("recovered"), leaderEpoch: 0);
        partition.Log.Config = partition.Log.Config with { FlushMessages = 1 };
        _fixture.Flushes.Intercept = flush => flush();

        _fixture.Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Leader = 1 }, 2));

        Assert.Equal(1, partition.HighWatermark);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Records_are_committed_without_traffic_when_a_joining_follower_disappears(bool isFenced)
    {
        Partition partition = Lead([1, 2], [1]);
        Append(partition, 1);
        Fetch(partition, 2, 0);
        Append(partition, 1);
        Fetch(partition, 2, 1);
        Append(partition, 1);
        Assert.Equal(2, partition.HighWatermark);

        if (isFenced)
        {
            _fixture.Apply(Broker(2, fenced: true));
        }
        else
        {
            Elapse(30_001);
            partition.RemoveLaggards();
        }

        Assert.Equal(3, partition.HighWatermark);
    }

    [Fact]
    public async Task A_deletion_stops_waiting_for_a_follower_outside_the_isr_when_it_is_fenced()
    {
        Partition partition = Lead([1, 2], [1]);
        Append(partition, 1);
        partition.DeleteRecordsBefore(1);
        Task<ErrorCode> deleted = partition.WaitUntilDeletedAsync(1, TimeSpan.FromSeconds(1)).AsTask();
        Assert.False(deleted.IsCompleted);

        _fixture.Apply(Broker(2, fenced: true));

        await Eventually.True(() => deleted.IsCompleted);
        Assert.Equal(ErrorCode.None, await deleted);
    }

    [Fact]
    public void A_follower_whose_log_directory_has_failed_is_neither_waited_for_nor_proposed()
    {
        Partition partition = Lead([1, 2, 3], [1, 2]);
        _fixture.Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Directories = [Id(2001), Id(2002), Id(3003)] }, 2));
        Fetch(partition, 3, 0);
        Append(partition, 2);
        Fetch(partition, 2, 2);
        Assert.Equal(2, partition.HighWatermark);
        Assert.Empty(IsrChanges.Proposals);
    }

    [Fact]
    public void A_follower_that_was_fenced_and_let_in_again_is_waited_for_once_it_fetches()
    {
        Partition partition = Lead([1, 2, 3], [1, 2, 3]);
        Fetch(partition, 2, 0);
        Fetch(partition, 3, 0);
        _fixture.Apply(Broker(3, fenced: true));
        ChangeIsr(1, 2);
        _fixture.Apply(Broker(3));
        Append(partition, 2);
        Fetch(partition, 2, 2);
        Assert.Equal(2, partition.HighWatermark);

        Fetch(partition, 3, 1);
        Fetch(partition, 3, 2);
        Append(partition, 1);
        Fetch(partition, 2, 3);
        Assert.Equal(2, partition.HighWatermark);
    }

    [Fact]
    public void A_follower_that_was_started_again_is_not_waited_for_because_the_process_before_kept_up()
    {
        Partition partition = Lead([1, 2, 3], [1, 2, 3]);
        _fixture.Apply(Broker(3, fenced: true));
        ChangeIsr(1, 2);
        Fetch(partition, 3, 0);
        _fixture.Apply(Broker(3, epoch: 11));
        Append(partition, 3);
        Fetch(partition, 2, 3);
        Fetch(partition, 3, 0, brokerEpoch: 11);
        Append(partition, 1);
        Fetch(partition, 2, 4);

        Assert.Equal(4, partition.HighWatermark);
    }

    [Fact]
    public void Who_has_not_caught_up_for_too_long_is_proposed_to_leave_and_counted_until_the_answer()
    {
        Partition partition = Lead([1, 2, 3], [1, 2, 3], minIsr: 2);
        Append(partition, 1);
        Fetch(partition, 2, 1);
        Elapse(30_001);
        Fetch(partition, 2, 1);
        partition.RemoveLaggards();

        IsrProposal proposal = Assert.Single(IsrChanges.Proposals);
        Assert.Equal([1, 2], proposal.NewIsr.Select(member => member.BrokerId));
        Assert.Equal(0, partition.HighWatermark);
        Assert.False(partition.OnIsrChangeResult(proposal, new IsrChangeResult(ErrorCode.None, 0, [1, 2], 1)));
        Assert.Equal(1, partition.HighWatermark);
        Assert.Equal([1, 2], partition.InSyncReplicas);
    }

    [Fact]
    public void A_follower_that_cannot_store_what_it_is_sent_leaves_at_once_and_comes_back_when_it_can()
    {
        Partition partition = Lead([1, 2, 3], [1, 2, 3]);
        Append(partition, 1);
        Fetch(partition, 2, 1);
        for (int answer = 1; answer < 5; answer++)
        {
            Fetch(partition, 3, 0);
        }
        Assert.Empty(IsrChanges.Proposals);
        Fetch(partition, 3, 0);

        IsrProposal without = Assert.Single(IsrChanges.Proposals);
        Assert.Equal([1, 2], without.NewIsr.Select(member => member.BrokerId));
        partition.OnIsrChangeResult(without, new IsrChangeResult(ErrorCode.None, 0, [1, 2], 1));
        Assert.Equal(1, partition.HighWatermark);
        Fetch(partition, 3, 0);
        Assert.Single(IsrChanges.Proposals);

        Fetch(partition, 3, 1);
        Assert.Equal([1, 2, 3], IsrChanges.Proposals[^1].NewIsr.Select(member => member.BrokerId));
    }

    [Fact]
    public void An_idle_partition_keeps_its_followers_as_long_as_they_fetch()
    {
        Partition partition = Lead([1, 2], [1, 2]);
        Append(partition, 1);
        Fetch(partition, 2, 1);
        Elapse(60_000);
        partition.RemoveLaggards();
        Assert.Empty(IsrChanges.Proposals);
    }

    [Fact]
    public void A_follower_that_is_always_one_fetch_behind_stays_in_sync()
    {
        Partition partition = Lead([1, 2], [1, 2]);
        for (int i = 0; i < 10; i++)
        {
            Append(partition, 1);
            Fetch(partition, 2, i);
            Elapse(10_000);
            partition.RemoveLaggards();
        }
        Assert.Empty(IsrChanges.Proposals);
    }

    [Fact]
    public void While_a_replica_may_have_left_it_does_not_count_for_the_minimum()
    {
        Partition partition = Lead([1, 2, 3], [1, 2], minIsr: 2);
        Elapse(30_001);
        Append(partition, 1);
        partition.RemoveLaggards();
        Assert.Single(IsrChanges.Proposals);
        Assert.Equal(ErrorCode.NotEnoughReplicas, partition.AppendAsLeader(PartitionFixture.Batch("a"), All, AppendOrigin.Client).ErrorCode);
    }

    [Fact]
    public void Nothing_is_committed_with_fewer_in_sync_than_the_minimum()
    {
        Partition partition = Lead([1, 2, 3], [1], minIsr: 2);
        Assert.Equal(ErrorCode.None, partition.AppendAsLeader(PartitionFixture.Batch("a"), 1, AppendOrigin.Client).ErrorCode);
        Assert.Equal(0, partition.HighWatermark);
    }

    [Fact]
    public void One_proposal_is_under_way_and_a_refused_one_is_made_again()
    {
        Partition partition = Lead([1, 2, 3], [1]);
        Fetch(partition, 2, 0);
        Fetch(partition, 3, 0);
        IsrProposal first = Assert.Single(IsrChanges.Proposals);
        partition.OnIsrChangeResult(first, IsrChangeResult.Refused(ErrorCode.IneligibleReplica));
        Fetch(partition, 3, 0);
        Assert.Equal([1, 3], IsrChanges.Proposals[1].NewIsr.Select(member => member.BrokerId));
    }

    [Theory]
    [InlineData(ErrorCode.NetworkException, true)]
    [InlineData(ErrorCode.StaleBrokerEpoch, true)]
    [InlineData(ErrorCode.InvalidUpdateVersion, false)]
    [InlineData(ErrorCode.FencedLeaderEpoch, false)]
    public void What_the_controller_may_have_carried_out_stays_under_way(ErrorCode error, bool isAgain)
    {
        Partition partition = Lead([1, 2], [1]);
        Fetch(partition, 2, 0);
        Assert.Equal(isAgain, partition.OnIsrChangeResult(IsrChanges.Proposals[0], IsrChangeResult.Refused(error)));
        Append(partition, 1);
        Assert.Equal(0, partition.HighWatermark);
        ChangeIsr(1, 2);
        Fetch(partition, 2, 1);
        Assert.Equal(1, partition.HighWatermark);
        Assert.Single(IsrChanges.Proposals);
    }

    [Fact]
    public void The_image_may_be_faster_than_the_answer_and_slower()
    {
        Partition partition = Lead([1, 2, 3], [1]);
        Fetch(partition, 2, 0);
        IsrProposal proposal = IsrChanges.Proposals[0];
        ChangeIsr(1, 2);
        Assert.False(partition.OnIsrChangeResult(proposal, IsrChangeResult.Refused(ErrorCode.InvalidUpdateVersion)));
        Assert.Equal([1, 2], partition.InSyncReplicas);

        Fetch(partition, 3, 0);
        partition.OnIsrChangeResult(IsrChanges.Proposals[1], new IsrChangeResult(ErrorCode.None, 0, [1, 2, 3], 2));
        Assert.Equal([1, 2, 3], partition.InSyncReplicas);
        ChangeIsr(1, 2, 3);
        Assert.Equal([1, 2, 3], partition.InSyncReplicas);
    }

    [Fact]
    public void A_fetch_that_commits_records_wakes_their_producers()
    {
        Partition partition = Lead([1, 2], [1, 2]);
        Append(partition, 1);
        var waiter = new CountingWaiter();
        partition.AddWaiter(waiter);

        Fetch(partition, 2, 1);

        Assert.Equal(1, waiter.Calls);
    }

    [Fact]
    public void A_write_is_not_acknowledged_once_the_isr_is_below_the_minimum()
    {
        Partition partition = Lead([1, 2], [1, 2], minIsr: 2);
        Append(partition, 1);
        Fetch(partition, 2, 1);

        ChangeIsr(1);

        Assert.Equal(ErrorCode.NotEnoughReplicasAfterAppend, partition.FindOutcome(1, leaderEpoch: 0));
    }

    [Fact]
    public void A_reelected_leader_neither_appends_nor_acknowledges_for_its_earlier_epoch()
    {
        Partition partition = Lead([1], [1]);
        _fixture.Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Leader = 1 }, 2));
        Append(partition, 1);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, partition.AppendAsLeader(PartitionFixture.Batch("a"), All, AppendOrigin.Coordinator, leaderEpoch: 0).ErrorCode);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, partition.FindOutcome(1, leaderEpoch: 0));
        Assert.Equal((-1, 1), (partition.HighWatermarkIn(0), partition.HighWatermarkIn(1)));
    }

    [Fact]
    public async Task A_deposed_leader_confirms_no_deletion_that_its_followers_lack()
    {
        Partition partition = Lead([1, 2], [1]);
        Append(partition, 1);
        partition.DeleteRecordsBefore(1);
        Task<ErrorCode> deleted = partition.WaitUntilDeletedAsync(1, TimeSpan.FromSeconds(1)).AsTask();

        _fixture.Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Isr = [2], Leader = 2 }, 2));

        Assert.Equal(ErrorCode.NotLeaderOrFollower, await deleted.WaitAsync(Eventually.Patience));
    }

    [Fact]
    public void A_late_refusal_of_an_earlier_proposal_does_not_withdraw_the_pending_one()
    {
        Partition partition = Lead([1, 2, 3], [1]);
        Fetch(partition, 2, 0);
        ChangeIsr(1, 2);
        Fetch(partition, 3, 0);

        partition.OnIsrChangeResult(IsrChanges.Proposals[0], IsrChangeResult.Refused(ErrorCode.IneligibleReplica));

        AssertWaitsForSilentJoiner(partition);
    }

    [Fact]
    public void A_lagging_follower_does_not_replace_the_pending_proposal()
    {
        Partition partition = Lead([1, 2, 3], [1, 2]);
        Fetch(partition, 3, 0);
        Elapse(30_001);

        partition.RemoveLaggards();

        AssertWaitsForSilentJoiner(partition);
    }

    [Fact]
    public void A_response_of_an_earlier_leader_epoch_changes_no_isr()
    {
        Partition partition = Lead([1, 2], [1]);
        Fetch(partition, 2, 0);
        _fixture.Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Leader = 1 }, 2));

        Assert.False(partition.OnIsrChangeResult(IsrChanges.Proposals[0], new IsrChangeResult(ErrorCode.None, 0, [1, 2], 1)));

        Assert.Equal([1], partition.InSyncReplicas);
    }

    [Theory]
    [InlineData(2, 9)]
    [InlineData(3, 10)]
    public void A_fetch_of_an_earlier_process_or_of_no_replica_commits_nothing(int replica, long brokerEpoch)
    {
        Partition partition = Lead([1, 2], [1, 2]);
        Append(partition, 1);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, partition.OnFollowerFetch(new FollowerFetch(replica, brokerEpoch, 1, 0, partition.NowMs), 1));

        Assert.Equal(0, partition.HighWatermark);
        Assert.Equal([2], partition.FindFollowersBelow(1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_follower_of_an_idle_partition_has_time_to_fetch_a_new_record(bool isSkippedBySession)
    {
        Partition partition = Lead([1, 2], [1, 2]);
        var session = new SessionFetches();
        var skipped = new SkippedFetches(session);
        partition.OnFollowerFetch(new FollowerFetch(2, 10, 0, 0, partition.NowMs, Skipped: skipped), 0);
        skipped.Start();
        Elapse(30_001);
        if (isSkippedBySession)
        {
            session.Add(_fixture.Time.GetTimestamp());
        }
        else
        {
            Fetch(partition, 2, 0);
        }

        Append(partition, 1);
        partition.RemoveLaggards();

        Assert.Empty(IsrChanges.Proposals);
    }

    [Fact]
    public void A_new_leader_says_no_end_before_it_knows_what_was_committed()
    {
        Partition partition = Lead([1, 2], [1, 2]);
        Append(partition, 2);
        _fixture.Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Leader = 1 }, 2));
        Assert.True(partition.IsHighWatermarkStale);
        Fetch(partition, 2, 1, leaderEpoch: 1);
        Assert.True(partition.IsHighWatermarkStale);
        Fetch(partition, 2, 2, leaderEpoch: 1);
        Assert.False(partition.IsHighWatermarkStale);
    }

    [Fact]
    public void A_follower_joins_only_once_it_has_reached_the_leaders_epoch()
    {
        Partition partition = Lead([1, 2, 3], [1, 2]);
        Append(partition, 4);
        _fixture.Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Leader = 1 }, 2));
        Fetch(partition, 3, 3, leaderEpoch: 1);
        Assert.Empty(IsrChanges.Proposals);
        Fetch(partition, 3, 4, leaderEpoch: 1);
        Assert.Single(IsrChanges.Proposals);
    }

    [Fact]
    public void A_replica_that_is_added_is_followed_from_then_on()
    {
        Partition partition = Lead([1], [1]);
        Append(partition, 1);
        Assert.Equal(ErrorCode.UnknownLeaderEpoch, partition.CheckFollower(2, 0));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, partition.CheckFollower(2, -1));
        _fixture.Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Replicas = [1, 2] }, 2));
        Assert.Equal(ErrorCode.None, partition.CheckFollower(2, 0));
        Fetch(partition, 2, 1);
        Assert.Single(IsrChanges.Proposals);
        Assert.Equal(0, partition.LeaderEpoch);
    }

    [Fact]
    public async Task The_low_watermark_is_that_of_the_slowest_that_is_alive()
    {
        Partition partition = Lead([1, 2, 3], [1, 2, 3]);
        Append(partition, 5);
        Fetch(partition, 2, 5);
        Fetch(partition, 3, 5);
        Task<ErrorCode> wait = partition.WaitUntilDeletedAsync(3, TimeSpan.FromSeconds(5)).AsTask();
        Assert.Equal((ErrorCode.None, 3L), partition.DeleteRecordsBefore(3));
        Fetch(partition, 2, 5, logStart: 3);
        Assert.Equal(0, partition.LowWatermark);
        _fixture.Apply(Broker(3, fenced: true));
        ChangeIsr(1, 2);
        Fetch(partition, 2, 5, logStart: 3);
        Assert.Equal(3, partition.LowWatermark);
        Fetch(partition, 2, 5, logStart: 4);
        Assert.Equal(ErrorCode.None, await wait);
    }

    [Fact]
    public void A_follower_takes_records_marks_and_starts_over_and_nothing_of_another_epoch()
    {
        _fixture.Apply([Broker(1), Broker(2), .. TopicOf("t", Id(1), 1, 2, 1)]);
        Partition partition = _fixture["t", 0];
        var data = new FetchResponse.PartitionData { Records = PartitionFixture.Batch("a", "b"), HighWatermark = 5, LogStartOffset = 1 };
        Assert.Equal(ErrorCode.NotLeaderOrFollower, partition.AppendAsFollower(1, data));
        Assert.Equal(ErrorCode.None, partition.AppendAsFollower(0, data));
        Assert.Equal((2L, 2L, 1L), (partition.Log.LogEndOffset, partition.HighWatermark, partition.Log.LogStartOffset));
        Assert.Equal(ErrorCode.OffsetOutOfRange, partition.AppendAsFollower(0, data));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, partition.TruncateToDivergence(1, new(0, 0)));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, partition.ResetToLeader(1, 0, 0));
    }

    [Fact]
    public void A_follower_deletes_share_state_only_after_a_successful_flush()
    {
        _fixture.Apply([Broker(1), Broker(2), .. TopicOf(TopicName.ShareGroupState, Id(1), 1, 2, 1)]);
        Partition partition = _fixture[TopicName.ShareGroupState, 0];
        partition.AppendAsFollower(0, new FetchResponse.PartitionData { Records = PartitionFixture.Batch("old", "snapshot"), LogStartOffset = 0 });
        var pruned = new FetchResponse.PartitionData { HighWatermark = 2, LogStartOffset = 1 };

        _fixture.Disk.Fault = (operation, _) => operation == StorageOperation.Flush ? new StorageFullException("full") : null;
        partition.AppendAsFollower(0, pruned);
        Assert.Equal((0L, 0L), (partition.Log.RecoveryPoint, partition.Log.LogStartOffset));

        _fixture.Disk.Heal();
        partition.AppendAsFollower(0, pruned);
        Assert.Equal((2L, 1L), (partition.Log.RecoveryPoint, partition.Log.LogStartOffset));
    }

    [Fact]
    public void A_follower_behind_the_leaders_start_begins_there_and_one_beyond_its_end_is_cut()
    {
        _fixture.Apply([Broker(1), Broker(2), .. TopicOf("t", Id(1), 1, 2, 1)]);
        Partition partition = _fixture["t", 0];
        partition.AppendAsFollower(0, new FetchResponse.PartitionData { Records = PartitionFixture.Batch("a"), HighWatermark = 0, LogStartOffset = 0 });
        partition.ResetToLeader(0, 7, 9);
        Assert.Equal((7L, 7L), (partition.Log.LogStartOffset, partition.Log.LogEndOffset));
        partition.ResetToLeader(0, 9, 9, [new(4000, 1, LastSequence: 4, LastTimestamp: -1, CoordinatorEpoch: -1, TransactionStartOffset: -1, DeletedSequence: 4)]);
        Assert.Equal((9L, 4), (partition.Log.LogEndOffset, Assert.Single(partition.Log.ActiveProducers()).LastSequence));
        partition.ResetToLeader(0, 3, 5);
        Assert.Equal(5, partition.Log.LogEndOffset);
    }

    [Theory]
    [InlineData(500, 1_500)]
    [InlineData(5_000, 15_000)]
    public void A_leader_is_sure_for_as_long_as_three_fetches_may_be_held(int fetchWaitMaxMs, int sureForMs)
    {
        using PartitionFixture fixture = new(fetchWaitMaxMs: fetchWaitMaxMs);
        Partition partition = Lead(fixture, [1, 2], [1, 2]);
        Fetch(partition, 2, 0);
        fixture.Time.Advance(TimeSpan.FromMilliseconds(sureForMs));
        Assert.True(partition.IsSureToLead);
        fixture.Time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.False(partition.IsSureToLead);
    }

    [Fact]
    public void A_fetch_that_was_under_way_during_a_pause_does_not_prove_that_nobody_else_leads()
    {
        Partition partition = Lead([1, 2], [1, 2]);
        Fetch(partition, 2, 0);
        Elapse(5_000);
        Fetch(partition, 2, 0);
        Assert.False(partition.IsSureToLead);
        Fetch(partition, 2, 0);
        Assert.True(partition.IsSureToLead);
    }

    [Fact]
    public void Fetches_that_were_under_way_over_several_connections_do_not_prove_that_nobody_else_leads()
    {
        Partition partition = Lead([1, 2], [1, 2]);
        Fetch(partition, 2, 0);
        Elapse(5_000);
        Fetch(partition, 2, 0);
        Fetch(partition, 2, 0, connection: 2);
        Fetch(partition, 2, 0, connection: 3);
        Assert.False(partition.IsSureToLead);
        Fetch(partition, 2, 0, connection: 3);
        Assert.True(partition.IsSureToLead);
    }

    [Fact]
    public void A_leader_alone_in_sync_is_sure_to_lead_while_it_hears_of_changes()
    {
        using PartitionFixture fixture = new();
        Partition partition = Lead(fixture, [1, 2], [1]);
        Assert.True(partition.IsSureToLead);
        fixture.MetadataStaleUntil = long.MaxValue;
        Assert.False(partition.IsSureToLead);
    }

    [Fact]
    public void A_leader_alone_in_sync_may_have_been_succeeded_by_an_eligible_replica_that_does_not_follow_it()
    {
        Partition partition = Lead([1, 2, 3], [1]);
        _fixture.Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, EligibleLeaderReplicas = [2] }, 2));
        Assert.False(partition.IsSureToLead);
        Append(partition, 1);
        FetchTwice(partition, 3);
        Assert.False(partition.IsSureToLead);
        FetchTwice(partition, 2);
        Assert.True(partition.IsSureToLead);
    }

    [Fact]
    public void A_leader_whose_eligible_replica_is_away_is_sure_while_its_metadata_is_current()
    {
        Partition partition = Lead([1, 2], [1], minIsr: 2);
        _fixture.Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, EligibleLeaderReplicas = [2] }, 2));
        _fixture.IsMetadataCurrent = true;
        Assert.True(partition.IsSureToLead);
        _fixture.IsMetadataCurrent = false;
        Assert.False(partition.IsSureToLead);
    }

    [Fact]
    public void A_leader_alone_in_sync_may_have_been_succeeded_by_a_replica_whose_joining_was_not_answered()
    {
        Partition partition = Lead([1, 2], [1]);
        FetchTwice(partition, 2);
        Assert.Single(IsrChanges.Proposals);
        Assert.True(partition.IsSureToLead);
        Elapse(5_000);
        Assert.False(partition.IsSureToLead);
    }

    [Fact]
    public void A_leader_that_does_not_hear_of_changes_is_not_sure_to_lead_until_it_is_followed_again()
    {
        using PartitionFixture fixture = new();
        Partition partition = Lead(fixture, [1, 2], [1, 2]);
        Fetch(partition, 2, 0);
        Assert.True(partition.IsSureToLead);

        fixture.MetadataStaleUntil = long.MaxValue;
        Assert.False(partition.IsSureToLead);

        fixture.Time.Advance(TimeSpan.FromMilliseconds(10));
        fixture.MetadataStaleUntil = fixture.Time.GetTimestamp();
        Assert.False(partition.IsSureToLead);
        FetchTwice(partition, 2);
        Assert.True(partition.IsSureToLead);
    }

    [Fact]
    public void A_leader_that_may_have_a_successor_does_not_tell_producers_that_records_are_missing()
    {
        Partition partition = Lead([1, 2], [1, 2]);
        Fetch(partition, 2, 0);
        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 0));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, AppendOf(partition, sequence: 5));
        FetchTwice(partition, 2);
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, AppendOf(partition, sequence: 5));

        Elapse(1_501);
        Assert.False(partition.IsSureToLead);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, AppendOf(partition, sequence: 5));
        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 1));

        ChangeIsr(1);
        Assert.True(partition.IsSureToLead);
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, AppendOf(partition, sequence: 5));
    }

    [Fact]
    public void Records_are_missing_once_all_in_sync_have_followed_since_the_producer_came_first()
    {
        Partition partition = Lead([1, 2, 3], [1, 2, 3]);
        FetchTwice(partition, 2);
        FetchTwice(partition, 3);
        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 0));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, AppendOf(partition, sequence: 5));
        FetchTwice(partition, 2);
        Elapse(1);
        Fetch(partition, 3, 0);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, AppendOf(partition, sequence: 5));
        Fetch(partition, 3, 0);
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, AppendOf(partition, sequence: 5));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, AppendOf(partition, sequence: 6));
    }

    [Fact]
    public void Of_batches_that_come_together_the_first_is_told_that_records_are_missing()
    {
        Partition partition = Lead([1, 2], [1, 2]);
        Fetch(partition, 2, 0);
        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 0));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, AppendOf(partition, sequence: 5));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, AppendOf(partition, sequence: 6));
        FetchTwice(partition, 2);
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, AppendOf(partition, sequence: 5));
    }

    [Fact]
    public void What_follows_a_refused_batch_waits_until_that_comes_again()
    {
        Partition partition = Lead([1, 2], [1], minIsr: 2);
        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 0));
        Assert.Equal(ErrorCode.NotEnoughReplicas, AppendOf(partition, sequence: 1, acks: -1));

        // On its way already when there are enough again.
        ChangeIsr(1, 2);
        Assert.Equal(ErrorCode.NotEnoughReplicas, AppendOf(partition, sequence: 2, acks: -1));
        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 1, acks: -1));
        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 2, acks: -1));
    }

    [Fact]
    public void What_follows_the_refused_retry_of_a_stored_batch_waits_too()
    {
        Partition partition = Lead([1, 2], [1], minIsr: 2);
        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 0));
        Assert.Equal(ErrorCode.NotEnoughReplicas, AppendOf(partition, sequence: 0, All));
        ChangeIsr(1, 2);

        Assert.Equal(ErrorCode.NotEnoughReplicas, AppendOf(partition, sequence: 1, All));

        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 0, All));
        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 1, All));
    }

    [Fact]
    public void A_refused_batch_that_does_not_come_again_is_missing()
    {
        Partition partition = Lead([1], [1]);
        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 0));
        _fixture.Apply(Config("t", "min.insync.replicas", "2"), Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Replicas = [1, 2] }, 2));
        Assert.Equal(ErrorCode.NotEnoughReplicas, AppendOf(partition, sequence: 1, acks: -1));
        _fixture.Apply(Config("t", "min.insync.replicas", "1"), Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Replicas = [1] }, 2));

        Assert.Equal(ErrorCode.NotEnoughReplicas, AppendOf(partition, sequence: 2));
        Elapse((int)RefusedBatches.ExpectedForMs);
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, AppendOf(partition, sequence: 2));
    }

    [Fact]
    public void A_new_batch_waits_for_the_retries_of_all_refused_ones()
    {
        Partition partition = Lead([1, 2], [1], minIsr: 2);
        Assert.Equal(ErrorCode.NotEnoughReplicas, AppendOf(partition, sequence: 0, All));
        Assert.Equal(ErrorCode.NotEnoughReplicas, AppendOf(partition, sequence: 1));
        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 0));

        // A duplicate resolves nothing.
        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 0));
        Assert.Equal(ErrorCode.NotEnoughReplicas, AppendOf(partition, sequence: 2));
        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 1));
        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 2));
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, AppendOf(partition, sequence: 4));
    }

    [Fact]
    public void A_refused_batch_holds_back_only_its_own_producer_epoch()
    {
        Partition partition = Lead([1, 2], [1], minIsr: 2);
        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 0));
        Assert.Equal(ErrorCode.NotEnoughReplicas, AppendOf(partition, sequence: 1, All));

        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, AppendOf(partition, sequence: 2, epoch: 1));
    }

    [Fact]
    public void In_a_cluster_an_unknown_producer_continues_with_its_retry_however_late()
    {
        Partition partition = Lead([1], [1]);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, AppendOf(partition, sequence: 40));

        Elapse(10 * (int)RefusedBatches.ExpectedForMs);

        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 40));
    }

    [Fact]
    public void An_unknown_producer_of_another_client_waits_only_for_a_batch_that_this_broker_has_refused()
    {
        Partition partition = Lead([1, 2], [1], minIsr: 2);
        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 40, producer: 1, isJava: false));

        Assert.Equal(ErrorCode.NotEnoughReplicas, AppendOf(partition, sequence: 40, All, isJava: false));
        Assert.Equal(ErrorCode.NotEnoughReplicas, AppendOf(partition, sequence: 41, isJava: false));
        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 40, isJava: false));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public void A_partition_that_gains_a_replica_leaves_its_pinned_segment(bool isPinned, int segments)
    {
        Assert.SkipUnless(Platform.Capabilities.HasSendFile, "this platform has no sendfile");
        Partition partition = Lead([1], [1]);
        Append(partition, 1);
        if (isPinned)
        {
            string pin = Path.Combine(partition.Log.DirectoryPath, "00000000000000000000.pinned");
            _fixture.Storage.Open(pin, Platform.Files.StorageOpenMode.OpenOrCreate).Dispose();
        }

        _fixture.Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Replicas = [1, 2] }, 2));

        Assert.Equal(segments, partition.Log.SegmentCount);
    }

    [Fact]
    public void A_full_table_of_refusals_blocks_no_producer_and_drops_only_expired_entries()
    {
        const long Other = RefusedBatches.MaxEntries;
        Partition partition = Lead([1], [1]);
        for (int producer = 0; producer < RefusedBatches.MaxEntries; producer++)
        {
            Assert.Equal(ErrorCode.NotLeaderOrFollower, AppendOf(partition, sequence: 40, producer: producer));
        }

        Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 40, producer: Other));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, AppendOf(partition, sequence: 41, producer: 0));
        Elapse((int)RefusedBatches.ExpectedForMs);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, AppendOf(partition, sequence: 40, producer: Other + 1));
    }

    [Fact]
    public void A_full_table_of_doubts_costs_a_producer_one_more_retry()
    {
        Partition partition = Lead([1, 2], [1, 2]);
        Fetch(partition, 2, 0);
        for (int producer = 0; producer <= SequenceDoubts.MaxProducers; producer++)
        {
            Assert.Equal(ErrorCode.None, AppendOf(partition, sequence: 0, producer: producer));
            Assert.Equal(ErrorCode.NotLeaderOrFollower, AppendOf(partition, sequence: 5, producer: producer));
        }

        FetchTwice(partition, 2);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, AppendOf(partition, sequence: 5, producer: 0));
        FetchTwice(partition, 2);
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, AppendOf(partition, sequence: 5, producer: 0));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(RecordBatch.HeaderSize)]
    public void Seed_data_that_ends_in_an_incomplete_batch_is_refused_whole(int bytesOfLast)
    {
        Partition partition = Lead([1], [1]);
        byte[] batch = PartitionFixture.Batch("value");
        byte[] batches = [.. batch, .. batch[..bytesOfLast]];

        Assert.Equal(ErrorCode.CorruptMessage, partition.AppendLoaded(batches).ErrorCode);
        Assert.Equal(0, partition.Log.LogEndOffset);
    }

    [Fact]
    public void A_former_leader_neither_loads_nor_deletes_records()
    {
        Partition partition = Lead([1, 2], [1, 2]);
        _fixture.Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Leader = 2 }, 2));

        Assert.Equal(ErrorCode.NotLeaderOrFollower, partition.AppendLoaded(PartitionFixture.Batch("value")).ErrorCode);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, partition.DeleteRecordsBefore(-1).ErrorCode);
    }

    [Fact]
    public void A_committed_batch_is_not_acknowledged_after_the_ISR_has_become_too_small()
    {
        Partition partition = Lead([1, 2], [1, 2], minIsr: 2);
        Append(partition, 1);
        Fetch(partition, 2, 1);

        ChangeIsr(1);

        Assert.Equal(ErrorCode.NotEnoughReplicasAfterAppend, partition.FindOutcome(offset: 1, leaderEpoch: 0));
    }

    [Fact]
    public void An_image_older_than_the_controllers_response_does_not_remove_a_follower()
    {
        Partition partition = Lead([1, 2], [1]);
        Fetch(partition, 2, 0);
        partition.OnIsrChangeResult(Assert.Single(IsrChanges.Proposals), new IsrChangeResult(ErrorCode.None, 0, [1, 2], PartitionEpoch: 3));

        _fixture.Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Replicas = [1] }, 2));
        Append(partition, 1);

        Assert.Equal(0, partition.HighWatermark);
    }

    public static TheoryData<short> VersionsOfAlterPartition
    {
        get
        {
            ApiInfo api = ApiCatalog.Get(ApiKey.AlterPartition);
            return [.. Enumerable.Range(api.MinVersion, api.LatestStableVersion - api.MinVersion + 1).Select(version => (short)version)];
        }
    }

    [Theory]
    [MemberData(nameof(VersionsOfAlterPartition))]
    public void What_is_proposed_can_be_sent_in_every_version(short version)
    {
        IsrProposal proposal = new(Lead([1, 2, 3], [1, 2, 3]), [new IsrMember(1, 11), new IsrMember(2, 12)], LeaderEpoch: 4, PartitionEpoch: 5);

        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        IsrKeeper.Describe([proposal], 1, 11, version).Write(ref writer, version);
        writer.Flush();
        var reader = new WireReader(output.WrittenMemory);
        var read = AlterPartitionRequest.Read(ref reader, version);

        AlterPartitionRequest.PartitionData asked = Assert.Single(Assert.Single(read.Topics).Partitions);
        Assert.Equal((4, 5), (asked.LeaderEpoch, asked.PartitionEpoch));
        Assert.Equal([1, 2], version < 3 ? asked.NewIsr : asked.NewIsrWithEpochs.Select(member => member.BrokerId));
    }

    [Fact]
    public void What_lacked_replicas_in_sync_is_committed_when_fewer_are_asked_for()
    {
        Partition partition = Lead([1, 2], [1], minIsr: 2);
        Append(partition, 3);
        Assert.Equal(0, partition.HighWatermark);

        _fixture.Apply(Config("t", "min.insync.replicas", "1"));

        Assert.Equal(3, partition.HighWatermark);
    }

    [Fact]
    public void A_replica_that_leaves_the_ISR_while_more_are_asked_for_is_still_waited_for()
    {
        Partition partition = Lead([1, 2], [1, 2]);
        Append(partition, 3);

        _fixture.Apply(Config("t", "min.insync.replicas", "2"), Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Isr = [1] }, 2));

        Assert.Equal(0, partition.HighWatermark);
    }

    private Partition Lead(int[] replicas, int[] isr, int minIsr = 1) => Lead(_fixture, replicas, isr, minIsr);

    private static Partition Lead(PartitionFixture fixture, int[] replicas, int[] isr, int minIsr = 1)
    {
        MetadataRecord partition = Of(
            new PartitionRecord
            {
                TopicId = Id(1),
                PartitionId = 0,
                Replicas = [.. replicas],
                Isr = [.. isr],
                Leader = 1,
                LeaderEpoch = 0,
                PartitionEpoch = 0,
                Directories = [.. replicas.Select(_ => DirectoryIds.Unassigned)],
            },
            2);
        fixture.Apply([Broker(1), Broker(2), Broker(3), Topic("t", Id(1)), partition, Config("t", "min.insync.replicas", $"{minIsr}")]);
        return fixture["t", 0];
    }

    private static void Append(Partition partition, int records) => Assert.Equal(
        ErrorCode.None,
        partition.AppendAsLeader(PartitionFixture.Batch([.. Enumerable.Range(0, records).Select(i => $"{i}")]), 1, AppendOrigin.Client).ErrorCode);

    private static ErrorCode AppendOf(Partition partition, int sequence, short acks = 1, long producer = 7, short epoch = 0, bool isJava = true)
    {
        using var builder = new RecordBatchBuilder { ProducerId = producer, ProducerEpoch = epoch, BaseSequence = sequence };
        builder.Append(1, null, [1]);
        return partition.AppendFromClient(builder.Build(), acks, mayAwaitOtherBroker: isJava).ErrorCode;
    }

    private static void Fetch(Partition partition, int replica, long offset, int leaderEpoch = 0, long logStart = 0, long brokerEpoch = 10, long connection = 1)
    {
        Assert.Equal(ErrorCode.None, partition.CheckFollower(replica, leaderEpoch));
        var fetch = new FollowerFetch(replica, brokerEpoch, offset, logStart, partition.NowMs, HasRecords: offset < partition.Log.LogEndOffset, connection);
        Assert.Equal(ErrorCode.None, partition.OnFollowerFetch(fetch, partition.Log.LogEndOffset));
    }

    // The controller may have added broker 3 to the ISR, and could then elect it.
    private void AssertWaitsForSilentJoiner(Partition partition)
    {
        Elapse(30_001);
        Append(partition, 1);
        Fetch(partition, 2, 1);
        Assert.Equal(0, partition.HighWatermark);
    }

    private void FetchTwice(Partition partition, int replica)
    {
        Elapse(1);
        Fetch(partition, replica, 0);
        Fetch(partition, replica, 0);
    }

    private void ChangeIsr(params int[] isr) =>
        _fixture.Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Isr = [.. isr] }, 2));

    private void Elapse(int ms) => _fixture.Time.Advance(TimeSpan.FromMilliseconds(ms));
}
