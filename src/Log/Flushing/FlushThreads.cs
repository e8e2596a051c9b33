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
    /// <summary>The maximum number of concurrent flushes in one log directory.</summary>
    /// <remarks>
    /// Flushing 16 files took 48 ms with one thread, 1.2 ms with four and 1.1 ms with sixteen. One syncfs took 2.7 ms, and it also
    /// writes the volume's other dirty data.
    /// </remarks>
    public const int ThreadsPerDirectory = 4;

    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, DirectoryQueue> _queues = new(StringComparer.Ordinal);
    private bool _isDisposed;

    /// <inheritdoc/>
    public void Schedule(string directory, Action flush)
    {
        DirectoryQueue? queue;
        lock (_lock)
        {
            if (_isDisposed)
            {
                return;
            }

            if (!_queues.TryGetValue(directory, out queue))
            {
                queue = new DirectoryQueue(directory);
                _queues[directory] = queue;
            }
        }

        queue.Add(flush);
    }

    /// <summary>Discards queued flushes. Each thread ends after its current flush.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            foreach (DirectoryQueue queue in _queues.Values)
            {
                queue.Stop();
            }
        }
    }

    private sealed class DirectoryQueue(string directory)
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

                if (_threads == ThreadsPerDirectory)
                {
                    return;
                }

                _threads++;
            }

            new Thread(Run) { IsBackground = true, Name = $"flush {directory}" }.Start();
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
                flush();
            }
        }

        private Action? Take()
        {
            lock (_monitor)
            {
                while (_waiting.Count == 0)
                {
                    _idle++;
                    bool isPulsed = !_isStopped && Monitor.Wait(_monitor, IdleTime);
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
