using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Setup;
using Compat.Checking.Traffic;
using Compat.Checking.Verdicts;
using Compat.Client.Admin;
using Compat.Testing.Traffic;
using Compat.Wire;

namespace Compat.Checking.Running;

/// <summary>
/// A run with a fault: warm-up, the fault with the main inputs, and closing waves. Its members are what a fault is written in.
/// </summary>
internal sealed class FaultRun(Stage stage, Baseline baseline, Action<string> status)
{
    // The pauses grow, so that the inputs cover faults from one second to 40 s.
    private const double PauseGrowth = 1.15;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LastPause = TimeSpan.FromSeconds(2);

    private Input[] _warmUp = [];

    public Stage Stage => stage;

    public Baseline Baseline => baseline;

    public Supervisor Supervisor { get; } = new(stage, baseline, status);

    /// <summary>The place whose outputs the fault hits; null for any.</summary>
    public string? Target { get; init; }

    /// <summary>Which of an input's outputs in that place the fault hits, from 1.</summary>
    public int Position { get; init; } = 1;

    /// <summary>Whether the fault comes before any input and commit. Otherwise the group has offsets, like a deployed one.</summary>
    public bool HasNewGroup { get; init; }

    /// <summary>The error paths whose writes are refused in addition to the fault.</summary>
    public IReadOnlyList<ErrorPath> PathsToRefuse { get; init; } = [];

    /// <summary>Those of them that the application has used, so that their refusal has hit.</summary>
    public IReadOnlyList<ErrorPath> RefusedPaths { get; private set; } = [];

    public bool HasHit { get; private set; }

    /// <summary>The scenario's previous run, if there was one.</summary>
    public FaultRun? Previous { get; init; }

    /// <summary>How long before its kill the next run should send its burst.</summary>
    public TimeSpan? NextLead { get; set; }

    /// <summary>Whether the application did not work even before the fault.</summary>
    public bool HasFailedEarly { get; private set; }

    public int MainCount => InputPlan.MainOf(stage.Options.Count);

    /// <summary>The inputs that remain before the closing waves.</summary>
    public int MainLeft => Math.Max(0, InputPlan.WarmUp + MainCount - stage.Inputs.Sent.Count(input => input.Poison is null));

    /// <summary>A fault with a series of kills counts them here, because the application may not reach them all.</summary>
    public KillCount? Kills { get; set; }

    /// <summary>Why the fault turned out not to apply.</summary>
    public string? SkipReason { get; set; }

    /// <summary>What the fault could not test on this system. Such a run never passes.</summary>
    public string? Untested { get; set; }

    public TimeSpan StepLimit => baseline.StepLimit;

    public async Task<History> RecordAsync(Func<FaultRun, Task> fault, Reading reading, Confirmations confirmations, Action<string> suspect)
    {
        var recovery = new Recovery(stage, baseline, Supervisor, reading, confirmations, suspect) { HasNewGroup = HasNewGroup };
        History history = await Supervisor.RecordAsync(RunAsync, CommitStartOffsetsAsync);
        return history with
        {
            HasFaultHit = HasHit || SkipReason is not null,
            Kills = Kills,
            Settle = recovery.Waited,
            FirstLateInput = recovery.FirstLateInput,
            HadOffsets = recovery.HadOffsets(history),
        };

        async Task RunAsync()
        {
            await WarmUpAsync();
            var refusal = new ErrorPathRefusal(PathsToRefuse, baseline, Supervisor, stage.Timeline);
            stage.Traffic.Gate.Refuser = PathsToRefuse.Count > 0 ? refusal.Decide : null;
            await fault(this);
            Supervisor.Forgive();
            await stage.Inputs.SendAsync(MainLeft);
            await FinishRefusalAsync(refusal, reading);
            await recovery.RunAsync();
        }
    }

    /// <summary>Records that the fault has taken effect. A run without this is not judged.</summary>
    public void Hit(string text)
    {
        HasHit = true;
        stage.Timeline.Add(StepKind.Fault, text);
    }

    /// <summary>A request with the targeted output of an input after the warm-up.</summary>
    public bool IsOutput(HeldRequest request) => request.Writes.Any(
        write => IsTarget(write.Place) && write.Inputs.Any(input => input >= InputPlan.WarmUp && HasReachedPosition(input, write.Place)));

    /// <summary>An output that a later input's output has overtaken, or else the last one. A worker pool may commit past it.</summary>
    public bool IsOvertakenOutput(HeldRequest request)
    {
        if (!IsOutput(request))
        {
            return false;
        }

        HashSet<int> held = [.. request.Writes.SelectMany(write => write.Inputs)];

        // An output may precede its input's acknowledgement, but every run has the same plan.
        IEnumerable<Input> sent = baseline.History.Inputs.Take(InputPlan.WarmUp + MainCount - InputPlan.Wave);
        List<Input> expected = [.. sent.Where(input => baseline.Fewest(input, Target!) >= Position)];
        List<Input> seen = expected.FindAll(input => HasReachedPosition(input.Number, Target!));
        ILookup<bool, Input> isHeld = seen.ToLookup(input => held.Contains(input.Number));
        return seen.Count == expected.Count || isHeld[true].Any(input => isHeld[false].Any(input.Precedes));
    }

    /// <summary>
    /// A request that commits such an input: OffsetCommit, an acknowledgement, or EndTxn if the offsets are transactional.
    /// </summary>
    public bool IsCommit(HeldRequest request) => CommitsOf(request).Exists(IsAfterWarmUp);

    public List<Commit> CommitsOf(HeldRequest request) =>
        request is ClientRequest kafka ? stage.Traffic.Commits.EffectOf(kafka.Body, kafka.Offsets) : [];

    /// <summary>A request that sends the offset of such an input to its group.</summary>
    public bool HasOffsets(HeldRequest request) => request is ClientRequest kafka && kafka.Offsets.Exists(IsAfterWarmUp);

    /// <summary>An output, or a commit if no output can be held.</summary>
    public bool IsWork(HeldRequest request) => baseline.Targets.Count > 0 ? IsOutput(request) : IsCommit(request);

    /// <summary>A Produce with an output, or a commit if the outputs are outside Kafka.</summary>
    public bool IsBrokerWork(HeldRequest request) =>
        baseline.HasOutputTopic ? request is ClientRequest && IsOutput(request) : IsCommit(request);

    /// <summary>Sends the main inputs, and holds the first request that matches. One wave remains for the moment after the fault.</summary>
    public async Task<HeldRequest> CatchAsync(Func<HeldRequest, bool> matches) =>
        await TryCatchAsync(matches, _ => stage.Inputs.SendAsync(MainLeft - InputPlan.Wave))
        ?? throw new CheckException($"The fault never hit: the request that it needs did not come within {Wording.Seconds(StepLimit)}.");

    /// <summary>Holds the first request that matches; null if none comes.</summary>
    /// <param name="matches">Selects the request, on any thread.</param>
    /// <param name="send">Sends the inputs. Its argument ends when the request is held.</param>
    /// <param name="onCaught">Runs at once when the request is held, on any thread.</param>
    public async Task<HeldRequest?> TryCatchAsync(Func<HeldRequest, bool> matches, Func<Task, Task> send, Action? onCaught = null)
    {
        RequestGate gate = stage.Traffic.Gate;
        Task<HeldRequest?> caught = gate.Arm(matches, onCaught);
        try
        {
            await send(caught);
            await Supervisor.WaitAsync("the request that the fault hits", StepLimit, caught);
        }
        catch
        {
            // A request that stayed held would delay the broker's shutdown.
            gate.Disarm();
            HeldRequest? held = await caught;
            held?.Dispose();
            throw;
        }

        gate.Disarm();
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
            await stage.Inputs.SendAsync(Math.Min(1, MainLeft));
            await await Task.WhenAny(fault, stage.DelayAsync(pause));
            pause = MainLeft > 0 ? pause * PauseGrowth : LastPause;
        }

        await fault;
    }

    public Task<bool> WaitForFetchAsync(List<Input> inputs) =>
        Supervisor.WaitAsync("a fetch", StepLimit, () => inputs.Exists(stage.Traffic.Fetches.HasFetched));

    /// <summary>Whether every input so far has arrived, and has its outputs or is set aside.</summary>
    public bool IsComplete(History history)
    {
        var comparison = new Comparison(history, baseline);
        return history.Inputs.All(input => input.HasArrived) && comparison.Missing().Count == 0 && comparison.Unaccepted().Count == 0;
    }

    // The warm-up waits for the commits of a service's own consumer.
    private bool IsAfterWarmUp(Commit commit) => stage.Traffic.Commits.Advances(commit)
        && (baseline.HasOwnConsumer ? baseline.Targets.Contains(commit.Partition.Topic) : PassesWarmUp(commit));

    private bool PassesWarmUp(Commit commit) => commit.Partition.Topic == stage.Topic
        && Array.FindLast(_warmUp, input => input.Partition == commit.Partition.Partition) is { } last
        && commit.Offset > last.Offset + 1;

    private bool IsTarget(string place) => Target is null ? baseline.Targets.Contains(place) : place == Target;

    private bool HasReachedPosition(int input, string place) => stage.Traffic.Gate.HasSeen(input, place, Position);

    // A write to an error topic may come long after the fault. The waits for a verdict must not begin before its refusal has ended.
    private async Task FinishRefusalAsync(ErrorPathRefusal refusal, Reading reading)
    {
        while (refusal.IsActive || refusal.Hit.Count < PathsToRefuse.Count)
        {
            int hits = refusal.Hit.Count;
            await Supervisor.WatchAsync(
                "a dead letter or a retry", baseline.Settle, history => refusal.IsActive || refusal.Hit.Count > hits || IsIdle(history));
            if (!refusal.IsActive && refusal.Hit.Count == hits)
            {
                break;
            }

            await Supervisor.WaitAsync("the end of the refusal", StepLimit, () => !refusal.IsActive);
            Supervisor.Forgive();
        }

        stage.Traffic.Gate.Refuser = null;
        RefusedPaths = refusal.Hit;

        bool IsIdle(History history) => IsComplete(history) && new Comparison(history, baseline, reading).MissingLetters == 0;
    }

    // Waiting for the application's own first commit would add a commit interval to every scenario.
    private async Task CommitStartOffsetsAsync()
    {
        var offsets = baseline.History.StartOffsets.ToDictionary(start => new TopicPartition(stage.Topic, start.Key), start => start.Value);
        if (HasNewGroup || offsets.Count == 0)
        {
            return;
        }

        foreach (string group in baseline.History.Groups)
        {
            await stage.Kafka.Client.Requests.CommitOffsetsAsync(group, offsets, cancellation: stage.Cancellation);
        }
    }

    private async Task WarmUpAsync()
    {
        if (HasNewGroup)
        {
            return;
        }

        await stage.Inputs.SendAsync(InputPlan.WarmUp);
        _warmUp = [.. stage.Inputs.Sent];
        HasFailedEarly = !await Supervisor.WatchAsync("the first outputs", StepLimit, IsComplete);
        if (HasFailedEarly)
        {
            throw new CheckException(stage.Outputs.ResultsProblem ?? ExplainEarlyFailure());
        }

        // The service's own consumer needs offsets too. A fault must not take the commit of an answer for that of a later input.
        if ((stage.Options.HasRequests || baseline.WritesInputTopic) && !baseline.History.HasPending)
        {
            await Supervisor.WatchAsync("the first commit", StepLimit, history => !history.HasPending);
        }
    }

    private string ExplainEarlyFailure() => new Comparison(stage.Observe(), baseline).Unaccepted() is [var first, ..]
        ? $"Before the fault, a request {first.Response ?? "was not sent"}. If data of earlier runs is in the way, clear it with --reset."
        : $"Outputs were missing before the fault. If the application was only slow, set --settle above {Wording.Seconds(StepLimit)}. "
            + "Each scenario has a new broker, whose offsets start at 0. "
            + "If the application stores offsets, clear them with --reset, or keep them in {dir}.";
}
