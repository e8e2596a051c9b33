namespace Compat.Testing.Cluster;

/// <summary>
/// Raises the thread pool's minimum while a cluster runs. A test that blocks in a client's <c>Consume</c> holds a thread, and brokers without one
/// would look slow. Thread-safe.
/// </summary>
internal sealed class ThreadReserve
{
    private const int MinThreads = 256;

    private readonly Lock _lock = new();
    private readonly HashSet<object> _holders = [];
    private int? _hostMinimum;

    /// <summary>The only instance, because a process has one pool.</summary>
    public static ThreadReserve Shared { get; } = new();

    public void Acquire(object holder)
    {
        lock (_lock)
        {
            _holders.Add(holder);
            ThreadPool.GetMinThreads(out int workers, out int completions);
            if (workers < MinThreads && ThreadPool.SetMinThreads(MinThreads, completions))
            {
                _hostMinimum = workers;
            }
        }
    }

    /// <summary>The last holder restores the minimum, unless the application has set another one meanwhile. A repeated call has no effect.</summary>
    public void Release(object holder)
    {
        lock (_lock)
        {
            _holders.Remove(holder);
            if (_holders.Count > 0 || _hostMinimum is not { } minimum)
            {
                return;
            }

            _hostMinimum = null;
            ThreadPool.GetMinThreads(out int workers, out int completions);
            if (workers == MinThreads)
            {
                ThreadPool.SetMinThreads(minimum, completions);
            }
        }
    }
}
