using Compat.Checking.Running;
using Compat.Checking.Setup;

namespace Compat.Checking.Scenarios;

/// <summary>Sends inputs just before a periodic commit is due, so that the commit meets unfinished work.</summary>
internal sealed class PeriodicCommitKills(FaultRun run, CommitTrap trap)
{
    private const double LeadGrowth = 2.5;

    private static readonly TimeSpan FirstBurstLead = TimeSpan.FromMilliseconds(130);

    // The inputs come ever closer to the commit, because the duration of the work is unknown.
    private static readonly TimeSpan[] Leads =
        [.. ((int[])[400, 300, 200, 130, 85, 55, 35, 20, 10]).Select(ms => TimeSpan.FromMilliseconds(ms))];

    public bool HasMissed => Durations.Longest(Stage.Traffic.Commits.Times) - Stage.Inputs.Sent[^1].SentAt > Leads[0];

    private Stage Stage => run.Stage;

    /// <summary>Waits until a periodic commit is <paramref name="lead"/> away, and returns when it is due; null without a period.</summary>
    public static async Task<TimeSpan?> ApproachAsync(FaultRun run, TimeSpan lead)
    {
        Stage stage = run.Stage;
        if (run.Baseline.CommitPeriod is not { } period)
        {
            return null;
        }

        await run.Supervisor.WaitAsync("the first commit", run.StepLimit, () => run.Baseline.IsCommitted(stage.Observe()));
        TimeSpan due = Durations.Longest(stage.Traffic.Commits.Times);
        TimeSpan now = stage.Timeline.Now;
        while (due - lead < now)
        {
            due += period;
        }

        await stage.DelayAsync(due - lead - now);
        return due;
    }

    // The commit should come while only a part of the burst is finished. Each run corrects the aim of the one before it.
    public async Task KillInAimedBurstAsync()
    {
        TimeSpan lead = run.Previous?.NextLead ?? FirstBurstLead;
        TimeSpan? due = await ApproachAsync(run, lead);
        await trap.TryKillAsync(trap.IsJumpOrLate, _ => Stage.Inputs.SendAsync(run.MainLeft));
        run.NextLead = lead;
        if (Durations.Longest(Stage.Traffic.Commits.Times) > due + Leads[0])
        {
            run.NextLead = lead * LeadGrowth;
        }
        else if (!trap.HasBacklog)
        {
            run.NextLead = lead / 2;
        }
    }

    public async Task<bool> TryAimedKillAsync(int size) =>
        await ApproachAsync(run, Leads[0]) is { } due && await trap.TryKillAsync(run.IsCommit, caught => SendBeforeAsync(due, size, caught));

    private async Task SendBeforeAsync(TimeSpan due, int size, Task caught)
    {
        foreach (TimeSpan lead in Leads)
        {
            await await Task.WhenAny(caught, Stage.DelayAsync(Durations.Longest(TimeSpan.Zero, due - lead - Stage.Timeline.Now)));
            if (caught.IsCompleted)
            {
                return;
            }

            await Stage.Inputs.SendAsync(Math.Min(size, run.MainLeft));
        }
    }
}
