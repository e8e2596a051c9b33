namespace Compat.Replication.Quorum.Core;

/// <summary>A voter that has raised the epoch, voted for itself and stands for election.</summary>
internal sealed class CandidateState(QuorumCore core, int epoch) : NomineeState(core, epoch, core.Self, isPreVote: false)
{
    private const int LeastBackoffMs = 50;

    private long? _backoffUntilMs;

    /// <inheritdoc/>
    public override long? ElectionDeadlineToKeepMs => ElectionDeadlineMs;

    /// <inheritdoc/>
    protected override long EndMs => _backoffUntilMs ?? (ElectionDeadlineMs + Core.ExtraWaitMs);

    protected override void OnWon() => Core.BecomeLeader(Election.Granting);

    /// <summary>
    /// Backs off for a random time, because two equally fast candidates have probably split the vote. On slow disks the time must let the winner persist its leadership,
    /// and let one loser persist its next vote before the others start.
    /// </summary>
    protected override void OnLost() => _backoffUntilMs ??=
        NowMs + LeastBackoffMs + Core.ExtraWaitMs + Core.RandomMs((Core.Options.ElectionBackoffMaxMs / 2) + (2 * (int)Core.ExtraWaitMs));

    protected override void OnOver()
    {
        if (Core.MayStand)
        {
            Core.BecomeProspective();
        }
        else
        {
            Core.BecomeUnattached(Epoch, leaderId: -1);
        }
    }
}
