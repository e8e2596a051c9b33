namespace Compat.Log.Flushing;

/// <summary>A flush of a log directory or its device, which covers the earlier changes of all its logs.</summary>
internal sealed class SharedFlush
{
    private readonly Lock _lock = new();
    private long _started;
    private long _succeeded;

    /// <summary>The number of the first flush that covers the changes so far. One that is already running may have missed them.</summary>
    public long Next => Interlocked.Read(ref _started) + 1;

    /// <summary>Returns when the flush with a number, or a later one, has succeeded.</summary>
    public void Await(long number, Action flush)
    {
        if (Interlocked.Read(ref _succeeded) >= number)
        {
            return;
        }

        lock (_lock)
        {
            if (_succeeded < number)
            {
                long started = Interlocked.Increment(ref _started);
                flush();
                Interlocked.Exchange(ref _succeeded, started);
            }
        }
    }
}
