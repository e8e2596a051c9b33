using Compat.Platform.Background;
using Compat.Platform.Processes;

namespace Compat.Log.Flushing;

/// <summary>
/// Dedicated threads for flushes. A flush blocks for milliseconds, and the thread pool has one thread per core, so flushes on the pool
/// would delay unrelated requests.
/// </summary>
/// <remarks>
/// A directory has several threads, because a file system commits its journal once for all waiting flushes. Threads start on demand and end
/// after an idle period.
/// </remarks>
public sealed class FlushThreads : IFlushScheduler
{
    /// <summary>The maximum number of threads of one log directory for the flushes that requests wait for.</summary>
    public const int ThreadsPerDirectory = 64;

    /// <summary>The same for other flushes. Those of rolled segments are large, and many at once would delay appends.</summary>
    public const int BackgroundThreadsPerDirectory = 4;

    // Clients and segments may use all but an eighth of the handles, and the runtime needs most of that.
    private const int OpenFilesPerThread = 64;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, DirectoryQueue> _queues = new(StringComparer.Ordinal);
    private readonly Dictionary<string, DirectoryQueue> _backgroundQueues = new(StringComparer.Ordinal);
    private bool _isDisposed;

    /// <summary>The clock of the node that stops if a flush throws.</summary>
    public TimeProvider Time { get; init; } = HostMachine.Time;

    /// <summary>The broker's limit on open files. Each running flush holds a handle or two, so a low limit allows fewer threads.</summary>
    public int MaxOpenFiles { get; init; } = int.MaxValue;

    /// <summary>Each flush is a burst, so its thread completes the first request that waits for it, and wakes no other thread for that.</summary>
    public BurstWork DeferredWork { get; init; } = new();

    /// <summary>The time without work after which a thread ends.</summary>
    internal TimeSpan IdleTime { get; init; } = TimeSpan.FromSeconds(30);

    private int MaxThreads => Math.Clamp(MaxOpenFiles / OpenFilesPerThread, BackgroundThreadsPerDirectory, ThreadsPerDirectory);

    /// <inheritdoc/>
    public void Schedule(string directory, Action flush) => FindQueue(_queues, directory, MaxThreads)?.Add(flush);

    /// <inheritdoc/>
    public void ScheduleInBackground(string directory, Action flush) => FindQueue(_backgroundQueues, directory, BackgroundThreadsPerDirectory)?.Add(flush);

    /// <inheritdoc/>
    public void RunTogether(string directory, List<Action> flushes)
    {
        var group = new FlushGroup(flushes);
        for (int threads = 1; threads < Math.Min(flushes.Count, MaxThreads); threads++)
        {
            Schedule(directory, group.Work);
        }

        group.Finish();
    }

    /// <summary>Discards queued flushes. Each thread ends after its current flush.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            foreach (DirectoryQueue queue in _queues.Values.Concat(_backgroundQueues.Values))
            {
                queue.Stop();
            }
        }
    }

    private DirectoryQueue? FindQueue(Dictionary<string, DirectoryQueue> queues, string directory, int maxThreads)
    {
        lock (_lock)
        {
            if (_isDisposed)
            {
                return null;
            }

            if (!queues.TryGetValue(directory, out DirectoryQueue? queue))
            {
                queue = new DirectoryQueue(directory, maxThreads, IdleTime, Time, DeferredWork);
                queues[directory] = queue;
            }

            return queue;
        }
    }

    private sealed class DirectoryQueue(string directory, int maxThreads, TimeSpan idleTime, TimeProvider time, BurstWork deferred)
    {
        private readonly object _monitor = new();
        private readonly Queue<Action> _waiting = new();
        private int _threads;
        private int _idle;
        private bool _isStopped;

        public void Add(Action flush)
        {
            lock (_monitor)
            {
                _waiting.Enqueue(flush);
                if (_idle >= _waiting.Count)
                {
                    Monitor.Pulse(_monitor);
                    return;
                }

                if (_threads == maxThreads)
                {
                    return;
                }

                _threads++;
            }

            try
            {
                new Thread(Run) { IsBackground = true, Name = $"flush {directory}" }.Start();
            }
            catch (OutOfMemoryException)
            {
                // The system allows no more threads. The existing ones take the flush.
                lock (_monitor)
                {
                    _threads--;
                    if (_threads == 0)
                    {
                        throw;
                    }
                }
            }
        }

        public void Stop()
        {
            lock (_monitor)
            {
                _isStopped = true;
                _waiting.Clear();
                Monitor.PulseAll(_monitor);
            }
        }

        private void Run()
        {
            while (Take() is { } flush)
            {
                deferred.Begin();
                time.RunOrStopNode("flush", flush);
                deferred.End(bytes: 0);
            }
        }

        private Action? Take()
        {
            lock (_monitor)
            {
                while (_waiting.Count == 0)
                {
                    _idle++;
                    bool isPulsed = !_isStopped && Monitor.Wait(_monitor, idleTime);
                    _idle--;
                    if (_isStopped || (!isPulsed && _waiting.Count == 0))
                    {
                        _threads--;
                        return null;
                    }
                }

                return _waiting.Dequeue();
            }
        }
    }
}
