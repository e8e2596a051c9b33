using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Replication.Quorum.Core;
using Compat.Wire;
using static Compat.Replication.Tests.Quorum.Core.CoreScript;

namespace Compat.Replication.Tests.Quorum.Core;

/// <summary>Voter 1 has lost its metadata. Candidate 2 has it, and reads only plain votes, as Apache Kafka does.</summary>
public class PlainVoteTests
{
    [Theory]
    [InlineData(3, true, 3)]
    [InlineData(3, false)]
    [InlineData(3, false, 9)]
    [InlineData(5, false, 3, 4)]
    [InlineData(5, true, 3, 4, 5)]
    public void The_vote_is_plain_once_all_other_voters_are_empty(int voters, bool isGranted, params int[] empty)
    {
        CoreScript node = Emptied(voters);
        foreach (int id in empty)
        {
            node.Ask(node.FetchBy(id, offset: 0, lastEpoch: 0));
        }

        VoteReply reply = AskForVote(node);

        Assert.Equal((isGranted, true), (reply.IsGranted, reply.IsDoubtful));
        Assert.Equal(2, node.Core.CandidateWithRecords);
    }

    [Fact]
    public void A_voter_with_a_new_disk_shows_its_empty_log_as_a_candidate()
    {
        CoreScript node = Emptied();

        node.Ask(new VoteRequest(0, Key(3), node.Self, new OffsetAndEpoch(0, 0), IsPreVote: true));

        Assert.Null(node.Core.CandidateWithRecords);
        Assert.True(AskForVote(node).IsGranted);
    }

    [Theory]
    [InlineData("it has records now")]
    [InlineData("it has gone silent")]
    [InlineData("the voters are in the log")]
    public void An_empty_voter_proves_nothing_if(string change)
    {
        CoreScript node = Emptied();
        node.Ask(node.FetchBy(3, offset: 0, lastEpoch: 0));

        node.Pass(change == "it has gone silent" ? 4_000 : 0);
        if (change == "it has records now")
        {
            node.Ask(node.FetchBy(3, offset: 1, lastEpoch: 0));
        }

        Assert.False(AskForVote(node, change == "the voters are in the log" ? node.Self.DirectoryId : Uuid.Zero).IsGranted);
    }

    [Theory]
    [InlineData(3_000, false)]
    [InlineData(4_000, true)]
    public void A_node_on_a_new_disk_begins_no_cluster_while_a_candidate_has_metadata(long silenceMs, bool isGranted)
    {
        var node = new CoreScript(new QuorumRules(), remembered: QuorumState.Initial with { MayLackRecords = true });
        AskForVote(node);

        node.Pass(silenceMs);
        var reply = (VoteReply)node.Ask(new VoteRequest(3, Key(3), node.Self, new OffsetAndEpoch(0, 0), IsPreVote: false))!;

        Assert.Equal(isGranted, reply.IsGranted);
        Assert.True(isGranted || !node.Effects.OfType<SendRequest>().Any(send => send.Request is VoteRequest));
    }

    private static CoreScript Emptied(int voters = 3) =>
        new(new QuorumRules(), voters: voters, remembered: QuorumState.Initial with { MayLackRecords = true }, hasHadMetadata: true);

    private static VoteReply AskForVote(CoreScript node, Uuid directory = default) =>
        (VoteReply)node.Ask(new VoteRequest(2, Key(2), new ReplicaKey(1, directory), new OffsetAndEpoch(5, 1), IsPreVote: false))!;
}
