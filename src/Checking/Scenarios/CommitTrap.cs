using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Running;
using Compat.Checking.Traffic;
using Compat.Client.Admin;
using Compat.Testing.Traffic;

namespace Compat.Checking.Scenarios;

/// <summary>Selects a commit, applies it and kills the application. Its callers decide when the inputs are sent.</summary>
internal sealed class CommitTrap(FaultRun run)
{
    public int Hits { get; private set; }

    public bool HasBacklog => Backlog > InputPlan.Wave;

    private Stage Stage => run.Stage;

    private int Backlog => Stage.Inputs.Sent.Count(input => input.State == InputState.Uncommitted);

    // A pool can pass unfinished work only with a commit of several records.
    public bool IsJumpOrLate(HeldRequest request)
    {
        bool isJump = run.CommitsOf(request).Exists(commit => commit.Offset > Stage.Traffic.Commits.OffsetOf(commit.Partition) + 1);
        return run.IsCommit(request) && (isJump || Backlog <= 2 * InputPlan.Wave);
    }

    // A commit that passes an input without an output is the one to hit, wherever it comes in a burst.
    public bool IsEarlyOrLast(HeldRequest request)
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

    public async Task<bool> TryKillAsync(Func<HeldRequest, bool> matches, Func<Task, Task> send)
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
            Hits++;
        }

        return isApplied;

        async Task SendWhenReadingAsync(Task caught)
        {
            await run.Supervisor.WaitAsync("the application to read", run.StepLimit, caught, () => Stage.IsReading);
            await send(caught);
        }
    }
}
