using System.Collections.Concurrent;
using Compat.Log.Checkpoints;
using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log;

/// <summary>Background tasks, and closing.</summary>
public sealed partial class LogManager
{
    // Short enough that closed segments are usually below the recovery point at a crash, and long enough to cover many with one write.
    private static readonly TimeSpan RecoveryPointDelay = TimeSpan.FromSeconds(1);

    private const int WatchIntervalMs = 1_000;

    // Closing a log opens further files, so a low limit on open files allows fewer logs at once.
    private const int OpenSegmentsPerClosingLog = 12;

    private readonly List<ITimer> _timers = [];
    private long _retentionDueAt = long.MaxValue;
    private int _isClosed;
    private volatile bool _hasStartedLoading;
    private volatile bool _hasLoaded;
    private volatile bool _hasFailedToClose;

    /// <summary>Whether <see cref="Close(long)"/> has left records unflushed that it should have flushed, or no directory was online for it.</summary>
    public bool HasFailedToClose => _hasFailedToClose;

    /// <summary>Starts the background tasks: retention, checkpoints, producer expiration and compaction.</summary>
    public void Start()
    {
        AddTask(WatchIntervalMs, () =>
        {
            WatchDirectories();
            _context.Zeros.TrimIdle();
            RunFirstCheckIfDue();
        });
        _retentionDueAt = TimestampAfter(Math.Min(_options.InitialTaskDelayMs, _options.RetentionCheckIntervalMs));
        AddTask(_options.RetentionCheckIntervalMs, CheckRetention);
        AddTask(_options.FlushOffsetCheckpointIntervalMs, () => WriteRecoveryPoints());
        AddTask(_options.FlushStartOffsetCheckpointIntervalMs, () => WriteLogStartOffsets());
        AddTask(_options.HighWatermarkCheckpointIntervalMs, () => WriteHighWatermarks());
        AddTask(_options.ProducerIdExpirationCheckIntervalMs, RemoveExpiredProducers);
        Cleaner.Start();
        Mover.Start();
    }

    /// <summary>Applies retention on this thread if its periodic check is due or still running, as after a jump of the clock.</summary>
    public void ApplyDueRetention()
    {
        RunFirstCheckIfDue();
        if (_context.Time.GetTimestamp() >= Volatile.Read(ref _retentionDueAt))
        {
            CheckRetention();
        }
    }

    /// <summary>Applies retention to all logs.</summary>
    /// <returns>The number of segments deleted.</returns>
    public int DeleteOldSegments()
    {
        const int MaxNamed = 10;
        int deleted = 0;
        List<string> losses = [];
        foreach (PartitionLog log in Logs)
        {
            long start = log.LogStartOffset;
            _context.Try(log, () => deleted += log.DeleteOldSegments());
            if (log.LogStartOffset > start)
            {
                losses.Add($"{log.TopicPartition} offsets {start} to {log.LogStartOffset - 1}");
            }
        }

        // One line for each check bounds the rate.
        if (losses.Count > 0)
        {
            string named = string.Join(", ", losses.Take(MaxNamed)) + (losses.Count > MaxNamed ? $" and {losses.Count - MaxNamed} more" : "");
            LogMessages.RetentionDeleted(_context.Logger, named);
        }

        return deleted;
    }

    /// <summary>Checkpoints the offset up to which each log is flushed.</summary>
    public void WriteRecoveryPoints() => WriteCheckpoints(directory => directory.RecoveryPoints, _options.FlushOnClose);

    /// <summary>Checkpoints the high watermarks. A stale value is harmless, because it advances again.</summary>
    public void WriteHighWatermarks() => WriteCheckpoints(directory => directory.HighWatermarks, flush: false);

    /// <summary>Checkpoints the offsets that compaction has reached. A stale value only makes it scan some records again.</summary>
    public void WriteCleanedOffsets() => WriteCheckpoints(directory => directory.CleanedOffsets, _options.FlushOnClose);

    /// <summary>
    /// Closes all logs and unlocks the directories. After a clean close, the next start skips recovery. If the start ended before
    /// the logs were loaded, the directories stay as they were found.
    /// </summary>
    /// <param name="brokerEpoch">The broker epoch, which the next start reports to the controller; -1 for none.</param>
    public void Close(long brokerEpoch = -1)
    {
        if (Interlocked.Exchange(ref _isClosed, 1) != 0)
        {
            return;
        }

        Mover.Stop();
        _timers.ForEach(timer => timer.Dispose());
        Cleaner.Dispose();
        _context.Later.Dispose();
        foreach (PartitionLog deleted in _deleted.Keys.OrderBy(log => log.DirectoryPath, StringComparer.Ordinal))
        {
            // The next start deletes what is left of them.
            deleted.Abandon();
        }

        foreach (LogDirectory directory in Directories)
        {
            if (directory.IsOnline)
            {
                Close(directory, brokerEpoch);
            }

            directory.Dispose();
        }

        _hasFailedToClose |= MetadataDirectory.HasFailedMetadata || !Directories.Any(directory => directory.IsOnline);
        _context.Flushes.Dispose();
        MetadataDirectory.Dispose();
    }

    /// <summary>The same as <see cref="Close(long)"/>.</summary>
    public void Dispose() => Close();

    private void Close(LogDirectory directory, long brokerEpoch)
    {
        List<PartitionLog> logs = [.. LogsIn(directory)];
        if (!_hasStartedLoading && logs.Count == 0)
        {
            // Any crash recovery is still pending, and the checkpoints describe logs that are not open.
            directory.RestoreCleanShutdown(_options.FlushOnClose);
            return;
        }

        FlushBatch? batch = _options.FlushOnClose ? new FlushBatch(_context.Storage, directory.Path) : null;
        bool leavesUnflushed = batch is not null && _expectsRestart;
        bool isAllWritten = batch is null
            ? TryAll(directory, logs, log => log.Close(flush: false))
            : TryAll(directory, logs, log => log.Close(batch, flushRecords: !leavesUnflushed));
        try
        {
            batch?.Complete();
            if (isAllWritten && _hasStartedLoading == _hasLoaded && !UnopenedIn(directory).Any() && TryPutAllInPlace())
            {
                MarkClosed(directory, logs, brokerEpoch, leavesUnflushed);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            _hasFailedToClose |= exception is not StorageFullException;
            LogMessages.TaskFailed(_context.Logger, directory.Path, exception);
        }

        _hasFailedToClose |= !directory.IsOnline;

        // The order is: flush the files, rename them, flush the renames, write the clean shutdown marker.
        bool TryPutAllInPlace()
        {
            bool hasRenamed = false;
            bool isAllInPlace = TryAll(directory, logs, log =>
            {
                if (log.PutInPlace())
                {
                    hasRenamed = true;
                    batch?.AddDirectory(log.DirectoryPath);
                }
            });
            if (isAllInPlace && hasRenamed)
            {
                batch?.Complete();
            }

            return isAllInPlace;
        }
    }

    private void MarkClosed(LogDirectory directory, List<PartitionLog> logs, long brokerEpoch, bool isUnflushed)
    {
        if (directory.HasFailedMetadata)
        {
            WriteAllCheckpoints(directory);
            return;
        }

        if (isUnflushed)
        {
            WriteCheckpointsAndFlushTrims(directory, logs);
            Dictionary<TopicPartition, long> ends = logs.Where(log => log.LogEndOffset > 0).ToDictionary(log => log.TopicPartition, log => log.LogEndOffset);
            new RestartMarker(brokerEpoch, ends).Write(_context.Storage, directory.Path);
            return;
        }

        logs.ForEach(log => log.MarkFlushed());
        WriteCheckpointsAndFlushTrims(directory, logs);
        CopyStartOffsetsIn(directory);
        directory.WriteCleanShutdown(brokerEpoch, _options.FlushOnClose);
    }

    // The actions wait for the device, so they run on the flush threads. The thread pool would overlap only one per core.
    private bool TryAll(LogDirectory directory, List<PartitionLog> logs, Action<PartitionLog> action)
    {
        int failed = 0;
        ConcurrentQueue<PartitionLog> waiting = new(logs);
        int maxWorkers = Math.Max(1, _context.MaxOpenSegments / OpenSegmentsPerClosingLog);
        _context.Flushes.RunTogether(directory.Path, [.. Enumerable.Repeat<Action>(Work, Math.Min(logs.Count, maxWorkers))]);
        return failed == 0;

        void Work()
        {
            while (waiting.TryDequeue(out PartitionLog? log))
            {
                if (!_context.Try(log, () => action(log)))
                {
                    Interlocked.Increment(ref failed);
                    if (_options.FlushOnClose && log.RecoveryPoint < log.LogEndOffset)
                    {
                        _hasFailedToClose = true;
                    }
                }
            }
        }
    }

    // Only the marker of the stop depends on the trims.
    private void WriteCheckpointsAndFlushTrims(LogDirectory directory, List<PartitionLog> logs)
    {
        IEnumerable<RecordFile> trimmed = logs.Select(log => log.Segments.Active.Records).Where(records => records.HasUnflushedTrim);
        _context.Flushes.RunTogether(directory.Path, [() => WriteAllCheckpoints(directory), .. trimmed.Select(records => (Action)records.FlushClosed)]);
    }

    private void WriteAllCheckpoints(LogDirectory directory)
    {
        directory.Write(directory.Checkpoints, UnopenedIn(directory), LogsIn(directory), _options.FlushOnClose);
        directory.OnCheckpointsWritten();
    }

    private void WatchDirectories()
    {
        foreach (LogDirectory directory in Directories.Append(MetadataDirectory).Distinct().Where(directory => directory.IsOnline))
        {
            try
            {
                // No log may be created or deleted between listing the directory and listing its logs.
                lock (_creationLock)
                {
                    directory.Watch(() => NamesIn(directory));
                }
            }
            catch (Exception exception) when (IsFailure(exception))
            {
                TakeOffline(directory, exception);
            }
        }
    }

    private IEnumerable<string> NamesIn(LogDirectory directory) => LogsIn(directory)
        .Select(log => Path.GetFileName(log.DirectoryPath))
        .Concat(directory == MetadataDirectory ? [MetadataPlace.LogName] : []);

    // An action that runs another one after a delay, once for all calls in between.
    private Action Coalesced(TimeSpan delay, Action action)
    {
        int isPending = 0;
        return () =>
        {
            if (Interlocked.Exchange(ref isPending, 1) == 0)
            {
                _context.Later.Add(delay, () =>
                {
                    Interlocked.Exchange(ref isPending, 0);
                    action();
                });
            }
        };
    }

    private void CheckRetention()
    {
        long next = TimestampAfter(_options.RetentionCheckIntervalMs);
        DeleteOldSegments();
        Volatile.Write(ref _retentionDueAt, next);
    }

    private long TimestampAfter(long delayMs) =>
        _context.Time.GetTimestamp() + (Math.Clamp(delayMs, 0, int.MaxValue) * _context.Time.TimestampFrequency / 1000);

    private void RemoveExpiredProducers()
    {
        foreach (PartitionLog log in Logs)
        {
            log.RemoveExpiredProducers();
        }
    }

    private void WriteCheckpoints(Func<LogDirectory, OffsetCheckpoint> checkpointOf, bool flush, Func<LogDirectory, IEnumerable<PartitionLog>>? logsIn = null)
    {
        // The metadata log is already running, but the checkpoints must keep the entries of logs that are not open yet.
        if (!_hasLoaded && (_hasStartedLoading || _logs.IsEmpty))
        {
            return;
        }

        foreach (LogDirectory directory in Directories.Where(directory => directory.IsOnline))
        {
            try
            {
                directory.Write([checkpointOf(directory)], UnopenedIn(directory), logsIn?.Invoke(directory) ?? LogsIn(directory), flush);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                // The previous checkpoint is still valid.
                LogMessages.TaskFailed(_context.Logger, directory.Path, exception);
            }
        }
    }

    // The order is stable, so that an unchanged checkpoint is recognized.
    private IEnumerable<PartitionLog> LogsIn(LogDirectory directory) => _logs.Where(entry => IsIn(directory, entry.Key)).Select(entry => entry.Value);

    private bool IsIn(LogDirectory directory, TopicPartition partition) => _directoryOf.GetValueOrDefault(partition) == directory || Mover.IsArriving(partition, directory);

    // The timer is restarted after each run, so runs never overlap.
    private void AddTask(long intervalMs, Action task)
    {
        TimeSpan interval = TimeSpan.FromMilliseconds(Math.Clamp(intervalMs, 1, int.MaxValue));
        TimeSpan first = TimeSpan.FromMilliseconds(Math.Clamp(_options.InitialTaskDelayMs, 0, int.MaxValue));
        ITimer? timer = null;
        timer = _context.Time.CreateTimer(_ => RunTask(timer!, interval, task), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timers.Add(timer);
        timer.Change(first < interval ? first : interval, Timeout.InfiniteTimeSpan);
    }

    private void RunTask(ITimer timer, TimeSpan interval, Action task)
    {
        try
        {
            task();
        }
        catch (Exception exception)
        {
            LogMessages.TaskFailed(_context.Logger, "the background", exception);
        }

        // This has no effect once the manager is closed.
        timer.Change(interval, Timeout.InfiniteTimeSpan);
    }
}
