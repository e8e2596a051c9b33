namespace Compat.Replication.Quorum.Core;

/// <summary>A voter that stands for election in an epoch of its own making, and has given itself its vote.</summary>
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
    /// Waits a random time, because two candidates that were equally fast have probably split the votes. On slow disks that is long enough for the winner to
    /// write that it leads, and for one of several losers to write its next vote before the others begin.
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
