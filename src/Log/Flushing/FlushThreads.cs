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
    public void Schedule(string directory, Action flush) => Schedule(directory, topic: "", flush);

    /// <inheritdoc/>
    public void Schedule(string directory, string topic, Action flush) => FindQueue(_queues, directory, MaxThreads)?.Add(flush, topic);

    /// <inheritdoc/>
    public void ScheduleInBackground(string directory, Action flush) => FindQueue(_backgroundQueues, directory, BackgroundThreadsPerDirectory)?.Add(flush, topic: "");

    /// <inheritdoc/>
    public void RunTogether(string directory, List<Action> flushes)
    {
        var group = new FlushGroup(flushes);
        DirectoryQueue? queue = FindQueue(_queues, directory, MaxThreads);

        // Without a free thread, the caller is done before a helper would start.
        int helpers = Math.Min(flushes.Count, MaxThreads) - 1;
        while (helpers > 0 && queue?.TryStart(group.Work) == true)
        {
            helpers--;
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

        // Each of these flushes has an idle or starting thread. All others are in the backlog.
        private readonly Queue<Action> _waiting = new();
        private FairQueue? _backlog;
        private int _threads;
        private int _idle;
        private bool _isStopped;

        private enum Admission
        {
            ToIdleThread,
            ToNewThread,
            Refused,
        }

        private bool HasWork => _waiting.Count > 0 || _backlog is { IsEmpty: false };

        public void Add(Action flush, string topic)
        {
            Admission admission;
            lock (_monitor)
            {
                admission = Admit(flush);
                if (admission == Admission.Refused)
                {
                    _backlog ??= new FairQueue();
                    _backlog.Enqueue(deferred.Current, topic, flush);
                }
            }

            StartThreadFor(admission);
        }

        /// <summary>Runs a flush only if a thread is free for it.</summary>
        public bool TryStart(Action flush)
        {
            Admission admission;
            lock (_monitor)
            {
                admission = Admit(flush);
            }

            StartThreadFor(admission);
            return admission != Admission.Refused;
        }

        public void Stop()
        {
            lock (_monitor)
            {
                _isStopped = true;
                _waiting.Clear();
                _backlog = null;
                Monitor.PulseAll(_monitor);
            }
        }

        // A thread becomes idle only without a backlog.
        private Admission Admit(Action flush)
        {
            if (_idle > _waiting.Count)
            {
                _waiting.Enqueue(flush);
                Monitor.Pulse(_monitor);
                return Admission.ToIdleThread;
            }

            if (_threads == maxThreads)
            {
                return Admission.Refused;
            }

            _waiting.Enqueue(flush);
            _threads++;
            return Admission.ToNewThread;
        }

        private void StartThreadFor(Admission admission)
        {
            if (admission != Admission.ToNewThread)
            {
                return;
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
                while (!HasWork)
                {
                    _idle++;
                    bool isPulsed = !_isStopped && Monitor.Wait(_monitor, idleTime);
                    _idle--;
                    if (_isStopped || (!isPulsed && !HasWork))
                    {
                        _threads--;
                        return null;
                    }
                }

                return _waiting.TryDequeue(out Action? flush) ? flush : _backlog!.Dequeue();
            }
        }
    }
}
