using Compat.Platform.Processes;

namespace Compat.Server.Machine;

/// <summary>
/// Returns memory to the operating system after a burst or a deletion. The collector runs only on allocation, so an idle process would
/// keep its peak memory.
/// </summary>
internal sealed class IdleMemory : IDisposable
{
    /// <summary>The interval between checks.</summary>
    internal static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    /// <summary>A process that allocates less in a period is idle, so a collection of a few milliseconds delays no client.</summary>
    private const long QuietBytes = 4 * 1024 * 1024;

    /// <summary>The growth or release since the last collection that justifies another one.</summary>
    private const long WorthwhileBytes = 16 * 1024 * 1024;

    /// <summary>Deleted logs stay reachable for a minute by default, so one further collection follows after that time.</summary>
    private const int PeriodsUntilFollowUp = 14;

    private readonly ITimer _timer;
    private readonly Func<long>? _storedBytes;
    private long _allocated;
    private long _needed;
    private long _peakStored;
    private int? _periodsLeft;
    private volatile bool _hasReleased;

    /// <param name="time">The clock.</param>
    /// <param name="storedBytes">Returns the size of the data that the process keeps in memory; null if its data is on a disk.</param>
    public IdleMemory(TimeProvider time, Func<long>? storedBytes = null)
    {
        _storedBytes = storedBytes;
        _timer = time.CreateTimer(static state => ((IdleMemory)state!).Look(), this, Period, Period);
    }

    /// <summary>Reports that objects have become garbage, which the heap's size does not show.</summary>
    public void NoteRelease() => _hasReleased = true;

    public void Dispose() => _timer.Dispose();

    private void Look()
    {
        long allocated = GC.GetTotalAllocatedBytes();
        bool isQuiet = allocated - _allocated < QuietBytes;
        _allocated = allocated;
        long stored = _storedBytes?.Invoke() ?? 0;
        _peakStored = Math.Max(_peakStored, stored);
        long held = HostMachine.HeldMemoryBytes;
        _needed = Math.Min(_needed, held);
        _periodsLeft--;

        // A heap that consists mostly of live data has little to return, and its collection is slow.
        bool mayBeGarbage = _hasReleased && held > (2 * stored) + WorthwhileBytes;
        bool hasChanged = mayBeGarbage || held > _needed + WorthwhileBytes || stored < _peakStored - WorthwhileBytes;
        bool isDue = hasChanged || _periodsLeft <= 0;
        if (!isQuiet || !isDue)
        {
            return;
        }

        _hasReleased = false;
        _peakStored = stored;
        HostMachine.CompactHeap();
        _needed = HostMachine.HeldMemoryBytes;
        _periodsLeft = hasChanged && _needed > WorthwhileBytes ? PeriodsUntilFollowUp : null;
    }
}
