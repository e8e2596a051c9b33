using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Running;
using Compat.Checking.Setup;
using Compat.Checking.Traffic;
using Compat.Client.Admin;

namespace Compat.Checking.Scenarios;

/// <summary>Kills the application at commits. An early commit loses records only while their work is unfinished.</summary>
internal sealed class CommitKills(FaultRun run)
{
    private const int Rounds = 3;
    private const int MaxKills = 6;

    private static readonly TimeSpan SlowCommits = TimeSpan.FromSeconds(2);

    // The inputs come ever closer to the commit, because the duration of the work is unknown.
    private static readonly TimeSpan[] Leads =
        [.. ((int[])[400, 300, 200, 130, 85, 55, 35, 20, 10]).Select(ms => TimeSpan.FromMilliseconds(ms))];

    private int _hits;

    private Stage Stage => run.Stage;

    private bool HasHiddenWork => Stage.Options.Results is not null || Stage.Options.State is not null;

    private bool HasBacklog => Stage.Inputs.Sent.Count(input => input.State == InputState.Uncommitted) > InputPlan.Wave;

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
        int rounds = run.Baseline.CommitPeriod > SlowCommits ? 1 : Rounds;
        await KillInRoundsAsync(rounds);
        run.Kills = new KillCount(_hits, Math.Max(rounds, _hits));
    }

    private async Task KillInRoundsAsync(int rounds)
    {
        if (await ApproachAsync(run, Leads[0]) is { } due)
        {
            int size = rounds == 1 ? InputPlan.Wave : InputPlan.Wave - 1;
            if (!await TryKillAsync(run.IsCommit, caught => SendBeforeAsync(due, size, caught)))
            {
                return;
            }
        }

        while (_hits < rounds)
        {
            int burst = run.MainLeft / (rounds - _hits);
            if (!await TryKillAsync(HasHiddenWork ? run.IsCommit : IsEarlyOrLast, _ => Stage.Inputs.SendAsync(burst)))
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
        using HeldRequest? held = await run.TryCatchAsync(matches, async caught =>
        {
            await run.Supervisor.WaitAsync("the application to read", run.StepLimit, () => Stage.IsReading || caught.IsCompleted);
            await send(caught);
        });
        if (held is null)
        {
            return false;
        }

        // The work must not go on while the broker writes the commit. But a share session ends with its connection.
        Task killed = Stage.Client.GroupType == GroupView.Share ? Task.CompletedTask : Stage.Application.KillAsync();
        bool isApplied = await held.ApplyAsync();
        await killed;
        await Stage.Application.KillAsync();
        if (isApplied)
        {
            run.Hit($"The application was killed directly after its {held.Name}.");
            _hits++;
        }

        return isApplied;
    }
}
