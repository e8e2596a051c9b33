using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Replication.Quorum.Core;
using Compat.Wire;
using static Compat.Replication.Tests.Metadata.Records;
using static Compat.Replication.Tests.Quorum.Core.CoreScript;

namespace Compat.Replication.Tests.Quorum.Core;

/// <summary>How voters come and go (KIP-853), rule by rule, each with a mutant that its test notices.</summary>
public sealed class VoterChangesTests
{
    private static readonly VersionRange Levels = new(0, 1);

    [Fact]
    public void An_observer_votes_once_a_majority_with_it_has_the_change() => Rule.Holds(
        rules =>
        {
            CoreScript leader = LeaderOf(rules, voters: 3);
            long added = Add(leader, 4);
            Assert.Equal([1, 2, 3, 4], VotersOf(leader));
            // Two of four are no majority, though they were one of three.
            leader.Replicate(2);
            Assert.Null(leader.AnswerTo(added));
            leader.Replicate(2, 4);
            Assert.Equal(new ChangeVotersReply(ErrorCode.None), leader.AnswerTo(added));
            Assert.Equal(leader.Core.Log.EndOffset, leader.Core.HighWatermark);
        },
        new CountsOnlyCommittedVoters());

    [Fact]
    public void Who_lags_is_not_added() => Rule.Holds(
        rules =>
        {
            CoreScript leader = LeaderOf(rules, voters: 3);
            leader.Ask(leader.FetchBy(4, 0, 0));
            long token = BeginToAdd(leader, 4);
            leader.Answer(4, new ProbeVoterReply(ErrorCode.None, Levels));
            AssertRefused(leader, token, ErrorCode.RequestTimedOut, "lagging behind");
            Assert.Equal([1, 2, 3], VotersOf(leader));
        },
        new AddsWhoLags());

    [Fact]
    public void Voters_change_only_after_a_record_of_the_epoch_is_committed() => Rule.Holds(
        rules =>
        {
            CoreScript leader = new CoreScript(rules, kraftVersion: 1).Elect();
            long token = BeginToRemove(leader, 3);
            AssertRefused(leader, token, ErrorCode.RequestTimedOut, "fence previous voter changes");
            leader.Replicate(2);
            BeginToRemove(leader, 3);
            Assert.Equal([1, 2], VotersOf(leader));
        },
        new ChangesVotersBeforeItsEpochCommits());

    [Fact]
    public void A_change_waits_until_the_one_before_is_committed() => Rule.Holds(
        rules =>
        {
            CoreScript leader = LeaderOf(rules, voters: 5);
            long first = BeginToRemove(leader, 5);
            AssertRefused(leader, BeginToRemove(leader, 4), ErrorCode.RequestTimedOut, "previous voter change request");
            // The first one is given up, but may still be committed.
            leader.Pass(2_100);
            Assert.Equal(ErrorCode.RequestTimedOut, leader.AnswerTo(first)!.Error);
            AssertRefused(leader, BeginToRemove(leader, 4), ErrorCode.RequestTimedOut, "commit the latest voter change");
            leader.Replicate(2, 3);
            BeginToRemove(leader, 4);
            Assert.Equal([1, 2, 3], VotersOf(leader));
        },
        new ChangesVotersTwiceAtOnce());

    [Fact]
    public void A_leader_that_removes_itself_leads_until_that_is_committed() => Rule.Holds(
        rules =>
        {
            CoreScript leader = LeaderOf(rules, voters: 3);
            long removed = BeginToRemove(leader, 1);
            leader.Replicate(2);
            Assert.True(leader.Core.IsLeader);
            Assert.Null(leader.AnswerTo(removed));
            leader.Replicate(3);
            Assert.Equal(ErrorCode.None, leader.AnswerTo(removed)!.Error);
            Assert.False(leader.Core.IsLeader);
            Assert.Equal([2, 3], leader.LastTo<EndEpochRequest>(2).Successors.Select(successor => successor.Id));
            leader.Pass(10_000);
            Assert.False(leader.Core.IsLeader);
        },
        new LeavesBeforeItIsCommitted(),
        new LeadsWithoutAVote());

    [Fact]
    public void A_removed_leader_looks_for_its_successor_once_the_voters_know_of_its_resignation()
    {
        CoreScript leader = LeaderOf(new QuorumRules(), voters: 3);
        BeginToRemove(leader, 1);
        leader.Replicate(2, 3);
        var acknowledged = new EndEpochReply(ErrorCode.None, new LeaderAndEpoch(-1, leader.Core.Epoch), null);
        int earlier = leader.Effects.Count;

        leader.Answer(2, acknowledged);
        Assert.DoesNotContain(leader.Effects.Skip(earlier), effect => effect is SendRequest { Request: FetchLogRequest });

        leader.Answer(3, acknowledged);
        Assert.Contains(leader.Effects.Skip(earlier), effect => effect is SendRequest { Request: FetchLogRequest });
    }

    [Fact]
    public void A_removed_founder_asks_the_voters_of_its_log_for_the_leader()
    {
        // Its settings name no other node.
        CoreScript founder = LeaderOf(new QuorumRules(), voters: 1);
        Add(founder, 2);
        founder.Replicate(2);
        BeginToRemove(founder, 1);
        founder.Replicate(2);
        Assert.False(founder.Core.IsLeader);

        founder.Pass(10_000);
        founder.LastTo<FetchLogRequest>(2);
        founder.Answer(2, founder.Fetched(leader: 2, highWatermark: -1));
        Assert.Equal(2, founder.Core.Leader.LeaderId);
    }

    [Fact]
    public void Who_alone_knows_that_it_was_removed_stands_for_election_until_others_do() => Rule.Holds(
        rules =>
        {
            CoreScript leader = LeaderOf(rules, voters: 2);
            BeginToRemove(leader, 1);
            leader.Flush();
            leader.Do(core => core.Resign(core.Epoch, leader.Now));
            leader.Pass(5_000);
            for (int i = 0; i < 2; i++)
            {
                Assert.IsType<VoteRequest>(leader.LastTo(2)!.Request);
                leader.Answer(2, leader.Vote(isGranted: true));
            }
            Assert.True(leader.Core.IsLeader);
            leader.Replicate(2);
            Assert.False(leader.Core.IsLeader);
            leader.Pass(10_000);
            Assert.IsType<UnattachedState>(leader.Core.State);
        },
        new StandsOnlyWithAVote());

    [Fact]
    public void Voters_that_are_cut_off_the_log_never_were() => Rule.Holds(
        rules =>
        {
            var node = new CoreScript(rules, kraftVersion: 1);
            node.Begin(leader: 2, epoch: 5);
            node.Answer(2, node.Fetched(leader: 2, highWatermark: -1, Batch(0, 5), Change(1, 5, node.Voters.Remove(3))));
            Assert.Equal([1, 2], VotersOf(node));
            node.Flush();
            node.Answer(2, node.Fetched(leader: 2, highWatermark: -1) with { Diverging = new OffsetAndEpoch(1, 5) });
            Assert.Equal([1, 2, 3], VotersOf(node));
        },
        new KeepsCutVoters());

    [Fact]
    public void A_snapshot_brings_the_voters_of_its_end() => Rule.Holds(
        rules =>
        {
            var node = new CoreScript(rules, kraftVersion: 1);
            node.Do(core => core.SnapshotInstalled(new OffsetAndEpoch(100, 4), node.Voters.Remove(3), node.Now));
            Assert.Equal([1, 2], VotersOf(node));
        },
        new ForgetsVotersOfSnapshots());

    [Fact]
    public void A_controller_with_another_disk_is_another_one() => Rule.Holds(
        rules =>
        {
            CoreScript leader = LeaderOf(rules, voters: 3);
            leader.Propose();
            leader.Flush();
            var replaced = new ReplicaKey(2, Id(777));
            leader.Ask(leader.FetchBy(2, leader.Core.Log.EndOffset, leader.Core.Epoch) with { Replica = replaced });
            Assert.True(leader.Core.HighWatermark < leader.Core.Log.EndOffset);
            Assert.Contains(((LeaderState)leader.Core.State).Describe().Observers, observer => observer.Key == replaced);
            AssertRefused(leader, BeginToRemove(leader, replaced), ErrorCode.VoterNotFound, "Cannot remove voter ReplicaKey(id=2");
        },
        new KnowsVotersByIdOnly());

    [Fact]
    public void A_leader_that_was_alone_gives_the_first_who_joins_time_to_fetch()
    {
        CoreScript leader = LeaderOf(new QuorumRules(), voters: 1);
        leader.Pass(60_000);
        long added = Add(leader, 2);
        leader.Flush();
        leader.Pass(1_000);
        Assert.True(leader.Core.IsLeader);
        Assert.Null(leader.AnswerTo(added));
        leader.Replicate(2);
        Assert.Equal(ErrorCode.None, leader.AnswerTo(added)!.Error);
        // And it may go again, upon which the leader is alone.
        BeginToRemove(leader, 2);
        leader.Flush();
        leader.Pass(60_000);
        Assert.True(leader.Core.IsLeader);
        Assert.Equal(leader.Core.Log.EndOffset, leader.Core.HighWatermark);
        AssertRefused(leader, BeginToRemove(leader, 1), ErrorCode.VoterNotFound, "Cannot remove voter ReplicaKey(id=1");
    }

    [Fact]
    public void What_cannot_vote_is_refused_with_the_reason()
    {
        CoreScript leader = LeaderOf(new QuorumRules(), voters: 3);
        leader.Replicate(4);
        AssertRefused(leader, Ask(leader, new AddVoterRequest(new ReplicaKey(4, Uuid.Zero), [Endpoint(4)], true)), ErrorCode.InvalidRequest, "didn't include a valid voter");
        AssertRefused(leader, Ask(leader, new AddVoterRequest(Key(4), [new("OTHER", "node4", 9093, 0)], true)), ErrorCode.InvalidRequest, "for the default listener CONTROLLER");
        AssertRefused(leader, BeginToAdd(leader, 3), ErrorCode.DuplicateVoter, "is already part of the set of voters [ReplicaKey(id=1, directoryId=");
        long unable = BeginToAdd(leader, 4);
        leader.Answer(4, new ProbeVoterReply(ErrorCode.None, new VersionRange(0, 0)));
        AssertRefused(leader, unable, ErrorCode.InvalidRequest, "doesn't support the finalized version 1");
        leader.Pass(50);
        long absent = BeginToAdd(leader, 4);
        leader.Fail(4, RequestFailure.Broken);
        AssertRefused(leader, absent, ErrorCode.RequestTimedOut, "API_VERSIONS returned an error BROKER_NOT_AVAILABLE");
        CoreScript old = new CoreScript(new QuorumRules()).Elect();
        old.Replicate(2);
        AssertRefused(old, BeginToAdd(old, 4), ErrorCode.UnsupportedVersion, "because the kraft.version feature is 0");
    }

    [Fact]
    public void A_change_ends_with_the_epoch_of_its_leader()
    {
        CoreScript leader = LeaderOf(new QuorumRules(), voters: 3);
        long removed = BeginToRemove(leader, 3);
        leader.Do(core => core.Resign(core.Epoch, leader.Now));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, leader.AnswerTo(removed)!.Error);
    }

    [Fact]
    public void With_all_voters_introduced_the_log_takes_them_over()
    {
        CoreScript leader = new CoreScript(new QuorumRules()).Elect();
        leader.Replicate(2);
        Assert.EndsWith("that they do: 2, 3.", Upgrade(leader, validateOnly: true), StringComparison.Ordinal);
        Introduce(leader, 2);
        Assert.EndsWith("that they do: 3.", Upgrade(leader, validateOnly: false), StringComparison.Ordinal);
        leader.Pass(50);
        Introduce(leader, 3);
        Assert.Null(Upgrade(leader, validateOnly: true));
        Assert.Equal(0, leader.Core.Voters.KRaftVersion);
        Assert.Null(Upgrade(leader, validateOnly: false));
        Assert.Equal(1, leader.Core.Voters.KRaftVersion);
        Assert.Equal([Key(1), Key(2), Key(3)], leader.Core.Voters.Voters.Select(voter => voter.Key));
        leader.Replicate(2);
        Assert.Equal(leader.Core.Log.EndOffset, leader.Core.HighWatermark);
    }

    [Fact]
    public void A_voter_that_has_moved_is_in_the_log_where_it_is_now()
    {
        CoreScript leader = LeaderOf(new QuorumRules(), voters: 3);
        long end = leader.Core.Log.EndOffset;
        Introduce(leader, 2);
        Assert.Equal(end, leader.Core.Log.EndOffset);
        leader.Pass(50);
        long moved = Ask(leader, new UpdateVoterRequest(leader.Core.Epoch, Key(2), [new("CONTROLLER", "elsewhere", 1, 0)], Levels));
        Assert.Equal("elsewhere", leader.LastTo(2)!.To.Host);
        leader.Answer(2, new ProbeVoterReply(ErrorCode.None, Levels));
        Assert.Equal(ErrorCode.None, leader.AnswerTo(moved)!.Error);
        Assert.Equal("elsewhere", leader.Core.Voters.Find(2)!.Endpoints[0].Host);
        long other = Ask(leader, new UpdateVoterRequest(leader.Core.Epoch, new ReplicaKey(2, Id(777)), [Endpoint(2)], Levels));
        Assert.Equal(ErrorCode.VoterNotFound, leader.AnswerTo(other)!.Error);
    }

    [Fact]
    public void A_voter_introduces_itself_once_an_epoch()
    {
        var node = new CoreScript(new QuorumRules());
        Follow(node, leader: 2, epoch: 5);
        UpdateVoterRequest update = node.LastAsideTo<UpdateVoterRequest>(2);
        Assert.Equal((5, Key(1), Levels), (update.Epoch, update.Voter, update.KRaftVersions));
        node.Answer(2, new UpdateVoterReply(ErrorCode.None, new LeaderAndEpoch(2, 5), null));
        Keep(node, leader: 2, ms: 20_000);
        Assert.Single(node.Effects.OfType<SendRequest>(), send => send.Request is UpdateVoterRequest);
        Follow(node, leader: 3, epoch: 6);
        Assert.Equal(6, node.LastAsideTo<UpdateVoterRequest>(3).Epoch);
    }

    [Fact]
    public void A_controller_joins_by_itself_if_it_is_told_to()
    {
        var idle = new CoreScript(new QuorumRules(), self: 4, kraftVersion: 1);
        Follow(idle, leader: 2, epoch: 5);
        Assert.Equal(0, idle.CountAsideTo(2));

        var node = new CoreScript(new QuorumRules(), self: 4, kraftVersion: 1, joinsByItself: true);
        Follow(node, leader: 2, epoch: 5);
        AddVoterRequest add = node.LastAsideTo<AddVoterRequest>(2);
        Assert.Equal((Key(4), false), (add.Voter, add.AnswersWhenCommitted));
        node.Answer(2, new ChangeVotersReply(ErrorCode.RequestTimedOut));
        node.Pass(50);
        Keep(node, leader: 2, ms: 3_000);
        Assert.Single(node.Effects.OfType<SendRequest>(), send => send.Request is AddVoterRequest);
        Keep(node, leader: 2, ms: 3_500);
        Assert.Equal(2, node.Effects.OfType<SendRequest>().Count(send => send.Request is AddVoterRequest));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_controller_with_a_new_disk_takes_the_place_of_the_old_one(bool joinsByItself)
    {
        QuorumState empty = QuorumState.Initial with { MayLackRecords = true };
        var node = new CoreScript(
            new QuorumRules(), self: 3, remembered: empty, kraftVersion: 1, joinsByItself: joinsByItself, directory: Id(777), replacesLostVoter: !joinsByItself);
        Follow(node, leader: 2, epoch: 5);
        Assert.Equal(Key(3), node.LastAsideTo<RemoveVoterRequest>(2).Voter);
        node.Answer(2, new ChangeVotersReply(ErrorCode.None));
        node.Answer(2, node.Fetched(leader: 2, highWatermark: -1, Change(0, 5, node.Voters.Remove(3))));
        node.Flush();
        KeepUntilAside(node, leader: 2);
        Assert.Equal(new ReplicaKey(3, Id(777)), node.LastAsideTo<AddVoterRequest>(2).Voter);
    }

    [Theory]
    [InlineData(3, false, true)]
    [InlineData(3, true, false)]
    [InlineData(4, true, true)]
    public void Without_auto_join_no_other_controller_asks_for_a_place(int self, bool hasNewDisk, bool replacesLostVoter)
    {
        QuorumState remembered = QuorumState.Initial with { MayLackRecords = hasNewDisk };
        var node = new CoreScript(new QuorumRules(), self, remembered: remembered, kraftVersion: 1, directory: Id(777), replacesLostVoter: replacesLostVoter);

        Follow(node, leader: 2, epoch: 5);
        Keep(node, leader: 2, ms: 10_000);

        Assert.Equal(0, node.CountAsideTo(2));
    }

    [Fact]
    public void A_removal_without_a_directory_id_is_invalid()
    {
        CoreScript leader = LeaderOf(new QuorumRules(), voters: 3);

        AssertRefused(leader, BeginToRemove(leader, new ReplicaKey(3, Uuid.Zero)), ErrorCode.InvalidRequest, "didn't include a valid voter");
    }

    [Theory]
    [InlineData(0, "Can't downgrade the version of this feature.")]
    [InlineData(1, null)]
    public void A_kraft_version_that_is_not_higher_leaves_the_voters_unchanged(short level, string? problem)
    {
        CoreScript leader = LeaderOf(new QuorumRules(), voters: 3);
        BeginToRemove(leader, 3);

        Assert.Equal(problem, leader.Core.UpgradeKRaftVersion(leader.Core.Epoch, level, validateOnly: false, leader.Now));

        Assert.Equal(1, leader.Core.Voters.KRaftVersion);
        Assert.Equal([1, 2], VotersOf(leader));
    }

    [Fact]
    public void An_unreachable_node_does_not_block_other_changes()
    {
        CoreScript leader = LeaderOf(new QuorumRules(), voters: 3);
        BeginToAdd(leader, 4);
        leader.Fail(4, RequestFailure.Broken);

        AssertRefused(leader, BeginToAdd(leader, 4), ErrorCode.RequestTimedOut, "not ready to receive requests");

        Add(leader, 5);
        Assert.Equal([1, 2, 3, 5], VotersOf(leader));
    }

    [Fact]
    public void An_observer_that_is_one_fetch_behind_joins_without_waiting_for_the_commit()
    {
        CoreScript leader = LeaderOf(new QuorumRules(), voters: 3);
        long end = leader.Core.Log.EndOffset;
        leader.Ask(leader.FetchBy(4, 0, 0));
        leader.Propose();
        leader.Ask(leader.FetchBy(4, end, leader.Core.Epoch));

        long token = Ask(leader, new AddVoterRequest(Key(4), [Endpoint(4)], AnswersWhenCommitted: false));
        leader.Answer(4, new ProbeVoterReply(ErrorCode.None, Levels));

        Assert.Equal(new ChangeVotersReply(ErrorCode.None), leader.AnswerTo(token));
    }

    [Fact]
    public void A_voter_stops_introducing_itself_to_a_leader_that_lacks_the_request()
    {
        var node = new CoreScript(new QuorumRules());
        Follow(node, leader: 2, epoch: 5);
        SendRequest update = node.Effects.OfType<SendRequest>().Single(send => send.Request is UpdateVoterRequest);

        node.Do(core => core.Fail(2, update.CorrelationId, RequestFailure.Unsupported, node.Now));
        Keep(node, leader: 2, ms: 20_000);

        Assert.Equal(1, node.CountAsideTo(2));
    }

    [Theory]
    [InlineData(ErrorCode.BrokerNotAvailable, ErrorCode.RequestTimedOut)]
    [InlineData(ErrorCode.None, ErrorCode.InvalidRequest)]
    public void A_voter_keeps_its_address_if_the_probe_does_not_confirm_the_new_one(ErrorCode probeError, ErrorCode expected)
    {
        CoreScript leader = LeaderOf(new QuorumRules(), voters: 3);
        long token = Ask(leader, new UpdateVoterRequest(leader.Core.Epoch, Key(2), [Endpoint(9)], Levels));

        leader.Answer(2, new ProbeVoterReply(probeError, new VersionRange(0, 0)));

        Assert.Equal(expected, leader.AnswerTo(token)?.Error);
        Assert.Equal("node2", leader.Core.Voters.Find(2)!.Endpoints[0].Host);
    }

    private static CoreScript LeaderOf(QuorumRules rules, int voters)
    {
        var leader = new CoreScript(rules, voters: voters, kraftVersion: 1);
        if (voters > 1)
        {
            leader.Elect(voters == 5 ? [2, 3] : [2]);
        }
        leader.Replicate([.. Enumerable.Range(2, voters - 1)]);
        Assert.Equal(leader.Core.Log.EndOffset, leader.Core.HighWatermark);
        return leader;
    }

    private static void Follow(CoreScript node, int leader, int epoch)
    {
        node.Begin(leader, epoch);
        KeepUntilAside(node, leader);
    }

    /// <summary>Lets the node fetch for a moment, or until it has something else to say.</summary>
    private static void KeepUntilAside(CoreScript node, int leader)
    {
        int before = node.CountAsideTo(leader);
        for (int i = 0; i < 6 && node.CountAsideTo(leader) == before; i++)
        {
            Keep(node, leader, ms: 100);
        }
    }

    /// <summary>Lets the node fetch from its leader, which has nothing new, for a while.</summary>
    private static void Keep(CoreScript node, int leader, int ms)
    {
        for (int passed = 0; passed < ms; passed += 100)
        {
            node.Answer(leader, node.Fetched(leader, highWatermark: -1));
            node.Pass(100);
        }
    }

    private static int[] VotersOf(CoreScript node) => [.. node.Core.Voters.Voters.Select(voter => voter.NodeId)];

    private static byte[] Change(long offset, int epoch, VoterSet voters) => ControlRecords.ChangeOfVoters(offset, epoch, 1, voters, includeVersion: false);

    private static long Ask(CoreScript node, QuorumRequest request)
    {
        node.Ask(request);
        return node.LastToken;
    }

    private static long BeginToAdd(CoreScript leader, int id) => Ask(leader, new AddVoterRequest(Key(id), [Endpoint(id)], AnswersWhenCommitted: true));

    private static long Add(CoreScript leader, int id)
    {
        leader.Replicate(id);
        long token = BeginToAdd(leader, id);
        Assert.Equal(id, leader.LastAsideTo<ProbeVoterRequest>(id).VoterId);
        leader.Answer(id, new ProbeVoterReply(ErrorCode.None, Levels));
        return token;
    }

    private static long BeginToRemove(CoreScript leader, int id) => BeginToRemove(leader, Key(id));

    private static long BeginToRemove(CoreScript leader, ReplicaKey voter) => Ask(leader, new RemoveVoterRequest(voter));

    private static void Introduce(CoreScript leader, int id)
    {
        long token = Ask(leader, new UpdateVoterRequest(leader.Core.Epoch, Key(id), [Endpoint(id)], Levels));
        leader.Answer(id, new ProbeVoterReply(ErrorCode.None, Levels));
        Assert.Equal(ErrorCode.None, leader.AnswerTo(token)!.Error);
    }

    private static string? Upgrade(CoreScript leader, bool validateOnly)
    {
        string? problem = null;
        leader.Do(core => problem = core.UpgradeKRaftVersion(core.Epoch, 1, validateOnly, leader.Now));
        return problem;
    }

    private static void AssertRefused(CoreScript leader, long token, ErrorCode error, string message)
    {
        ChangeVotersReply answer = Assert.IsType<ChangeVotersReply>(leader.AnswerTo(token));
        Assert.Equal(error, answer.Error);
        Assert.Contains(message, answer.Message, StringComparison.Ordinal);
    }
}
