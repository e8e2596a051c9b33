using Compat.Log.Flushing;

namespace Compat.Replication.Tests.Partitions;

/// <summary>Real flush threads, unless a test decides when each flush runs.</summary>
internal sealed class InterceptedFlushes : IFlushScheduler
{
    private readonly FlushThreads _threads = new();

    public Action<Action>? Intercept { get; set; }

    public void Schedule(string directory, Action flush)
    {
        if (Intercept is { } intercept)
        {
            intercept(flush);
            return;
        }

        _threads.Schedule(directory, flush);
    }

    public void Dispose() => _threads.Dispose();
}
