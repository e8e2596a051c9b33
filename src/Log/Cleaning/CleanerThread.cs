using Compat.Platform.Background;

namespace Compat.Log.Cleaning;

/// <summary>A thread that cleans one log after another, and backs off when none needs cleaning.</summary>
internal sealed class CleanerThread : IDisposable
{
    private readonly LogContext _context;
    private readonly Cleaner _cleaner;
    private readonly TimeSpan _backoff;
    private readonly Func<Cleaner, bool> _cleanNext;
    private readonly CancellationTokenSource _end = new();
    private readonly Thread _thread;
    private volatile TaskCompletionSource? _woken;

    public CleanerThread(LogContext context, LogCleanerOptions options, int number, CleanerPace pace, Func<Cleaner, bool> cleanNext)
    {
        _context = context;
        _cleaner = new Cleaner(context, options.LimitsOfThread, pace, _end.Token);
        _backoff = TimeSpan.FromMilliseconds(Math.Clamp(options.BackoffMs, 1, int.MaxValue));
        _cleanNext = cleanNext;
        _thread = new Thread(Run) { IsBackground = true, Name = $"log cleaner {number}" };
    }

    /// <summary>The statistics of its last run.</summary>
    public CleanerStats Stats => _cleaner.Stats;

    /// <summary>Whether its last attempt ended with an unexpected exception.</summary>
    public bool IsDead { get; private set; }

    public void Start() => _thread.Start();

    /// <summary>Makes the thread look for a log again without a backoff.</summary>
    public void Wake() => _woken?.TrySetResult();

    /// <summary>Stops the thread. After this returns, it accesses no log.</summary>
    public void Dispose()
    {
        _end.Cancel();
        if (_thread.ThreadState != ThreadState.Unstarted)
        {
            _thread.Join();
        }

        _end.Dispose();
    }

    private bool TryCleanNext()
    {
        try
        {
            bool hasCleaned = _cleanNext(_cleaner);
            IsDead = false;
            return hasCleaned;
        }
        catch (OutOfMemoryException)
        {
            // Even selecting a log or logging needs memory. The thread tries again after its backoff.
            return false;
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            IsDead = true;
            _context.Time.ReportFailure("log cleaner", OnFailure.Retry, exception);
            return false;
        }
    }

    private void Run()
    {
        try
        {
            while (!_end.IsCancellationRequested)
            {
                var woken = new TaskCompletionSource();
                _woken = woken;
                if (!TryCleanNext())
                {
                    Task backoff = woken.Task.WaitAsync(_backoff, _context.Time, _end.Token);
                    backoff.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
                }
            }
        }
        catch (OperationCanceledException)
        {
            // A cancelled run has deleted its temporary files.
        }
    }
}
