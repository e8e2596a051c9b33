using Compat.Platform.Background;

namespace Compat.Replication.Quorum;

/// <summary>Runs one work item on the thread pool, never concurrently, and at least once after each signal. Several signals during a run cause one further run.</summary>
/// <param name="name">Names the work in the log.</param>
/// <param name="time">The node's clock.</param>
/// <param name="body">The work. An exception stops the node.</param>
internal sealed class SerialWorker(string name, TimeProvider time, Action body) : IThreadPoolWorkItem
{
    private int _signals;
    private TaskCompletionSource? _idle;

    /// <summary>Asks for a run.</summary>
    public void Signal()
    {
        if (Interlocked.Increment(ref _signals) == 1)
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    /// <summary>Requests a last run, and completes when the worker is idle. No signals may follow.</summary>
    public Task DrainAsync()
    {
        _idle = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Signal();
        return _idle.Task;
    }

    void IThreadPoolWorkItem.Execute()
    {
        int seen;
        do
        {
            seen = Volatile.Read(ref _signals);
            time.RunOrStopNode(name, body);
        }
        while (Interlocked.Add(ref _signals, -seen) != 0);
        _idle?.TrySetResult();
    }
}
