using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Setup;
using Compat.Checking.Traffic;
using Compat.Checking.Verdicts;

namespace Compat.Checking.Running;

/// <summary>
/// A run with a fault: warm-up, the fault with the main inputs, and closing waves. Its members are what a fault is written in.
/// </summary>
internal sealed class FaultRun(Stage stage, Baseline baseline, Action<string> status)
{
    // The pauses grow, so that the inputs cover faults from one second to 40 s.
    private const double PauseGrowth = 1.15;

    // A record in a retry topic gets this many settling times.
    private const int PendingFactor = 4;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan WavePause = TimeSpan.FromSeconds(2);

    private Input[] _warmUp = [];
    private bool _hasHit;

    public Stage Stage => stage;

    public Baseline Baseline => baseline;

    public Supervisor Supervisor { get; } = new(stage, baseline, status);

    /// <summary>A fault with a series of kills counts them here, because the application may not reach them all.</summary>
    public KillCount? Kills { get; set; }

    /// <summary>What the fault could not test on this system. Such a run never passes.</summary>
    public string? Untested { get; set; }

    /// <summary>The limit for a step that the application has to take. A short <c>--settle</c> does not shorten it.</summary>
    public TimeSpan StepLimit => Durations.Longest(Baseline.DefaultSettle, baseline.Settle, 2 * baseline.CommitInterval);

    public async Task<History> RecordAsync(Func<FaultRun, Task> fault)
    {
        History history = await Supervisor.RecordAsync(async () =>
        {
            await WarmUpAsync();
            await fault(this);
            Supervisor.Forgive();
            await stage.Inputs.SendAsync(stage.Inputs.MainLeft);
            await CloseAsync();
        });
        return history with { HasFaultHit = _hasHit, Kills = Kills, Settle = baseline.Settle };
    }

    /// <summary>Records that the fault has taken effect. A run without this is not judged.</summary>
    public void Hit(string text)
    {
        _hasHit = true;
        stage.Timeline.Add(StepKind.Fault, text);
    }

    /// <summary>A Produce with an output of an input after the warm-up.</summary>
    public bool IsOutput(ClientRequest request) => request.Batches.Exists(
        batch => baseline.Places.Contains(batch.Partition.Topic) && batch.Inputs.Exists(input => input >= InputPlan.WarmUp));

    /// <summary>
    /// A request that commits such an input: OffsetCommit, an acknowledgement, or EndTxn if the offsets are transactional.
    /// </summary>
    public bool IsCommit(ClientRequest request) => stage.Traffic.Commits.EffectOf(request.Body, request.Offsets).Exists(IsAfterWarmUp);

    /// <summary>A request that sends the offset of such an input to its group.</summary>
    public bool HasOffsets(ClientRequest request) => request.Offsets.Exists(IsAfterWarmUp);

    /// <summary>An output, or a commit if the outputs are outside Kafka.</summary>
    public bool IsWork(ClientRequest request) => baseline.HasOutputTopic ? IsOutput(request) : IsCommit(request);

    /// <summary>Sends the main inputs, and holds the first request that matches. One wave remains for the moment after the fault.</summary>
    public async Task<ClientRequest> CatchAsync(Func<ClientRequest, bool> matches) =>
        await TryCatchAsync(matches, stage.Inputs.MainLeft - InputPlan.Wave)
        ?? throw new CheckException($"The fault never hit: the request that it needs did not come within {Wording.Seconds(StepLimit)}.");

    /// <summary>Sends some inputs, and holds the first request that matches; null if none comes.</summary>
    public async Task<ClientRequest?> TryCatchAsync(Func<ClientRequest, bool> matches, int inputs)
    {
        Task<ClientRequest?> caught = stage.Traffic.Arm(matches);
        try
        {
            await stage.Inputs.SendAsync(inputs);
            await Supervisor.WaitAsync("the request that the fault hits", StepLimit, () => caught.IsCompleted);
        }
        catch
        {
            // A request that stayed held would delay the broker's shutdown.
            stage.Traffic.Disarm();
            ClientRequest? held = await caught;
            held?.Dispose();
            throw;
        }

        stage.Traffic.Disarm();
        return await caught;
    }

    /// <summary>Sends the main inputs one by one while a fault lasts. The fault has its own time limit.</summary>
    public async Task SendSlowlyAsync(Task fault)
    {
        status("sending records during the fault");
        TimeSpan pause = FirstPause;
        while (!fault.IsCompleted)
        {
            Supervisor.Forgive();
            await Supervisor.KeepRunningAsync();
            await stage.Inputs.SendAsync(Math.Min(1, stage.Inputs.MainLeft));
            await await Task.WhenAny(fault, stage.DelayAsync(pause));
            pause = stage.Inputs.MainLeft > 0 ? pause * PauseGrowth : WavePause;
        }

        await fault;
    }

    public Task<bool> WaitForReadingAsync() => Supervisor.WaitAsync("the application to read again", StepLimit, () => stage.IsReading);

    public Task<bool> WaitForFetchAsync(List<Input> inputs) =>
        Supervisor.WaitAsync("a fetch", StepLimit, () => inputs.Exists(stage.Traffic.Fetches.HasFetched));

    private bool IsAfterWarmUp(Commit commit) => commit.Partition.Topic == stage.Topic
        && Array.FindLast(_warmUp, input => input.Partition == commit.Partition.Partition) is { } last
        && commit.Offset > last.Offset + 1
        && stage.Traffic.Commits.Advances(commit);

    private bool IsComplete(History history) => new Comparison(history, baseline).Missing().Count == 0;

    // The last inputs may have no outputs. Their fetch then shows that the application has passed the fault.
    private bool IsFinished(History history) =>
        IsComplete(history) && history.Inputs.TakeLast(InputPlan.Wave).All(stage.Traffic.Fetches.HasFetched);

    private async Task WarmUpAsync()
    {
        await stage.Inputs.SendAsync(InputPlan.WarmUp);
        _warmUp = [.. stage.Inputs.Sent];
        if (!await Supervisor.WatchAsync("the first outputs", StepLimit, IsComplete))
        {
            throw new CheckException(stage.Outputs.ResultsProblem
                ?? "Outputs were missing before the fault. Each scenario has a new broker, "
                + "whose offsets start at 0. If the application stores offsets, clear them with --reset, or keep them in {dir}.");
        }
    }

    // A client may need several attempts to recover. Only a later commit tells a loss from a stall.
    private async Task CloseAsync()
    {
        for (int wave = 0; wave < InputPlan.ClosingWaves; wave++)
        {
            await WaitForReadingAsync();
            await Supervisor.WatchAsync("outputs", WavePause, IsComplete);
            await stage.Inputs.SendAsync(InputPlan.Wave);
        }

        // A stop before the next commit would make a loss look like a stall.
        if (!await Supervisor.WatchAsync("missing outputs", baseline.Settle, IsFinished))
        {
            bool hadPending = HasPending(stage.Observe());
            await Supervisor.WatchAsync("a commit", 2 * baseline.CommitInterval, history => !HasUncommitted(history));
            await Supervisor.WatchAsync("records in retry topics", PendingFactor * baseline.Settle, history => !HasPending(history));
            if (hadPending && !HasPending(stage.Observe()))
            {
                // The commit in a retry topic may come before the output, so the settling time starts again.
                Supervisor.Forgive();
                await Supervisor.WatchAsync("outputs of retried records", baseline.Settle, IsComplete);
            }
        }
    }

    private bool HasUncommitted(History history) =>
        new Comparison(history, baseline).Missing().Exists(input => input.State == InputState.Uncommitted);

    private bool HasPending(History history)
    {
        var comparison = new Comparison(history, baseline);
        return comparison.Missing().Exists(input => comparison.PendingTopicOf(input) is not null);
    }
}
