namespace Compat.Replication.Quorum.Core;

/// <summary>
/// A voter that asks whether it would be elected (PreVote, KIP-996) before it raises the epoch. So a node that was cut off
/// or has restarted does not disturb nodes that hear a leader.
/// </summary>
internal sealed class ProspectiveState(
    QuorumCore core, int epoch, int leaderId, QuorumNode? leaderNode, ReplicaKey votedFor) : NomineeState(core, epoch, votedFor, isPreVote: true)
{
    /// <inheritdoc/>
    public override int LeaderId { get; } = leaderId;

    /// <inheritdoc/>
    public override QuorumNode? LeaderNode { get; } = leaderNode;

    /// <inheritdoc/>
    public override long? ElectionDeadlineToKeepMs => Election.IsLost ? null : ElectionDeadlineMs;

    /// <inheritdoc/>
    public override bool Grants(VoteRequest request, bool isUpToDate) => GrantsAsFreeVoter(request, isUpToDate);

    /// <inheritdoc/>
    public override EpochState WithVote(ReplicaKey candidate) => new ProspectiveState(Core, Epoch, LeaderId, LeaderNode, candidate);

    /// <summary>If a voter does not support PreVote, the node skips it and becomes a candidate.</summary>
    public override void OnFailure(int nodeId, RequestFailure failure)
    {
        if (failure == RequestFailure.Unsupported)
        {
            Core.BecomeCandidate();
        }
    }

    protected override void OnWon() => Core.BecomeCandidate();

    protected override void OnLost() => OnOver();

    /// <summary>Returns to following the known leader, or becomes unattached.</summary>
    protected override void OnOver()
    {
        if (LeaderId != Core.Self.Id && LeaderNode is { } leader)
        {
            Core.BecomeFollower(Epoch, leader);
        }
        else
        {
            Core.BecomeUnattached(Epoch, LeaderId);
        }
    }
}
