namespace Compat.Replication.Quorum.Core;

/// <summary>
/// The node knows no leader to follow: it asks around, votes, and as a voter stands for election itself when it has
/// waited in vain.
/// </summary>
internal sealed class UnattachedState(
    QuorumCore core, int epoch, int leaderId, ReplicaKey votedFor, long electionDeadlineMs) : EpochState(core, epoch, votedFor)
{
    /// <inheritdoc/>
    public override int LeaderId { get; } = leaderId;

    /// <inheritdoc/>
    public override long? ElectionDeadlineToKeepMs => electionDeadlineMs;

    /// <inheritdoc/>
    public override long DeadlineMs => Core.StandsForElection ? Math.Min(CandidacyMs, NextAnyNodeReadyMs()) : NextAnyNodeReadyMs();

    /// <summary>When this node stands for election: a candidate of the epoch has to write that it leads before it can say so.</summary>
    private long CandidacyMs => electionDeadlineMs + Core.ExtraWaitMs;

    /// <inheritdoc/>
    public override bool Grants(VoteRequest request, bool isUpToDate) => GrantsAsFreeVoter(request, isUpToDate);

    /// <summary>Voting puts the own candidacy off: the other one has at least as good a chance.</summary>
    public override EpochState WithVote(ReplicaKey candidate) =>
        new UnattachedState(Core, Epoch, LeaderId, candidate, Core.ElectionDeadlineMs());

    /// <inheritdoc/>
    public override void Poll()
    {
        if (Core.StandsForElection && (Core.IsOnlyVoter || NowMs >= CandidacyMs))
        {
            Core.BecomeProspective();
            return;
        }
        FetchFromAnyNode();
    }
}
