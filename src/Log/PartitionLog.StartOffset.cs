using Compat.Log.Checkpoints;
using Compat.Platform.Files;

namespace Compat.Log;

/// <summary>Stores the log start offset, so that a confirmed deletion survives a crash.</summary>
public sealed partial class PartitionLog
{
    private readonly StartOffsetCopy _startCopy;
    private long _storedStartOffset;

    // A confirmed offset stays in the checkpoint after retention has removed its segments, because that removal is not flushed.
    private volatile bool _keepsStartCheckpoint;
    private volatile bool _isStartWithdrawn;
    private volatile bool _mayHaveFormerStart;

    /// <summary>The highest start offset that is known to survive a power failure. Only deletions up to it may be confirmed.</summary>
    public long StoredStartOffset => Volatile.Read(ref _storedStartOffset);

    /// <summary>Whether the log start offset may be confirmed without <see cref="StoreStartOffsets"/>.</summary>
    public bool IsStartOffsetStored => StoredStartOffset == LogStartOffset;

    /// <summary>Whether the checkpoint of start offsets needs an entry for this log.</summary>
    internal bool NeedsStartCheckpoint => !_isStartWithdrawn && (_keepsStartCheckpoint || LogStartOffset > FirstSegmentOffset);

    // As with the checkpoint, the deleted records must be durable first.
    private bool NeedsStartCopy => NeedsStartCheckpoint && LogStartOffset > _startCopy.Offset && RecoveryPoint >= LogStartOffset;

    /// <summary>Makes the start offsets of one broker's logs durable, with one checkpoint per log directory.</summary>
    /// <returns>The logs whose start offset must not be confirmed.</returns>
    public static HashSet<PartitionLog> StoreStartOffsets(IEnumerable<PartitionLog> logs)
    {
        HashSet<PartitionLog> failed = [];
        foreach (IGrouping<string, PartitionLog> directory in logs.Where(log => !log.IsStartOffsetStored).GroupBy(log => log._flusher.DeviceDirectory))
        {
            StoreStartOffsetsIn(directory.Key, [.. directory], failed);
        }

        return failed;
    }

    /// <summary>Runs <see cref="StoreStartOffsets"/> on a flush thread. The task may never complete if the broker stops.</summary>
    public static Task<HashSet<PartitionLog>> StoreStartOffsetsAsync(List<PartitionLog> logs)
    {
        if (logs.Find(log => !log.IsStartOffsetStored) is not { } first)
        {
            return Task.FromResult<HashSet<PartitionLog>>([]);
        }

        var stored = new TaskCompletionSource<HashSet<PartitionLog>>(TaskCreationOptions.RunContinuationsAsynchronously);
        first._context.Flushes.Schedule(first._flusher.DeviceDirectory, () =>
        {
            try
            {
                stored.SetResult(StoreStartOffsets(logs));
            }
            catch (Exception exception)
            {
                stored.SetException(exception);
            }
        });
        return stored.Task;
    }

    /// <summary>
    /// Makes the deleted records of one directory's logs durable, which must precede their start offsets. Recovery takes the producers from those
    /// records. The flush also covers the topic id, without which a recreated topic would inherit the start offset.
    /// </summary>
    internal static void FlushDeletedRecords(IEnumerable<PartitionLog> logs)
    {
        List<PartitionLog> unflushed = [.. logs.Where(log => log.RecoveryPoint < log.LogStartOffset)];
        if (unflushed is [var first, ..])
        {
            first._context.Flushes.RunTogether(first._flusher.DeviceDirectory, unflushed.ConvertAll<Action>(log => log._flusher.TryFlushDeleted));
        }
    }

    /// <summary>Makes a deletion durable whose records are still in a segment.</summary>
    /// <exception cref="IOException">The device fails or is full.</exception>
    internal void StoreDeletion()
    {
        if (LogStartOffset > FirstSegmentOffset && !IsStartOffsetStored)
        {
            Owner?.StoreStartOffsets([this]);
        }
    }

    /// <summary>Updates the copy of the start offset. The directory must have a durable checkpoint, or a crash would look like damage.</summary>
    internal void CopyStartOffset()
    {
        if (NeedsStartCopy)
        {
            _context.Try(this, WriteStartCopy);
        }
    }

    private void WriteStartCopy()
    {
        using Lock.Scope scope = _lock.EnterScope();
        try
        {
            if (NeedsStartCopy && !IsDeleted && !IsFailed)
            {
                _startCopy.Write(_logStartOffset);
            }
        }
        catch (StorageFullException)
        {
            // The checkpoint has the offset, and its next period repeats this write.
        }
    }

    // The copy must be gone before the log ends below it, for the same reasons as the checkpoint's entry.
    private void WithdrawStartCopy(long offset)
    {
        bool isDeleted;
        lock (_lock)
        {
            ThrowIfClosed();
            isDeleted = _startCopy.DeleteIfAbove(offset);
        }

        if (isDeleted)
        {
            _context.Storage.FlushDirectory(_folder.Path);
        }
    }

    // After a crash, the former start offset would hide the records that are appended below it. An emptied log would restart there without its producers.
    private void WithdrawStartOffset()
    {
        lock (_lock)
        {
            _isStartWithdrawn = true;
            Volatile.Write(ref _storedStartOffset, 0);
        }

        _mayHaveFormerStart = true;
        RemoveFormerStart();
    }

    /// <returns>The reason why the checkpoint may still have a withdrawn start offset, or null. No record may be appended until it is gone.</returns>
    private Exception? RemoveFormerStart()
    {
        if (!_mayHaveFormerStart)
        {
            return null;
        }

        try
        {
            Owner?.ReplaceStartOffset(this);
            _mayHaveFormerStart = false;
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return exception;
        }
    }

    private static void StoreStartOffsetsIn(string directory, List<PartitionLog> logs, HashSet<PartitionLog> failed)
    {
        List<StartToStore> starts = logs.ConvertAll(log => log.BeginStoringStart());
        LogContext context = logs[0]._context;
        try
        {
            WriteStartCheckpoint(context, logs);
        }
        catch (StorageFullException exception)
        {
            context.RefusedWrites.Note(directory, logs[0].TopicPartition, exception);
            failed.UnionWith(logs);
            return;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogMessages.TaskFailed(context.Logger, directory, exception);
            failed.UnionWith(logs);
            return;
        }

        foreach ((PartitionLog log, StartToStore start) in logs.Zip(starts))
        {
            if (!log.TryFinishStoringStart(directory, start))
            {
                failed.Add(log);
            }
        }
    }

    private static void WriteStartCheckpoint(LogContext context, List<PartitionLog> logs)
    {
        try
        {
            logs[0].Owner?.StoreStartOffsets(logs);
        }
        catch (StorageFullException)
        {
            // Users delete records to free a full disk, so the deleted segments make room for the checkpoint.
            logs.ForEach(log => context.Try(log, log.FreeOldSegments));
            logs[0].Owner?.StoreStartOffsets(logs);
        }
    }

    private StartToStore BeginStoringStart()
    {
        lock (_lock)
        {
            _keepsStartCheckpoint = true;
            return new StartToStore(_logStartOffset, _cuts);
        }
    }

    // False if the checkpoint may lack the offset, because the log has moved or a truncation has withdrawn it meanwhile.
    private bool TryFinishStoringStart(string directory, StartToStore start)
    {
        lock (_lock)
        {
            if (IsClosed || IsFailed || _flusher.DeviceDirectory != directory || _isStartWithdrawn || _cuts != start.Cuts)
            {
                return false;
            }

            Volatile.Write(ref _storedStartOffset, Math.Max(_storedStartOffset, start.Offset));
            return true;
        }
    }

    private readonly record struct StartToStore(long Offset, int Cuts);
}
