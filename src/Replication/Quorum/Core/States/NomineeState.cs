namespace Compat.Replication.Quorum.Core;

/// <summary>A voter that asks the others for their votes.</summary>
internal abstract class NomineeState(QuorumCore core, int epoch, ReplicaKey votedFor, bool isPreVote) : EpochState(core, epoch, votedFor)
{
    /// <inheritdoc/>
    public override long DeadlineMs => Election.IsLost ? EndMs : EarliestOf(EndMs, Election.Missing);

    protected Election Election { get; } =
        new([.. core.Voters.NodeIds], core.Self.Id, core.Weigh(core.Self.Id, core.HasDoubts(core.Log.EndOffset), endOffset: -1), core.Rules);

    protected long ElectionDeadlineMs { get; } = core.ElectionDeadlineMs();

    /// <summary>When the election is over, won or not.</summary>
    protected virtual long EndMs => ElectionDeadlineMs;

    /// <inheritdoc/>
    public sealed override void Poll()
    {
        if (Election.IsWon)
        {
            OnWon();
        }
        else if (NowMs >= EndMs || !Core.MayStand)
        {
            OnOver();
        }
        else if (!Election.IsLost)
        {
            AskMissing();
        }
    }

    /// <inheritdoc/>
    public override bool OnAnswer(int from, QuorumReply answer)
    {
        if (answer is not VoteReply vote)
        {
            return false;
        }
        Core.NoteCommittedElsewhere(vote.HighWatermark);
        bool counts = (vote.IsGranted || vote.IsDoubtful) && !Core.LacksCommittedRecords;
        Election.Record(from, counts ? Core.Weigh(from, vote.IsDoubtful, vote.LogEndOffset) : Ballot.Refused);
        if (Election.IsLost)
        {
            OnLost();
        }
        return true;
    }

    /// <summary>Advances from a PreVote to a vote, or from a vote to the leadership.</summary>
    protected abstract void OnWon();

    /// <summary>Handles a rejection by a majority.</summary>
    protected abstract void OnLost();

    /// <summary>Handles the end of an election without a win.</summary>
    protected abstract void OnOver();

    private void AskMissing()
    {
        foreach (int id in Election.Missing)
        {
            if (Core.NodeOf(id) is { } node)
            {
                var voter = new ReplicaKey(id, Core.Voters.Find(id)!.DirectoryId);
                Core.MaybeSend(node, () => new VoteRequest(Epoch, Core.Self, voter, Core.Log.End, isPreVote));
            }
        }
    }
}
