namespace Compat.Server.Machine;

/// <summary>
/// Returns memory to the operating system after a burst. The collector runs only on allocation, so an idle process would keep its
/// peak memory.
/// </summary>
internal sealed class IdleMemory : IDisposable
{
    /// <summary>The interval between checks.</summary>
    internal static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    /// <summary>A process that allocates less in a period is idle, so a collection of a few milliseconds delays no client.</summary>
    private const long QuietBytes = 4 * 1024 * 1024;

    /// <summary>The growth since the last collection that justifies another one.</summary>
    private const long WorthwhileBytes = 16 * 1024 * 1024;

    private readonly ITimer _timer;
    private long _allocated;
    private long _needed;

    public IdleMemory(TimeProvider time) => _timer = time.CreateTimer(static state => ((IdleMemory)state!).Look(), this, Period, Period);

    public void Dispose() => _timer.Dispose();

    private void Look()
    {
        long allocated = GC.GetTotalAllocatedBytes();
        bool isQuiet = allocated - _allocated < QuietBytes;
        _allocated = allocated;
        if (isQuiet && HeldBytes() > _needed + WorthwhileBytes)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            _needed = HeldBytes();
        }
    }

    // The larger of the live heap and the memory that was committed at the last collection.
    private static long HeldBytes() => Math.Max(GC.GetTotalMemory(forceFullCollection: false), GC.GetGCMemoryInfo(GCKind.Any).TotalCommittedBytes);
}
