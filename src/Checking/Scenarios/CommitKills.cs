using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Running;
using Compat.Checking.Setup;
using Compat.Checking.Traffic;
using Compat.Checking.Verdicts;
using Compat.Client.Admin;
using Compat.Testing.Traffic;

namespace Compat.Checking.Scenarios;

/// <summary>Kills the application at commits. An early commit loses records only while their work is unfinished.</summary>
internal sealed class CommitKills(FaultRun run)
{
    public const int FewRuns = 3;

    private const int Rounds = 3;
    private const int MaxKills = 6;
    private const int FewCommits = 10;
    private const int ManyRuns = 6;
    private const double LeadGrowth = 2.5;

    private static readonly TimeSpan SlowCommits = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FirstBurstLead = TimeSpan.FromMilliseconds(130);

    // The inputs come ever closer to the commit, because the duration of the work is unknown.
    private static readonly TimeSpan[] Leads =
        [.. ((int[])[400, 300, 200, 130, 85, 55, 35, 20, 10]).Select(ms => TimeSpan.FromMilliseconds(ms))];

    private int _hits;

    private Stage Stage => run.Stage;

    private bool HasHiddenWork => Stage.Options.Results is not null || Stage.Options.State is not null;

    private bool HasMissed => Durations.Longest(Stage.Traffic.Commits.Times) - Stage.Inputs.Sent[^1].SentAt > Leads[0];

    private int Backlog => Stage.Inputs.Sent.Count(input => input.State == InputState.Uncommitted);

    private bool HasBacklog => Backlog > InputPlan.Wave;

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

    public async Task RunAsync()
    {
        if (run.Previous is not null)
        {
            await (run.Baseline.CommitPeriod is null ? KillInBurstAsync() : KillInAimedBurstAsync());
            return;
        }

        bool commitsRarely = run.Baseline.CommitPeriod > SlowCommits && run.Baseline.History.CommitTimes.Count <= FewCommits;
        int rounds = commitsRarely ? 1 : Rounds;
        await KillInRoundsAsync(rounds);
        run.Kills = new KillCount(_hits, Math.Max(rounds, _hits));
    }

    // The commit should come while only a part of the burst is finished. Each run corrects the aim of the one before it.
    private async Task KillInAimedBurstAsync()
    {
        TimeSpan lead = run.Previous?.NextLead ?? FirstBurstLead;
        TimeSpan? due = await ApproachAsync(run, lead);
        await TryKillAsync(IsJumpOrLate, _ => Stage.Inputs.SendAsync(run.MainLeft));
        run.NextLead = lead;
        if (Durations.Longest(Stage.Traffic.Commits.Times) > due + Leads[0])
        {
            run.NextLead = lead * LeadGrowth;
        }
        else if (!HasBacklog)
        {
            run.NextLead = lead / 2;
        }
    }

    private async Task KillInBurstAsync()
    {
        bool isKilled;
        do
        {
            isKilled = await TryKillAsync(HasHiddenWork ? IsJumpOrLate : IsEarlyOrLast, _ => Stage.Inputs.SendAsync(run.MainLeft));
        }
        while (isKilled && HasBacklog && _hits < Rounds);
    }

    private async Task KillInRoundsAsync(int rounds)
    {
        if (run.Baseline.CommitPeriod is not null && !await TryAimedKillAsync(size: 2))
        {
            return;
        }

        if (rounds == 1 && HasMissed)
        {
            // The commit of these inputs shows the new instance's rhythm.
            await Stage.Inputs.SendAsync(InputPlan.Wave);
            await TryAimedKillAsync(size: 1);
        }

        while (_hits < rounds)
        {
            int burst = run.MainLeft / (rounds - _hits);
            bool isBlind = HasHiddenWork || run.Baseline.HasOwnConsumer;
            if (!await TryKillAsync(isBlind ? run.IsCommit : IsEarlyOrLast, _ => Stage.Inputs.SendAsync(burst)))
            {
                return;
            }
        }

        // A query would give the work time to finish. These kills are therefore blind, and more of them are needed.
        while (HasHiddenWork && rounds > 1 && _hits < MaxKills && HasBacklog)
        {
            if (!await TryKillAsync(run.IsCommit, _ => Task.CompletedTask))
            {
                return;
            }
        }
    }

    private async Task<bool> TryAimedKillAsync(int size) =>
        await ApproachAsync(run, Leads[0]) is { } due && await TryKillAsync(run.IsCommit, caught => SendBeforeAsync(due, size, caught));

    private async Task SendBeforeAsync(TimeSpan due, int size, Task caught)
    {
        foreach (TimeSpan lead in Leads)
        {
            await await Task.WhenAny(caught, Stage.DelayAsync(Durations.Longest(TimeSpan.Zero, due - lead - Stage.Timeline.Now)));
            if (caught.IsCompleted)
            {
                return;
            }

            await Stage.Inputs.SendAsync(size);
        }
    }

    // A pool can pass unfinished work only with a commit of several records.
    private bool IsJumpOrLate(HeldRequest request)
    {
        bool isJump = run.CommitsOf(request).Exists(commit => commit.Offset > Stage.Traffic.Commits.OffsetOf(commit.Partition) + 1);
        return run.IsCommit(request) && (isJump || Backlog <= 2 * InputPlan.Wave);
    }

    // A commit that passes an input without an output is the one to hit, wherever it comes in a burst.
    private bool IsEarlyOrLast(HeldRequest request)
    {
        if (!run.IsCommit(request))
        {
            return false;
        }

        List<Commit> commits = run.CommitsOf(request).FindAll(commit => commit.Partition.Topic == Stage.Topic);
        List<Input> unfinished = [.. Stage.Inputs.Sent.Where(input => input.State == InputState.Uncommitted && LacksOutput(input))];
        return unfinished.Count == 0
            || unfinished.Exists(input => commits.Exists(each => each.Partition.Partition == input.Partition && each.Offset > input.Offset));
    }

    private bool LacksOutput(Input input) =>
        run.Baseline.Places.Any(place => run.Baseline.Fewest(input, place) > 0 && !Stage.Traffic.Gate.HasSeen(input.Number, place));

    private async Task<bool> TryKillAsync(Func<HeldRequest, bool> matches, Func<Task, Task> send)
    {
        // The work must not go on while the broker writes the commit. But a share session ends with its connection.
        Action? kill = Stage.Client.GroupType == GroupView.Share ? null : Stage.Application.SignalKill;
        using HeldRequest? held = await run.TryCatchAsync(matches, SendWhenReadingAsync, kill);
        if (held is null)
        {
            return false;
        }

        bool isApplied = await held.ApplyAsync();
        await Stage.Application.KillAsync();
        if (isApplied)
        {
            run.Hit($"The application was killed directly after its {held.Name}.");
            _hits++;
        }

        return isApplied;

        async Task SendWhenReadingAsync(Task caught)
        {
            await run.Supervisor.WaitAsync("the application to read", run.StepLimit, caught, () => Stage.IsReading);
            await send(caught);
        }
    }
}
