using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Setup;
using Compat.Checking.Verdicts;

namespace Compat.Checking.Running;

/// <summary>The part of a run after its fault. It sends the closing waves, and waits only while something is amiss.</summary>
internal sealed class Recovery(Stage stage, Baseline baseline, Supervisor supervisor, Reading reading, Confirmations confirmations)
{
    // A record in a retry topic gets this many settling times.
    private const int PendingFactor = 4;

    private static readonly TimeSpan WavePause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan StateRest = TimeSpan.FromSeconds(1);

    /// <summary>How long a missing output was awaited.</summary>
    public TimeSpan Waited { get; private set; } = baseline.Settle;

    /// <inheritdoc cref="History.FirstLateInput"/>
    public int? FirstLateInput { get; private set; }

    public async Task RunAsync()
    {
        await SendWavesAsync();
        if (!await supervisor.WatchAsync("missing outputs", baseline.Settle, IsFinished))
        {
            await WaitForCommitsAsync();
            if (confirmations.ConfirmsStall && IsStalled(stage.Observe()))
            {
                confirmations.ConfirmsStall = await WaitLongerAsync("a late recovery", Confirmations.StallLimit, IsFinished);
            }
        }

        // A repeated request may have caused new work since the last look.
        await stage.Inputs.FinishAsync();
        await stage.Outputs.ReadAllAsync();
        await supervisor.WatchAsync("missing outputs", baseline.Settle, IsComplete);
        if (confirmations.ConfirmsLoss && MayBeLate(stage.Observe()))
        {
            confirmations.ConfirmsLoss = await WaitLongerAsync("late outputs", Confirmations.LossLimit, history => !MayBeLate(history));
        }
    }

    /// <summary>Returns false if the whole time has passed in vain.</summary>
    private async Task<bool> WaitLongerAsync(string what, TimeSpan limit, Func<History, bool> condition)
    {
        Waited = Durations.Longest(limit, baseline.Settle);
        return await supervisor.WatchAsync($"{what}; --settle shortens this", Waited, condition) || supervisor.IsCrashLoop;
    }

    // A client may need several attempts to recover. Only a later commit tells a loss from a stall.
    private async Task SendWavesAsync()
    {
        for (int wave = 1; wave <= InputPlan.ClosingWaves; wave++)
        {
            await supervisor.WaitForReadingAsync();
            await supervisor.WatchAsync("outputs", WavePause, history => IsComplete(history) && HasArrived(history) && IsWorking(history));
            if (wave == InputPlan.ClosingWaves && !await supervisor.WatchAsync("a recovery", baseline.Settle, IsWorking))
            {
                FirstLateInput = InputPlan.Total - InputPlan.Wave;
            }

            await stage.Inputs.SendAsync(InputPlan.Wave);
        }
    }

    // A stop before the next commit would make a loss look like a stall.
    private async Task WaitForCommitsAsync()
    {
        bool hadPending = HasPending(stage.Observe());
        await supervisor.WatchAsync("a commit", 2 * baseline.CommitInterval, baseline.IsCommitted);
        await supervisor.WatchAsync("records in retry topics", PendingFactor * baseline.Settle, history => !HasPending(history));
        if (hadPending && !HasPending(stage.Observe()))
        {
            // The commit in a retry topic may come before the output, so the settling time starts again.
            supervisor.Forgive();
        }
    }

    // The last inputs may have no outputs. Their arrival then shows that the application has passed the fault.
    private static bool HasArrived(History history) => history.Inputs.TakeLast(InputPlan.Wave).All(input => input.HasArrived);

    private Comparison Compare(History history) => new(history, baseline);

    // After dead letters, only a finished wave shows that the application works again.
    private bool IsWorking(History history)
    {
        Comparison comparison = Compare(history);
        List<Input> wave = [.. history.Inputs.TakeLast(InputPlan.Wave)];
        bool isUndecided = comparison.SetAside().Count > 0 && comparison.Missing().Exists(wave.Contains);
        return !isUndecided && !comparison.TurnsAway(wave);
    }

    private bool IsComplete(History history)
    {
        Comparison comparison = Compare(history);
        return comparison.Missing().Count == 0 && comparison.Inconsistent().Count == 0;
    }

    private bool IsFinished(History history)
    {
        Comparison comparison = Compare(history);

        // A total that counts twice passes through the right value.
        bool isStateFinal = history.State is null || baseline.IsCommitted(history) || supervisor.Quiet > StateRest;
        return IsComplete(history) && HasArrived(history) && comparison.HasSameState && isStateFinal
            && comparison.Unaccepted().TrueForAll(input => input.IsRefused);
    }

    private bool IsStalled(History history) => new Judge(history with { HasFaultHit = true }, baseline, reading, stage.Options).Decide()
        .Exists(finding => finding is { Level: Level.Failure, Verdict: Verdict.Stuck or Verdict.StateDiffers });

    // The application cannot hold a record that it has never fetched.
    private bool MayBeLate(History history)
    {
        Comparison comparison = Compare(history);
        return comparison.Inconsistent().Count > 0 || comparison.Missing().Exists(
            input => input is { State: InputState.Committed, IsSkipped: false } && comparison.PossibleDeadLetterTopicOf(input) is null);
    }

    private bool HasPending(History history)
    {
        Comparison comparison = Compare(history);
        return comparison.Missing().Exists(input => comparison.PendingTopicOf(input) is not null);
    }
}
