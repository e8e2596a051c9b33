namespace Compat.Replication.Quorum.Core;

/// <summary>The node has no leader to follow. It asks other nodes for one and grants votes. A voter stands for election after its timeout.</summary>
internal sealed class UnattachedState(
    QuorumCore core, int epoch, int leaderId, ReplicaKey votedFor, long electionDeadlineMs) : EpochState(core, epoch, votedFor)
{
    /// <inheritdoc/>
    public override int LeaderId { get; } = leaderId;

    /// <inheritdoc/>
    public override long? ElectionDeadlineToKeepMs => electionDeadlineMs;

    /// <inheritdoc/>
    public override long DeadlineMs => Core.StandsForElection ? Math.Min(CandidacyMs, NextAnyNodeReadyMs()) : NextAnyNodeReadyMs();

    /// <summary>When this node stands for election. The extra wait lets the epoch's winner persist its leadership before it announces that.</summary>
    private long CandidacyMs => electionDeadlineMs + Core.ExtraWaitMs;

    /// <inheritdoc/>
    public override bool Grants(VoteRequest request, bool isUpToDate) => GrantsAsFreeVoter(request, isUpToDate);

    /// <summary>A vote postpones this node's own candidacy, because the candidate has at least as good a chance.</summary>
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
