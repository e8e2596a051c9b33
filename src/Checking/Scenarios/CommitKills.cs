using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Running;
using Compat.Checking.Verdicts;
using Compat.Client.Admin;

namespace Compat.Checking.Scenarios;

/// <summary>Chooses how the application is killed at commits. An early commit loses records only while their work is unfinished.</summary>
internal static class CommitKills
{
    public const int FewRuns = 3;

    private const int InputsPerRound = 10;
    private const int FewCommits = 10;
    private const int ManyRuns = 6;

    private static readonly TimeSpan SlowCommits = TimeSpan.FromSeconds(2);

    /// <summary>Only some commits of a worker pool pass unfinished work, so a pool gets further runs, each with one burst.</summary>
    public static int RunsFor(Baseline baseline)
    {
        if (baseline.Client.GroupType == GroupView.Share || baseline.HasOwnConsumer)
        {
            return 1;
        }

        if (!baseline.MayHaveWorkerPool())
        {
            // A state alone does not show the order of the work.
            return baseline.Places.Count == 0 ? FewRuns : 1;
        }

        // An output that can be held exposes a pool sooner in kill-before-output.
        if (baseline.Targets.Count > 0)
        {
            return baseline.CommitPeriod > SlowCommits ? 1 : FewRuns;
        }

        // A short period makes a run cheap.
        return baseline.CommitPeriod <= SlowCommits ? 2 * ManyRuns : ManyRuns;
    }

    public static async Task RunAsync(FaultRun run)
    {
        var trap = new CommitTrap(run);
        var periodic = new PeriodicCommitKills(run, trap);
        var bursts = new BurstKills(run, trap);
        if (run.Previous is not null)
        {
            await (run.Baseline.CommitPeriod is null ? bursts.KillInOneBurstAsync() : periodic.KillInAimedBurstAsync());
            return;
        }

        bool commitsRarely = run.Baseline.CommitPeriod > SlowCommits && run.Baseline.History.CommitTimes.Count <= FewCommits;
        int rounds = commitsRarely ? 1 : Math.Max(1, run.MainCount / InputsPerRound);
        if (run.Baseline.CommitPeriod is null || await TryAimAsync(run, periodic, mayRepeat: rounds == 1))
        {
            await bursts.KillInRoundsAsync(rounds);
        }

        run.Kills = new KillCount(trap.Hits, Math.Max(rounds, trap.Hits));
    }

    private static async Task<bool> TryAimAsync(FaultRun run, PeriodicCommitKills periodic, bool mayRepeat)
    {
        if (!await periodic.TryAimedKillAsync(size: run.MainCount > 2 * InputsPerRound ? 2 : 1))
        {
            return false;
        }

        if (mayRepeat && periodic.HasMissed && run.MainLeft > InputPlan.Wave)
        {
            // The commit of these inputs shows the new instance's rhythm.
            await run.Stage.Inputs.SendAsync(InputPlan.Wave);
            await periodic.TryAimedKillAsync(size: 1);
        }

        return true;
    }
}
