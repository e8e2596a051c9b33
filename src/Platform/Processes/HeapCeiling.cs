namespace Compat.Platform.Processes;

/// <summary>Tells whether lasting allocations fit into a share of the process's memory. It is thread-safe.</summary>
/// <param name="percent">The share of <see cref="HostMachine.MemoryBytes"/>.</param>
public sealed class HeapCeiling(int percent)
{
    // Measuring the heap takes a lock of the collector.
    private const long BytesBetweenChecks = 256 * 1024;

    // Clients retry rejected writes at once, so futile collections must take only a small share of the time.
    private const int PauseFactor = 10;

    // A collection must free this much, or the next write would need another one.
    private const double ShareAfterCollection = 0.98;

    private readonly Lock _lock = new();
    private long _uncheckedBytes;
    private long _nextCollection;
    private long _releasedBytes;

    /// <summary>The ceiling in bytes.</summary>
    public long Bytes => HostMachine.MemoryBytes * percent / 100;

    /// <summary>Whether further bytes fit. Near the ceiling, this collects garbage first.</summary>
    public bool Admits(long bytes)
    {
        if (Interlocked.Add(ref _uncheckedBytes, bytes) < BytesBetweenChecks)
        {
            return true;
        }

        lock (_lock)
        {
            if (HostMachine.UsedMemoryBytes + bytes > Bytes && !TryFree(bytes))
            {
                return false;
            }

            Interlocked.Exchange(ref _uncheckedBytes, 0);
            return true;
        }
    }

    /// <summary>Reports that lasting bytes have become garbage, so that another collection is worthwhile.</summary>
    public void Release(long bytes) => Interlocked.Add(ref _releasedBytes, bytes);

    private bool TryFree(long bytes)
    {
        long start = HostMachine.Time.GetTimestamp();
        if (start < _nextCollection && Interlocked.Read(ref _releasedBytes) < BytesBetweenChecks)
        {
            return false;
        }

        Interlocked.Exchange(ref _releasedBytes, 0);
        HostMachine.CompactHeap();
        if (HostMachine.UsedMemoryBytes + bytes <= Bytes * ShareAfterCollection)
        {
            return true;
        }

        _nextCollection = start + (PauseFactor * (HostMachine.Time.GetTimestamp() - start));
        return false;
    }
}
