using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Setup;
using Compat.Checking.Verdicts;

namespace Compat.Checking.Running;

/// <summary>The run without faults. It cannot know how many outputs will come, so it waits longer the less complete they look.</summary>
internal sealed class BaselineRun(Stage stage, Action<string> status)
{
    // Kafka Streams commits every 30 s, and each of its caches may hold an output that long.
    private static readonly TimeSpan CommitLimit = TimeSpan.FromSeconds(35);
    private static readonly TimeSpan OutputLimit = TimeSpan.FromSeconds(65);
    private static readonly TimeSpan SecondOutputLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AfterAllOutputs = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AfterSomeOutputs = TimeSpan.FromSeconds(5);

    private readonly Supervisor _supervisor = new(stage, baseline: null, status);

    /// <param name="omitted">How many inputs after the warm-up are left out, as if the application had lost them.</param>
    public async Task<History> RecordAsync(int omitted = 0)
    {
        RegistryFault? registry = null;
        try
        {
            History history = await _supervisor.RecordAsync(() => RunAsync(omitted), CountRegistryRequestsAsync);
            return history with { UsesRegistry = registry?.Hits > 0 };
        }
        finally
        {
            registry?.Dispose();
        }

        // The requests of --reset come earlier, and are not the application's.
        Task CountRegistryRequestsAsync()
        {
            registry = RegistryFault.Count(stage.Kafka);
            return Task.CompletedTask;
        }
    }

    private async Task RunAsync(int omitted)
    {
        // The inputs must change the state, so it is read before them.
        await stage.Outputs.PollAsync();
        if (stage.Observe().Sightings.Any(seen => seen.Place == History.Results))
        {
            throw new CheckException("--results prints the rows of --prepare before their inputs are sent, so it cannot show a loss. "
                + "Select only the rows that the application has updated, for example with: where status = 'paid'");
        }

        int preparedOutputs = stage.Observe().Sightings.Count;
        var obstacles = new ObstacleWatch(stage);
        await stage.Inputs.SendAsync(InputPlan.WarmUp);
        await RequireAcceptanceAsync();

        // Inputs that directly follow a periodic commit show its whole interval.
        bool commits = stage.Traffic.Profile.UsesGroup
            && await _supervisor.WatchAsync("the first commit", CommitLimit, obstacles.Guard(IsCommitted));
        if (commits && stage.Options.HasRequests)
        {
            await _supervisor.WatchAsync("the first commit", CommitLimit, obstacles.Guard(IsConsumed));
        }

        stage.Inputs.Omit(omitted);
        await stage.Inputs.SendAsync(stage.Options.Count - InputPlan.WarmUp - omitted);
        await RequireAcceptanceAsync();
        await _supervisor.WatchAsync(
            "outputs and commits",
            Durations.Longest(OutputLimit, stage.Options.Settle ?? default),
            obstacles.Guard(history => (!commits || IsCommitted(history)) && IsAtRest(history)));
        if (preparedOutputs > 0 && stage.Observe().Sightings.Count == preparedOutputs && stage.Options.State is null)
        {
            throw new CheckException("All outputs came from --prepare, before their inputs were sent, so they cannot show a loss. "
                + "Add --results with a query for the rows that the application has updated.");
        }
    }

    // An application that commits one too low never commits a partition's last record.
    private static bool IsCommitted(History history) => history.Inputs.GroupBy(input => input.Partition)
        .All(partition => partition.Count(input => input.State == InputState.Uncommitted) <= 1);

    private static bool IsConsumed(History history) =>
        history.Sightings.Any(seen => seen.Place != History.Results) && (!history.HasPending || history.CommitTimes.Count > 0);

    private async Task RequireAcceptanceAsync()
    {
        if (!stage.Options.HasRequests)
        {
            return;
        }

        // Only the failures of a command show that the application is still starting.
        TimeSpan limit = stage.Options.StartTimeout ?? (stage.Options.Send is null ? Baseline.DefaultSettle : ApplicationStart.DefaultLimit);
        await _supervisor.WatchAsync(
            "accepted requests", limit, history => history.Inputs.All(input => input.IsRefused || input.State == InputState.Committed));
        if (stage.Inputs.Sent.FirstOrDefault(input => input.State != InputState.Committed) is { } failed)
        {
            throw new CheckException($"Without any fault, a request with sample {failed.Sample + 1} {failed.Response ?? "was not sent"}. "
                + "Check its address, value and headers. Put a placeholder into every field that must be unique. "
                + $"If the application needs a topic to exist, name it with --create-topic. {RunDiagnosis.PrepareAdvice}");
        }
    }

    private bool IsAtRest(History history) =>
        _supervisor.Quiet > AfterAllOutputs && !history.HasPending && _supervisor.Quiet > RestTime(history);

    private TimeSpan RestTime(History history)
    {
        var baseline = new Baseline(history, stage.Options);
        bool isUsable = baseline.FindProblem() is null;
        bool isEven =
            baseline.Places.All(place => history.Inputs.All(input => baseline.Fewest(input, place) == baseline.Most(input, place)));
        if (isUsable && isEven && (baseline.Places.Count == 0 || history.Inputs.All(input => baseline.OutputsOf(input) > 0)))
        {
            // Outputs that look complete may still be followed by a second one for each input.
            return Durations.Shorter(stage.Options.Settle ?? AfterAllOutputs, SecondOutputLimit);
        }

        if (stage.Options.Settle is { } settle)
        {
            return settle;
        }

        bool hasNoOutput = history.Inputs.All(input => baseline.OutputsOf(input) == 0);
        bool isMisdirected = hasNoOutput && (history.Client.Writes.Count > 0 || stage.Outputs.ResultsProblem is not null);
        return (isUsable && isEven) || isMisdirected ? Durations.Longest(AfterSomeOutputs, 2 * baseline.OutputDelay) : baseline.Settle;
    }
}
