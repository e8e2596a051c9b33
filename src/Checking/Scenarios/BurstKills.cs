using Compat.Checking.Running;

namespace Compat.Checking.Scenarios;

/// <summary>Sends inputs in bursts, and kills the application at the commits that follow.</summary>
internal sealed class BurstKills(FaultRun run, CommitTrap trap)
{
    private const int MaxKillsInRounds = 6;
    private const int MaxKillsInBurst = 3;

    private bool HasHiddenWork => run.Stage.Options.Results is not null || run.Stage.Options.State is not null;

    public async Task KillInOneBurstAsync()
    {
        bool isKilled;
        do
        {
            isKilled = await trap.TryKillAsync(
                HasHiddenWork ? trap.IsJumpOrLate : trap.IsEarlyOrLast, _ => run.Stage.Inputs.SendAsync(run.MainLeft));
        }
        while (isKilled && trap.HasBacklog && trap.Hits < MaxKillsInBurst);
    }

    public async Task KillInRoundsAsync(int rounds)
    {
        while (trap.Hits < rounds)
        {
            int burst = run.MainLeft / (rounds - trap.Hits);
            bool isBlind = HasHiddenWork || run.Baseline.HasOwnConsumer;
            if (!await trap.TryKillAsync(isBlind ? run.IsCommit : trap.IsEarlyOrLast, _ => run.Stage.Inputs.SendAsync(burst)))
            {
                return;
            }
        }

        // A query would give the work time to finish. These kills are therefore blind, and more of them are needed.
        while (HasHiddenWork && rounds > 1 && trap.Hits < MaxKillsInRounds && trap.HasBacklog)
        {
            if (!await trap.TryKillAsync(run.IsCommit, _ => Task.CompletedTask))
            {
                return;
            }
        }
    }
}
