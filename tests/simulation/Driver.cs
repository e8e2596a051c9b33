using Compat.Log;
using Compat.Simulation.Invariants;
using Compat.Simulation.Time;

namespace Compat.Simulation;

/// <summary>Moves the time of a run with random faults, and meanwhile watches its invariants and clients.</summary>
internal sealed class Driver(SimulationContext context)
{
    /// <summary>A session with the controller ends after 4 s here; nothing else may have to be waited for that long.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan BetweenChecks = TimeSpan.FromMilliseconds(10);

    private readonly Timeline _timeline = context.Timeline;
    private long _checkedAt;

    public List<Invariant> Invariants { get; } = [];

    /// <summary>The run fails as soon as one of them does.</summary>
    public List<Task> Clients { get; } = [];

    public ClusterState State { get; } = new(context);

    public void CheckInvariants() => Invariant.CheckAll(Invariants, context.Brokers);

    public Task PassAsync(TimeSpan duration)
    {
        TimeSpan end = _timeline.Elapsed + duration;
        return UntilAsync(() => _timeline.Elapsed >= end, duration + duration, "time passed");
    }

    /// <summary>Waits until every broker is ready and every replica is in sync.</summary>
    public Task SettleAsync(TimeSpan patience, string when) =>
        UntilAsync(() => State.Unsettled() is null, patience, () => $"the cluster was whole {when}: {State.Unsettled()}");

    /// <summary>Waits until every record is committed or aborted.</summary>
    public Task StabilizeAsync(TimeSpan patience, string when, Dictionary<PartitionLog, long>? ends = null) =>
        UntilAsync(() => State.Unstable(ends) is null, patience, () => $"every record was stable {when}: {State.Unstable(ends)}");

    public Task CompleteAsync(Task requests, TimeSpan patience, string what) => CompleteAsync(requests, patience, () => what);

    public async Task CompleteAsync(Task requests, TimeSpan patience, Func<string> what)
    {
        await UntilAsync(() => requests.IsCompleted, patience, what);
        await requests;
    }

    public Task UntilAsync(Func<bool> condition, TimeSpan patience, string what) => UntilAsync(condition, patience, () => what);

    public async Task UntilAsync(Func<bool> condition, TimeSpan patience, Func<string> what)
    {
        TimeSpan end = _timeline.Elapsed + patience;
        while (!condition())
        {
            if (_timeline.Elapsed >= end || !await _timeline.StepAsync())
            {
                throw new SimulationException($"{patience.TotalSeconds} s passed before {what()}");
            }

            if (Clients.Find(client => client.IsFaulted) is { } failed)
            {
                throw failed.Exception!.InnerException as SimulationException ?? new SimulationException($"a client failed: {failed.Exception}");
            }

            if (_timeline.Now - _checkedAt >= BetweenChecks.Ticks)
            {
                _checkedAt = _timeline.Now;
                Check();
            }
        }
    }

    private void Check()
    {
        if (context.Story.UnexpectedException is { } unexpected)
        {
            throw new SimulationException(unexpected);
        }

        CheckInvariants();
        if (context.Mutant == Mutant.None)
        {
            NoRepairWithoutLoss.Check(context.Story);
        }
    }
}
