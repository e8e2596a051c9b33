using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Replication.Quorum.Core;
using static Compat.Replication.Tests.Quorum.Core.CoreScript;

namespace Compat.Replication.Tests.Quorum.Core;

/// <summary>A voter that may have lost records, and the candidates that ask it.</summary>
public class LostVotesTests
{
    private static readonly QuorumRules Rules = new();
    private static readonly QuorumState Emptied = QuorumState.Initial with { MayLackRecords = true };

    [Theory]
    [InlineData(3, 5, false, false, true)]
    [InlineData(3, 0, false, true, false)]
    [InlineData(3, 0, true, false, false)]
    [InlineData(2, 5, true, true, false)]
    public void An_empty_voter_grants_only_to_a_new_cluster_or_to_the_only_other_voter(int voters, long candidateEnd, bool hasHadMetadata, bool isGranted, bool isDoubtful)
    {
        var node = new CoreScript(Rules, voters: voters, remembered: Emptied, hasHadMetadata: hasHadMetadata);

        var reply = (VoteReply)node.Ask(new VoteRequest(2, Key(2), node.Self, new OffsetAndEpoch(candidateEnd, candidateEnd > 0 ? 1 : 0), IsPreVote: false))!;

        Assert.Equal((isGranted, isDoubtful), (reply.IsGranted, reply.IsDoubtful));
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void An_empty_log_stands_for_election_only_in_a_new_cluster(bool hasHadMetadata, bool stands)
    {
        var node = new CoreScript(Rules, remembered: Emptied, hasHadMetadata: hasHadMetadata);

        node.Pass(10_000);

        Assert.Equal(stands, node.Effects.OfType<SendRequest>().Any(send => send.Request is VoteRequest));
    }

    [Theory]
    [InlineData(true, 0, null, true)]
    [InlineData(true, 0, 1, false)]
    [InlineData(false, 1, 0, true)]
    [InlineData(false, 1, 1, false)]
    public void A_vote_makes_no_majority_if_the_candidate_knows_that_its_voter_had_more(bool isDoubtful, long voterEnd, int? registeredAt, bool isEnough)
    {
        CoreScript node = Nominee(registeredAt);

        node.Answer(2, node.Vote(isGranted: !isDoubtful) with { IsDoubtful = isDoubtful, LogEndOffset = voterEnd });

        Assert.Equal(isEnough, node.Core.State is CandidateState);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Doubtful_votes_elect_only_if_all_voters_agree(bool doesThirdAgree)
    {
        CoreScript node = Nominee(registeredAt: 1);

        node.Answer(2, node.Vote(isGranted: false) with { IsDoubtful = true });
        node.Answer(3, node.Vote(isGranted: false) with { IsDoubtful = doesThirdAgree });

        Assert.Equal(doesThirdAgree, node.Core.State is CandidateState);
    }

    [Theory]
    [InlineData(0, -1)]
    [InlineData(2, 2)]
    public void A_refusal_names_the_committed_records_that_the_candidate_lacks(long highWatermark, long expected)
    {
        var node = new CoreScript(Rules);
        node.Begin(leader: 2, epoch: 1);
        node.Answer(2, node.Fetched(2, highWatermark: 0, Batch(0, 1)));
        node.Flush();
        node.Answer(2, node.Fetched(2, highWatermark, Batch(1, 1)));
        node.Flush();

        var reply = (VoteReply)node.Ask(new VoteRequest(1, Key(3), node.Self, new OffsetAndEpoch(1, 1), IsPreVote: true))!;

        Assert.Equal((false, expected), (reply.IsGranted, reply.HighWatermark));
    }

    [Theory]
    [InlineData(-1, true)]
    [InlineData(9, false)]
    public void A_node_that_lacks_committed_records_takes_no_vote_from_an_older_copy(long highWatermark, bool isElected)
    {
        CoreScript node = Nominee(registeredAt: null);

        node.Answer(3, node.Vote(isGranted: false) with { HighWatermark = highWatermark });
        node.Answer(2, node.Vote(isGranted: true));

        Assert.Equal(isElected, node.Core.State is CandidateState);
    }

    [Fact]
    public void The_doubts_end_durably_once_the_leaders_first_high_watermark_is_flushed()
    {
        var node = new CoreScript(Rules, remembered: Emptied);
        node.Begin(leader: 2, epoch: 1);
        node.Answer(2, node.Fetched(2, highWatermark: 2, Batch(0, 1)));
        node.Flush();
        node.Answer(2, node.Fetched(2, highWatermark: 9, Batch(1, 1)));
        Assert.True(Stored().MayLackRecords);

        node.Flush();

        Assert.False(Stored().MayLackRecords);

        QuorumState Stored() => node.Effects.OfType<PersistElection>().Last().State;
    }

    private static CoreScript Nominee(int? registeredAt)
    {
        var node = new CoreScript(Rules, log: LogOf(1, 1), hasReached: (_, offset) => registeredAt >= offset);
        node.Pass(200);
        Assert.IsType<ProspectiveState>(node.Core.State);
        return node;
    }
}
