namespace Compat.Platform.Processes;

/// <summary>
/// Work that a burst of requests triggers but does not depend on, such as completing the fetches that wait for a produced record.
/// It starts after the burst's responses are sent, so that producers do not wait for consumers. After a small burst, the same
/// thread runs the first item, because waking another thread takes longer; the pool runs the rest in parallel. After a large
/// burst the pool runs all items, because the consumers' responses are as large as the burst.
/// </summary>
public sealed class BurstWork
{
    /// <summary>The maximum size of a small burst.</summary>
    public const long SmallBytes = 64 * 1024;

    private readonly ThreadLocal<Burst> _bursts = new(() => new Burst());

    /// <summary>A number that tells this thread's burst from all others that run or have just run; 0 outside a burst.</summary>
    public long Current => _bursts.Value is { IsInBurst: true } burst ? ((long)Environment.CurrentManagedThreadId << 32) | burst.Number : 0;

    /// <summary>Defers the items that this thread adds, until <see cref="End"/>.</summary>
    public void Begin()
    {
        Burst burst = _bursts.Value!;
        burst.IsInBurst = true;
        burst.Number++;
    }

    /// <summary>Runs <paramref name="item"/> after this thread's burst. Outside a burst it is queued to the pool at once.</summary>
    public void Add(IThreadPoolWorkItem item)
    {
        Burst burst = _bursts.Value!;
        if (burst.IsInBurst)
        {
            burst.Items.Add(item);
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(item, preferLocal: false);
        }
    }

    /// <summary>Ends a burst of the given size and starts its deferred work.</summary>
    public void End(long bytes)
    {
        Burst burst = _bursts.Value!;
        burst.IsInBurst = false;
        if (burst.Items.Count == 0)
        {
            return;
        }

        IThreadPoolWorkItem? own = bytes <= SmallBytes ? burst.Items[0] : null;
        foreach (IThreadPoolWorkItem item in burst.Items)
        {
            if (item != own)
            {
                QueueToPool(item);
            }
        }

        burst.Items.Clear();
        own?.Execute();
    }

    private static void QueueToPool(IThreadPoolWorkItem item)
    {
        try
        {
            ThreadPool.UnsafeQueueUserWorkItem(item, preferLocal: false);
        }
        catch (OutOfMemoryException)
        {
            // Running the item here needs no allocation, and clients wait for it.
            item.Execute();
        }
    }

    private sealed class Burst
    {
        public bool IsInBurst { get; set; }

        public uint Number { get; set; }

        public List<IThreadPoolWorkItem> Items { get; } = [];
    }
}
