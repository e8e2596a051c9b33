using System.Collections.Immutable;

namespace Compat.Replication.Quorum.Core;

/// <summary>
/// The node led this epoch and has stepped down: it tells the others, names no leader and grants no vote in it. After enough time for an
/// election it looks for the leader of a later epoch.
/// </summary>
internal sealed class ResignedState(QuorumCore core, int epoch, ImmutableArray<ReplicaKey> successors) : EpochState(core, epoch, ReplicaKey.None)
{
    private readonly HashSet<int> _unacknowledged = [.. core.Voters.NodeIds.Where(id => id != core.Self.Id)];
    private readonly long _electionDeadlineMs = core.ElectionDeadlineMs();

    /// <summary>True when every other voter has acknowledged the resignation.</summary>
    public bool IsAcknowledgedByAll => _unacknowledged.Count == 0;

    /// <summary>A new leader announces itself only to voters, so a removed leader has to ask. Its broker gets no metadata until then.</summary>
    private bool HasHandedOver => IsAcknowledgedByAll && !Core.IsVoter;

    /// <inheritdoc/>
    public override int LeaderId => Core.Self.Id;

    /// <inheritdoc/>
    public override int LocalLeaderId => -1;

    /// <inheritdoc/>
    public override long? ElectionDeadlineToKeepMs => _electionDeadlineMs;

    /// <inheritdoc/>
    public override long DeadlineMs => EarliestOf(Core.IsShuttingDown ? long.MaxValue : _electionDeadlineMs, _unacknowledged);

    /// <inheritdoc/>
    public override bool OnAnswer(int from, QuorumReply answer) => answer is EndEpochReply && _unacknowledged.Remove(from);

    /// <inheritdoc/>
    public override void Poll()
    {
        if (Core.IsOnlyVoter && !Core.IsShuttingDown)
        {
            Core.BecomeProspective();
        }
        else if (!Core.IsShuttingDown && (NowMs >= _electionDeadlineMs || HasHandedOver))
        {
            // A later epoch, because in this one it could only follow itself.
            Core.BecomeUnattached(Epoch + 1, leaderId: -1);
        }
        else
        {
            TellOthers();
        }
    }

    private void TellOthers()
    {
        foreach (int voter in _unacknowledged)
        {
            if (Core.NodeOf(voter) is { } node)
            {
                Core.MaybeSend(node, () => new EndEpochRequest(Epoch, Core.Self.Id, successors, Core.Options.Endpoints));
            }
        }
    }
}
