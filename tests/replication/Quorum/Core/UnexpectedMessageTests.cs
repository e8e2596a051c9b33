using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Replication.Quorum.Core;
using Compat.Wire;
using static Compat.Replication.Tests.Metadata.Records;
using static Compat.Replication.Tests.Quorum.Core.CoreScript;

namespace Compat.Replication.Tests.Quorum.Core;

/// <summary>Invalid, stale and misdirected messages must not change a node's vote, leader or log.</summary>
public sealed class UnexpectedMessageTests
{
    private readonly CoreScript _node = new(new QuorumRules());

    [Theory]
    [InlineData(-1, 1, false)]
    [InlineData(1, -1, false)]
    [InlineData(1, 6, false)]
    [InlineData(1, 7, true)]
    public void A_candidate_with_an_impossible_log_gets_no_vote_and_deposes_no_leader(long endOffset, int lastEpoch, bool isPreVote)
    {
        _node.Begin(leader: 2, epoch: 5);

        QuorumReply? reply = _node.Ask(new VoteRequest(6, Key(3), Key(1), new OffsetAndEpoch(endOffset, lastEpoch), isPreVote));

        Assert.True(reply is VoteReply { Error: ErrorCode.InvalidRequest, IsGranted: false });
        Assert.Equal(new LeaderAndEpoch(2, 5), _node.Core.Leader);
    }

    [Fact]
    public void A_candidate_of_an_earlier_epoch_gets_no_vote()
    {
        var node = new CoreScript(new QuorumRules(), remembered: new QuorumState(-1, 5, -1, Uuid.Zero));

        QuorumReply? reply = node.Ask(new VoteRequest(4, Key(3), Key(1), node.Core.Log.End, IsPreVote: false));

        Assert.True(reply is VoteReply { Error: ErrorCode.FencedLeaderEpoch, IsGranted: false });
    }

    [Fact]
    public void A_node_with_a_new_disk_does_not_vote_in_place_of_the_old_one()
    {
        QuorumReply? reply = _node.Ask(new VoteRequest(1, Key(3), new ReplicaKey(1, Id(777)), _node.Core.Log.End, IsPreVote: false));

        Assert.True(reply is VoteReply { Error: ErrorCode.InvalidVoterKey, IsGranted: false });
    }

    [Fact]
    public void A_vote_of_an_earlier_epoch_elects_no_leader()
    {
        _node.Pass(150);
        VoteReply stale = _node.Vote(isGranted: true);
        _node.Answer(2, stale);

        _node.Answer(2, stale);

        Assert.IsType<CandidateState>(_node.Core.State);
    }

    [Fact]
    public void A_fetch_with_the_id_of_the_leader_commits_no_unflushed_record()
    {
        _node.Elect();
        _node.Ask(_node.FetchBy(2, offset: 1, lastEpoch: 1));

        QuorumReply? reply = _node.Ask(_node.FetchBy(1, offset: 1, lastEpoch: 1));

        Assert.Equal(0, _node.Core.HighWatermark);
        Assert.Equal(ErrorCode.InvalidRequest, reply?.Error);
    }

    [Fact]
    public void A_follower_refuses_the_requests_that_only_a_leader_serves()
    {
        _node.Begin(leader: 2, epoch: 5);
        QuorumRequest[] requests =
        [
            _node.FetchBy(3, offset: 0, lastEpoch: 0),
            new FetchSnapshotRequest(5, Key(3), new OffsetAndEpoch(100, 4), Position: 0, MaxBytes: 100),
            new UpdateVoterRequest(5, Key(3), [Endpoint(3)], new VersionRange(0, 1)),
            new AddVoterRequest(Key(4), [Endpoint(4)], AnswersWhenCommitted: true),
            new RemoveVoterRequest(Key(3)),
        ];

        Assert.All(requests, request => Assert.Equal(ErrorCode.NotLeaderOrFollower, _node.Ask(request)?.Error));
    }

    [Fact]
    public void A_follower_appends_no_records_from_another_follower()
    {
        AskNodeThreeForLeader();

        _node.Answer(3, _node.Fetched(leader: 2, highWatermark: 1, Batch(0, 5)));

        Assert.Equal((0, 0), (_node.Core.Log.EndOffset, _node.Core.HighWatermark));
    }

    [Theory]
    [InlineData(3, 5, 2)]
    [InlineData(3, 6, 3)]
    [InlineData(-1, 6, -1)]
    public void A_follower_leaves_its_leader_only_for_a_later_epoch(int namedLeader, int epoch, int expectedLeader)
    {
        AskNodeThreeForLeader();

        _node.Answer(3, new FetchLogReply(ErrorCode.NotLeaderOrFollower, new LeaderAndEpoch(namedLeader, epoch), null));

        Assert.Equal(new LeaderAndEpoch(expectedLeader, epoch), _node.Core.Leader);
    }

    [Fact]
    public void A_divergence_that_removes_nothing_is_retried_after_a_backoff()
    {
        _node.Begin(leader: 2, epoch: 5);

        AssertIgnoredAndRetried(_node.Fetched(leader: 2, highWatermark: -1) with { Diverging = new OffsetAndEpoch(0, 0) });
    }

    [Theory]
    [InlineData(100, 0, 0)]
    [InlineData(100, 2, 3)]
    [InlineData(200, 0, 3)]
    public void A_snapshot_chunk_that_is_empty_or_was_not_requested_is_not_stored(long snapshotOffset, long position, int length)
    {
        _node.Begin(leader: 2, epoch: 5);
        _node.Answer(2, _node.Fetched(leader: 2, highWatermark: -1) with { SnapshotId = new OffsetAndEpoch(100, 4) });

        AssertIgnoredAndRetried(new FetchSnapshotReply(
            ErrorCode.None, _node.Core.Leader, null, new OffsetAndEpoch(snapshotOffset, 4), Size: 5, position, Bytes: new byte[length]));
    }

    private void AskNodeThreeForLeader()
    {
        _node.Begin(leader: 2, epoch: 5);
        _node.Fail(2, RequestFailure.TimedOut);
        Assert.Equal(5, _node.LastTo<FetchLogRequest>(3).Epoch);
    }

    private void AssertIgnoredAndRetried(QuorumReply reply)
    {
        SendRequest sent = _node.LastTo(2)!;
        int effects = _node.Effects.Count;

        _node.Answer(2, reply);

        Assert.All(_node.Effects.Skip(effects), effect => Assert.IsType<SendRequest>(effect));
        Assert.Same(sent, _node.LastTo(2));
        _node.Pass(_node.Core.Options.RetryBackoffMs);
        Assert.NotSame(sent, _node.LastTo(2));
        Assert.Equal(sent.Request, _node.LastTo(2)!.Request);
    }
}
