using Compat.Log.Flushing;
using Compat.Simulation.Time;

namespace Compat.Simulation.Nodes;

/// <summary>Flushes one after another, each of which takes as long as the device is slow. Some complete before their request returns.</summary>
internal sealed class SimulatedFlushes(Timeline timeline, NodeClock clock, Random random, Func<TimeSpan> slowness) : IFlushScheduler
{
    private const int ImmediateOneOf = 4;

    private readonly Queue<Action> _waiting = [];
    private bool _isBusy;

    public void Schedule(string directory, Action flush)
    {
        // A real flush thread can overtake the thread that scheduled the flush.
        if (!clock.IsStopped && slowness() == TimeSpan.Zero && random.Next(ImmediateOneOf) == 0)
        {
            flush();
            return;
        }

        ScheduleInBackground(directory, flush);
    }

    // Never immediate: a roll schedules its flush under the log's lock, for which a real flush thread would wait.
    public void ScheduleInBackground(string directory, Action flush)
    {
        _waiting.Enqueue(flush);
        if (!_isBusy)
        {
            BeginNext();
        }
    }

    // Each takes as long as the device is slow by then: those that wait are fast once it has healed.
    private void BeginNext()
    {
        _isBusy = _waiting.TryDequeue(out Action? flush);
        if (flush is null)
        {
            return;
        }

        TimeSpan takes = TimeSpan.FromMilliseconds(0.1 + (random.NextDouble() * 3)) + (slowness() * random.NextDouble());
        timeline.After(takes, clock, () =>
        {
            BeginNext();
            flush();
        });
    }

    public void Dispose()
    {
    }
}
