using Compat.Log.Tests.Faults;
using Compat.Simulation.Nodes;

namespace Compat.Simulation.Damage;

/// <summary>The copy of a node's disk to which it can return. Until it is taken, it is the empty disk from before the first start.</summary>
internal sealed class Backup(SimulationContext context, SimulatedBroker broker, Random random)
{
    // A roll, a checkpoint or a compaction has about that many steps.
    private const int MostSkippedSteps = 12;

    private int? _runningProcess;

    public DiskCopy Files { get; private set; } = new();

    public TimeSpan TakenAt { get; private set; }

    /// <summary>Whether the broker's latest process was running when the copy was taken.</summary>
    public bool IsOfLatestRun => _runningProcess == broker.Starts;

    /// <summary>Takes the copy at a time, or between two of the next steps in which the broker renames or deletes a file.</summary>
    public void Schedule(TimeSpan time) => context.Timeline.At(time.Ticks, null, () =>
    {
        Take();
        if (random.Next(3) == 0)
        {
            broker.BeforeChange(operation => operation is StorageOperation.Rename or StorageOperation.Delete, random.Next(MostSkippedSteps), _ => Take());
        }
    });

    public void Take()
    {
        // The snapshot of a volume lacks what is only in the page cache.
        bool isOfVolume = broker.IsRunning && context.Plan.IsFlushed && random.Next(2) == 0;
        Files = new DiskCopy(isOfVolume ? broker.Disk.AfterPowerLoss(random) : broker.Disk);
        TakenAt = context.Timeline.Elapsed;
        _runningProcess = broker.IsRunning ? broker.Starts : null;
        context.Story.Tell("nemesis", $"copies the {(isOfVolume ? "volume" : "files")} of {broker.Id}");
    }

    /// <summary>Cancels a copy that waits for its step.</summary>
    public void Close() => broker.BeforeChange(_ => false, 0, _ => { });

    public override string ToString()
    {
        string state = (_runningProcess, Files.Paths.Any()) switch
        {
            (_, false) => "empty disk",
            (null, _) => "stopped node",
            _ when IsOfLatestRun => "latest run",
            _ => "earlier run",
        };
        return FormattableString.Invariant($"the {state} at {TakenAt.TotalSeconds:F1} s");
    }
}
