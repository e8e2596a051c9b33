using Compat.Platform.Files;

namespace Compat.Log.Cleaning;

/// <summary>
/// Compacts logs. The threads clean the due logs in the order of their dirty ratios. Reading does not block appends, and a log is
/// locked only while the cleaned segments are swapped in.
/// </summary>
/// <param name="context">The services that all logs share.</param>
/// <param name="logs">Returns the current logs.</param>
/// <param name="onCleaned">Called when a log was cleaned up to its new <see cref="PartitionLog.CleanedOffset"/>.</param>
/// <param name="options">The cleaner settings.</param>
public sealed class LogCleaner(
    LogContext context, Func<IEnumerable<PartitionLog>> logs, Action<PartitionLog> onCleaned, LogCleanerOptions options) : IDisposable
{
    private readonly CleanerPace _pace = new(context.Time) { MaxBytesPerSecond = options.MaxIoBytesPerSecond };
    private readonly Lock _lock = new();
    private readonly Lock _threadsLock = new();
    private readonly HashSet<PartitionLog> _inProgress = [];

    // With the number of each log's truncations before the compaction that failed.
    private readonly Dictionary<PartitionLog, int> _uncleanable = [];

    // The logs whose last compaction lacked space or memory, by the time of that attempt.
    private readonly List<PartitionLog> _postponed = [];
    private readonly StaleLogs _stale = new(context);
    private readonly EpochLeftovers _leftovers = new(context);
    private Queue<PartitionLog> _due = [];
    private long _scannedAt;
    private long _pausedUntil = long.MinValue;
    private volatile LogCleanerOptions _options = options;
    private volatile CleanerThread[] _threads = [];
    private long _lastRunTimestamp = context.Time.GetTimestamp();
    private bool _isStarted;
    private bool _isDisposed;

    /// <summary>The highest dirty ratio of a log at the last check, percent.</summary>
    public int MaxDirtyPercent { get; private set; }

    /// <summary>How long the oldest dirty record had exceeded <c>max.compaction.lag.ms</c> at the last check, seconds.</summary>
    public int MaxCompactionDelaySeconds { get; private set; }

    /// <summary>The time since a thread last looked for a log to clean, ms.</summary>
    public long TimeSinceLastRunMs => (long)context.Time.GetElapsedTime(Volatile.Read(ref _lastRunTimestamp)).TotalMilliseconds;

    /// <summary>The highest key map utilization in the last run of any thread, percent.</summary>
    public int MaxBufferUtilizationPercent => _threads.Select(thread => (int)(100 * thread.Stats.BufferUtilization)).DefaultIfEmpty().Max();

    /// <summary>The retained share of the bytes read in the last run of each thread, percent.</summary>
    public int RecopyPercent => (int)(100.0 * _threads.Sum(thread => thread.Stats.BytesWritten) / Math.Max(1, _threads.Sum(thread => thread.Stats.BytesRead)));

    /// <summary>The longest duration of the last run of any thread, seconds.</summary>
    public int MaxCleanTimeSeconds => _threads.Select(thread => (int)thread.Stats.Elapsed.TotalSeconds).DefaultIfEmpty().Max();

    /// <summary>The number of threads that an exception has ended.</summary>
    public int DeadThreadCount => _threads.Count(thread => thread.IsDead);

    /// <summary>All bytes read and written by cleaning.</summary>
    public long TotalIoBytes => _pace.TotalBytes;

    /// <summary>The logs that cannot be cleaned, because their records cannot be read.</summary>
    public IReadOnlyList<PartitionLog> Uncleanable
    {
        get
        {
            lock (_lock)
            {
                return [.. _uncleanable.Keys];
            }
        }
    }

    /// <summary>Called at each check that finds a log that waits for other replicas. It must not block. Set once, before the start.</summary>
    internal Action? OnAwaitingReplicas { get; set; }

    /// <summary>The time between two checks that find no work.</summary>
    internal TimeSpan Backoff => TimeSpan.FromMilliseconds(Math.Min(_options.BackoffMs, int.MaxValue));

    /// <summary>The dirty bytes of a log that could be cleaned.</summary>
    public long CleanableBytes(PartitionLog log) => LogToClean.Of(log, context.RetentionClock.Read()).CleanableBytes;

    /// <summary>
    /// Cleans a log immediately on the calling thread, regardless of its dirty ratio, so that a test need not wait. Returns whether the
    /// whole cleanable section is clean.
    /// </summary>
    public bool Clean(PartitionLog log)
    {
        LogToClean dirty;
        lock (_lock)
        {
            if (!IsCandidate(log))
            {
                return false;
            }

            dirty = LogToClean.Of(log, context.RetentionClock.Read());
            if (dirty.CleanableBytes == 0 && !(log.Tombstones.IsReleased && dirty.CoversCleanPart))
            {
                return true;
            }

            _inProgress.Add(log);
        }

        return CleanInProgress(new Cleaner(context, _options.LimitsOfThread, _pace, CancellationToken.None), dirty);
    }

    /// <summary>Starts the cleaner threads.</summary>
    public void Start()
    {
        _isStarted = true;
        StartThreads();
    }

    /// <summary>Applies new settings. Runs in progress may be restarted.</summary>
    public void Reconfigure(LogCleanerOptions options)
    {
        LogCleanerOptions before = _options;
        _options = options;
        _pace.MaxBytesPerSecond = options.MaxIoBytesPerSecond;
        if (_isStarted && before with { MaxIoBytesPerSecond = options.MaxIoBytesPerSecond } != options)
        {
            // Not on the calling thread: the cleaner threads may be busy for a moment.
            context.Later.Add(TimeSpan.Zero, StartThreads);
        }
    }

    /// <summary>Stops the threads. After this returns, the cleaner accesses no log.</summary>
    public void Dispose()
    {
        lock (_threadsLock)
        {
            _isDisposed = true;
            StopThreads();
        }
    }

    /// <summary>Ends the backoff if a log's closed segment must not wait.</summary>
    internal void OnRolled(PartitionLog log)
    {
        if (log.IsCompactedAtOnce)
        {
            Wake();
        }
    }

    /// <summary>Begins no compaction before a timestamp. One that has begun replaces records only by those that the log has now.</summary>
    internal void PauseUntil(long timestamp)
    {
        lock (_lock)
        {
            _pausedUntil = timestamp;
        }
    }

    /// <summary>Ends the backoff.</summary>
    internal void Wake() => Array.ForEach(_threads, thread => thread.Wake());

    /// <summary>Cleans the log that needs it most, if one does.</summary>
    /// <returns>Whether one was cleaned.</returns>
    /// <exception cref="OperationCanceledException">The cleaner's thread is stopping.</exception>
    internal bool CleanNext(Cleaner cleaner) => Choose() is { } dirty && CleanInProgress(cleaner, dirty);

    private bool CleanInProgress(Cleaner cleaner, LogToClean dirty)
    {
        try
        {
            return Clean(cleaner, dirty);
        }
        finally
        {
            lock (_lock)
            {
                _inProgress.Remove(dirty.Log);
            }
        }
    }

    private bool Clean(Cleaner cleaner, LogToClean dirty)
    {
        PartitionLog log = dirty.Log;
        try
        {
            if (!cleaner.Clean(dirty))
            {
                return false;
            }

            lock (_lock)
            {
                _stale.OnCleaned(dirty);
                _leftovers.OnCleaned(log);
                _postponed.Remove(log);
            }

            onCleaned(log);
            Report(dirty, cleaner.Stats);
            return true;
        }
        catch (Exception exception) when (exception is not OperationCanceledException && (log.IsClosed || log.IsFailed))
        {
            // Deleted or taken offline meanwhile.
        }
        catch (StorageFullException exception)
        {
            Postpone(log, exception.Message);
        }
        catch (OutOfMemoryException)
        {
            Postpone(log, "The process is out of memory. Give it more if this warning repeats.");
        }
        catch (IOException) when (log.Cuts != dirty.Cuts)
        {
            // It has moved to another log directory, and is cleaned there.
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogMessages.WriteFailed(context.Logger, log.TopicPartition, log.DirectoryPath, exception);
            log.Fail(exception);
        }
        catch (Exception exception) when (exception is ObjectDisposedException || (exception is not OperationCanceledException && dirty.HasLostSegments))
        {
            // Retention, DeleteRecords or a truncation removed segments. A later run cleans the remaining ones.
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            MarkUncleanable(dirty, exception);
        }

        return false;
    }

    private LogToClean? Choose()
    {
        lock (_lock)
        {
            long now = context.Time.GetTimestamp();
            Volatile.Write(ref _lastRunTimestamp, now);
            if (now < _pausedUntil)
            {
                return null;
            }

            // One scan serves many logs. It expires, so that a log that has become dirtier does not wait for all of them.
            bool isScanCurrent = context.Time.GetElapsedTime(_scannedAt).TotalMilliseconds < _options.BackoffMs;
            if (isScanCurrent && TakeDue() is { } queued)
            {
                return queued;
            }

            Scan();
            return TakeDue();
        }
    }

    private void Scan()
    {
        _scannedAt = context.Time.GetTimestamp();

        // A truncation may have removed the cause.
        foreach (PartitionLog changed in _uncleanable.Keys.Where(log => log.IsClosed || log.Cuts != _uncleanable[log]).ToList())
        {
            _uncleanable.Remove(changed);
        }

        // The order of the logs differs between processes, and a seed of the simulation must always give the same run.
        List<PartitionLog> candidates = [.. logs().Where(IsCandidate).OrderBy(log => log.DirectoryPath, StringComparer.Ordinal)];
        _stale.Find(candidates);
        _leftovers.Find(candidates);
        CheckHolds(candidates);
        List<LogToClean> dirty = [.. candidates.Select(log => TryInspect(log, LogToClean.Of)).OfType<LogToClean>()];
        MaxDirtyPercent = dirty.Count == 0 ? 0 : (int)(100 * dirty.Max(each => each.DirtyRatio));
        MaxCompactionDelaySeconds = dirty.Count == 0 ? 0 : (int)(dirty.Max(each => each.MaxDelayMs) / 1000);
        List<PartitionLog> due = [.. dirty.Where(IsDue).OrderByDescending(each => each.DirtyRatio).Select(each => each.Log)];

        // They come last, but in every scan, because another log can stay due without being cleaned.
        _postponed.RemoveAll(log => log.IsClosed);
        _due = new Queue<PartitionLog>([.. due.Except(_postponed), .. _postponed.Intersect(due)]);
    }

    private void CheckHolds(List<PartitionLog> candidates)
    {
        foreach (PartitionLog log in candidates)
        {
            log.CleaningLimit.Check();
            context.Try(log, log.Tombstones.Load);
            context.Try(log, log.Tombstones.RollIfNeeded);
        }

        if (candidates.Exists(log => log.Tombstones.AwaitedOffset is not null))
        {
            OnAwaitingReplicas?.Invoke();
        }
    }

    private LogToClean? TakeDue()
    {
        while (_due.TryDequeue(out PartitionLog? log))
        {
            if (log.IsClosed || !IsCandidate(log))
            {
                continue;
            }

            if (TryInspect(log, LogToClean.OfFlushed) is { } flushed && IsDue(flushed))
            {
                if (!IsDirtyEnough(flushed) && !log.Tombstones.IsInherited)
                {
                    flushed.MapOnlyRequestedKeys();
                }

                _inProgress.Add(log);
                return flushed;
            }

            if (log.HasOtherReplicas && TryInspect(log, LogToClean.Of) is { } dirty && IsDue(dirty))
            {
                log.ReplicaFlushes.Request();
                OnAwaitingReplicas?.Invoke();
            }
        }

        return null;
    }

    private bool IsDue(LogToClean dirty) => IsDirtyEnough(dirty) || dirty.IsRequested || HasRemovableTombstones(dirty) || _leftovers.IsDue(dirty);

    private bool IsDirtyEnough(LogToClean dirty) => dirty.IsDue || _stale.IsDue(dirty);

    private bool HasRemovableTombstones(LogToClean dirty) =>
        dirty.Log.Tombstones is { AwaitedOffset: null } hold && hold.IsOverdue(Backoff) && dirty.CoversCleanPart;

    private bool IsCandidate(PartitionLog log) =>
        log.Config is { CleanupCompact: true, KeepsAllRecords: false } && !log.IsFailed && !_inProgress.Contains(log) && !_uncleanable.ContainsKey(log);

    private LogToClean? TryInspect(PartitionLog log, Func<PartitionLog, RetentionTime, LogToClean> inspect)
    {
        try
        {
            return inspect(log, context.RetentionClock.Read());
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            if (!log.IsClosed)
            {
                LogMessages.ReadFailed(context.Logger, log.TopicPartition, log.DirectoryPath, exception);
            }

            return null;
        }
    }

    // The other logs go first, because they may need less and may free space.
    private void Postpone(PartitionLog log, string problem)
    {
        lock (_lock)
        {
            _postponed.Remove(log);
            _postponed.Add(log);
        }

        LogMessages.NoSpaceToClean(context.Logger, log.TopicPartition, problem);
    }

    private void MarkUncleanable(LogToClean dirty, Exception exception)
    {
        PartitionLog log = dirty.Log;
        lock (_lock)
        {
            _uncleanable[log] = dirty.Cuts;
        }

        LogMessages.Uncleanable(context.Logger, log.TopicPartition, exception);
        log.Damage.Suspect(offset: null);
    }

    private void Report(LogToClean dirty, CleanerStats stats)
    {
        LogMessages.Cleaned(
            context.Logger, dirty.Log.TopicPartition, dirty.FirstDirtyOffset, dirty.Log.CleanedOffset ?? 0, stats.BytesRead, stats.BytesWritten, stats.Elapsed.TotalSeconds);
        if (stats.KeylessRecords > 0)
        {
            LogMessages.KeylessRecords(context.Logger, stats.KeylessRecords, dirty.Log.TopicPartition);
        }
    }

    private void StartThreads()
    {
        lock (_threadsLock)
        {
            StopThreads();
            LogCleanerOptions options = _options;
            if (!_isDisposed && options.IsEnabled)
            {
                _threads = [.. Enumerable.Range(0, options.Threads).Select(number => new CleanerThread(context, options, number, _pace, CleanNext))];
                Array.ForEach(_threads, thread => thread.Start());
            }
        }
    }

    private void StopThreads()
    {
        CleanerThread[] threads = _threads;
        _threads = [];
        Array.ForEach(threads, thread => thread.Dispose());
    }
}
