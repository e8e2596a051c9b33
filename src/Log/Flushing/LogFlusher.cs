using Compat.Log.Epochs;
using Compat.Log.Files;
using Compat.Log.Producers;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Flushing;

/// <summary>
/// Flushes one log and maintains its recovery point. One flush runs at a time and serves all requests that wait for it. Records appended
/// meanwhile wait for the next flush.
/// </summary>
/// <remarks>The flush lock is taken before <c>logLock</c>, the lock of the log's writers, which also guards epochs and the recovery point.</remarks>
internal sealed class LogFlusher(
    PartitionLog log, LogContext context, LogFolder folder, Lock logLock, LeaderEpochCache epochs, ProducerSnapshots snapshots, bool isReadWhole)
{
    // A full disk may have free space again soon.
    private static readonly TimeSpan RefusedFlushRetry = TimeSpan.FromSeconds(1);

    // Long enough that the first writes of an epoch do not share the disk with that flush.
    private static readonly TimeSpan EpochFlushDelay = TimeSpan.FromMilliseconds(500);

    private Action? _runRequestedFlush;
    private FlushRequest _flushRequest;
    // The flush.ms of the flush that is scheduled.
    private long _scheduledFlushMs = long.MaxValue;
    private long _recoveryPoint;
    private int _cutsOfNames;

    // The shared flush that covers the folder's own name; null once that and the topic id are durable.
    private long? _nameFlush;
    private long _epochsFlushedBelow;
    private int _isEpochFlushScheduled;
    private long _namesFlushedUpTo = -1;

    // The newest segment whose transaction index has a durable name. That file can be created after the flush of its segment's name.
    private long _abortsFlushedUpTo = -1;
    private bool _isFlushRefused;
    private bool _isRetryWaiting;

    // The active segment at the last flush, and its size then.
    private (long BaseOffset, int Size) _counted = (-1, 0);

    // The order matters: a request adds 1. A request during a flush needs another flush, because it may concern later records.
    private enum FlushRequest
    {
        None,
        Waiting,
        Running,
        RunningAndWaiting,
    }

    /// <summary>The offset below which the log is durable. The log's lock guards changes.</summary>
    public long RecoveryPoint
    {
        get => Volatile.Read(ref _recoveryPoint);
        set => Volatile.Write(ref _recoveryPoint, value);
    }

    /// <summary>Whether the bytes above the recovery point must be written again before a flush can confirm them.</summary>
    public bool NeedsRewrite { get; set; }

    /// <summary>Whether the last flush found no disk space.</summary>
    public bool IsRefused => Volatile.Read(ref _isFlushRefused);

    /// <summary>Whether every startup reads the whole log, so that only its records have to be durable.</summary>
    public bool IsReadWhole => isReadWhole;

    /// <summary>Held during a flush.</summary>
    public Lock FlushLock { get; } = new();

    /// <summary>The log directory. Flushes are queued by it, because it has one device.</summary>
    public string DeviceDirectory => Path.GetDirectoryName(folder.Path) ?? "";

    /// <summary>Notes what an earlier process or a move has flushed, so that the first flush need not repeat it.</summary>
    /// <param name="confirmedSegment">The newest segment with durable records, which implies durable names; null if there is none.</param>
    public void Begin(long? confirmedSegment)
    {
        _nameFlush = confirmedSegment is null ? context.NameFlushesOf(DeviceDirectory).Next : null;
        _namesFlushedUpTo = confirmedSegment ?? -1;
        _epochsFlushedBelow = epochs.IsFlushed() ? log.Segments.Active.BaseOffset : -1;
    }

    /// <summary>Returns when the log is durable up to an offset. A concurrent flush may have covered it already.</summary>
    public void FlushUpTo(long offset)
    {
        if (RecoveryPoint >= offset)
        {
            return;
        }

        lock (FlushLock)
        {
            // The log may have been truncated since the caller read the offset, so limit it to the current end.
            (long from, long end, int cuts) = Extent();
            offset = Math.Min(offset, end);
            if (cuts != _cutsOfNames)
            {
                // Files may have been deleted and created again under the same names.
                (_cutsOfNames, _namesFlushedUpTo, _abortsFlushedUpTo, _epochsFlushedBelow) = (cuts, -1, -1, -1);
            }

            if (from >= offset)
            {
                return;
            }

            if (log.IsFailed)
            {
                // Linux reports a failed writeback only once, so another flush would succeed without the records.
                throw new IOException($"{log.TopicPartition} cannot be flushed, because its device has failed.");
            }

            try
            {
                RewriteIfNeeded();

                // The segment list is published before the end offset, so it covers everything below the offset.
                FlushSegments(log.Segments, from, offset);
            }
            catch (Exception exception) when (log.IsDeleted && exception is IOException or UnauthorizedAccessException)
            {
                return;
            }
            catch (StorageFullException)
            {
                context.Zeros.GiveUp();
                Volatile.Write(ref _isFlushRefused, true);
                throw;
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                log.Fail(exception);
                throw new IOException($"Flushing {log.TopicPartition} failed.", exception);
            }
            catch (ObjectDisposedException)
            {
                // The log was deleted or closed meanwhile, so no flush is needed.
                return;
            }

            AdvanceRecoveryPoint(offset, cuts);
            ReportFlushedBytes();
        }
    }

    /// <summary>Adds the unflushed records to a batch. The recovery point stays, and the caller adds the log's directory.</summary>
    /// <param name="batch">The batch of the log directory.</param>
    /// <param name="withTopicId">Whether to add the file with the topic id, which a start can also write again.</param>
    public void AddRecordsTo(FlushBatch batch, bool withTopicId)
    {
        using Lock.Scope flush = FlushLock.EnterScope();
        (long from, long end, _) = Extent();
        if (from >= end)
        {
            return;
        }

        try
        {
            RewriteIfNeeded();
            List<Action> files = [];
            PlanRecords(files, log.Segments, from, end, batch);
            files.ForEach(file => file());
            if (withTopicId && _nameFlush is not null)
            {
                batch.AddFile(folder.File(LogFiles.TopicId.Name));
            }
        }
        catch (Exception exception) when (exception is (IOException and not StorageFullException) or UnauthorizedAccessException)
        {
            log.Fail(exception);
            throw new IOException($"Flushing {log.TopicPartition} failed.", exception);
        }
        catch (ObjectDisposedException exception)
        {
            throw new IOException($"{log.TopicPartition} was closed before its flush.", exception);
        }
    }

    /// <summary>Starts a background flush of everything appended so far.</summary>
    public void RequestFlush()
    {
        // While the disk is full, only the scheduled retry flushes.
        if (log.IsClosed || log.IsFailed || Volatile.Read(ref _isRetryWaiting))
        {
            return;
        }

        FlushRequest before = FlushRequest.None;
        while (before is FlushRequest.None or FlushRequest.Running)
        {
            FlushRequest seen = Interlocked.CompareExchange(ref _flushRequest, before + 1, before);
            if (seen == before)
            {
                break;
            }

            before = seen;
        }

        Volatile.Write(ref _isFlushRefused, false);
        if (before == FlushRequest.None)
        {
            ScheduleRequestedFlush();
        }
    }

    /// <summary>Flushes everything on this thread. A failure is handled as in a background flush.</summary>
    public void TryFlushAll() => TryFlush(log.LogEndOffset);

    /// <summary>Flushes the records below the log start offset on this thread. A failure is handled as in a background flush.</summary>
    public void TryFlushDeleted() => TryFlush(log.LogStartOffset);

    /// <summary>Applies <c>flush.ms</c> to records that are in the log already.</summary>
    public void ScheduleIfUnflushed()
    {
        lock (logLock)
        {
            if (_recoveryPoint < log.LogEndOffset)
            {
                ScheduleFlush();
            }
        }
    }

    /// <summary>Starts the <c>flush.ms</c> timer, unless an equal or shorter one is running. The caller holds the log's lock.</summary>
    public void ScheduleFlush()
    {
        long flushMs = log.Config.FlushMs;
        if (flushMs < _scheduledFlushMs)
        {
            ScheduleFlush(flushMs);
        }
    }

    /// <summary>Flushes a rolled segment in the background. Until then, recovery would have to read it.</summary>
    public void FlushRolled(Segment closed, long endOffset) => context.Flushes.ScheduleInBackground(DeviceDirectory, () =>
    {
        TryFlush(endOffset);
        TryFlushIndexes(closed);
        TryFlushEpochs();
        context.Try(log, log.Roster.Update);
        log.Owner?.OnSegmentFlushed(log);
    });

    private void RewriteIfNeeded()
    {
        if (!NeedsRewrite)
        {
            return;
        }

        // The lock keeps a truncation and later appends from changing the bytes.
        using Lock.Scope writers = logLock.EnterScope();
        SegmentList segments = log.Segments;
        foreach (Segment segment in segments.AsSpan()[Math.Max(0, segments.FloorIndex(_recoveryPoint))..])
        {
            if (segment.Size > 0)
            {
                segment.RewriteFrom(_recoveryPoint);
            }
        }

        snapshots.RewriteFrom(_recoveryPoint);
        UnconfirmedFiles.Rewrite(context.Storage, folder);
        NeedsRewrite = false;
    }

    // Adds the flush of each file to a list. Returns the base offset of the newest segment among them, or -1.
    private long PlanRecords(List<Action> files, SegmentList segments, long from, long to, FlushBatch? batch)
    {
        long newest = -1;
        int first = Math.Max(0, segments.FloorIndex(from));
        if (!isReadWhole && segments[first].BaseOffset > Math.Max(0, _namesFlushedUpTo))
        {
            // Retention may have deleted the previous segment before its flush. Only this snapshot then knows that segment's producers.
            files.Add(() => snapshots.Flush(segments[first].BaseOffset));
        }

        for (int index = first; index < segments.Count; index++)
        {
            Segment segment = segments[index];
            if (segment.Size > 0 && segment.BaseOffset < to)
            {
                bool isActive = ReferenceEquals(segment, segments.Active);
                PlanSegment(files, segment, withIndexes: !isActive, batch);
                newest = segment.BaseOffset;
                if (!isActive)
                {
                    long next = segments[index + 1].BaseOffset;
                    files.Add(() => snapshots.Flush(next));
                }
            }
        }

        return newest;
    }

    private void FlushSegments(SegmentList segments, long from, long to)
    {
        // Found before the plan, so that the plan has each of these indexes.
        long newestWithAborts = Math.Max(_abortsFlushedUpTo, NewestWithAborts(segments, from, to));
        List<Action> files = [];
        long newest = PlanRecords(files, segments, from, to, batch: null);
        bool hasPlannedEpochs = PlanEpochs(files, segments);
        if (_nameFlush is not null && !isReadWhole)
        {
            files.Add(() => context.Storage.FlushFile(folder.File(LogFiles.TopicId.Name)));
        }

        Run(files);
        _epochsFlushedBelow = hasPlannedEpochs ? segments.Active.BaseOffset : _epochsFlushedBelow;

        // The recovery point cannot decide this: it can pass deleted segments, whose flush then covers no directory entry.
        if (newest > _namesFlushedUpTo || newestWithAborts > _abortsFlushedUpTo || _nameFlush is not null || IsSegmentDeletedFrom(from))
        {
            // The directories come second, because the flushes above may create files.
            Action flushFolder = () => context.Storage.FlushDirectory(folder.Path);
            Run(_nameFlush is null ? [flushFolder] : [flushFolder, FlushOwnName]);
            _namesFlushedUpTo = Math.Max(_namesFlushedUpTo, newest);
            _abortsFlushedUpTo = newestWithAborts;
            _nameFlush = null;
        }
    }

    // Recovery reads the whole active segment, so no request waits for the epochs that begin there. Returns whether the plan covers all epochs.
    private bool PlanEpochs(List<Action> files, SegmentList segments)
    {
        if (isReadWhole)
        {
            return false;
        }

        if (segments.Count > 1 && segments.Active.BaseOffset != _epochsFlushedBelow)
        {
            if (!epochs.IsFlushed())
            {
                files.Add(() => epochs.Flush(log, logLock));
            }

            return true;
        }

        if (epochs.HasChanged && Interlocked.Exchange(ref _isEpochFlushScheduled, 1) == 0)
        {
            context.Later.Add(EpochFlushDelay, () => context.Flushes.ScheduleInBackground(DeviceDirectory, TryFlushEpochs));
        }

        return false;
    }

    private void TryFlushEpochs()
    {
        Interlocked.Exchange(ref _isEpochFlushScheduled, 0);
        try
        {
            if (!isReadWhole && !log.IsFailed)
            {
                epochs.Flush(log, logLock);
            }
        }
        catch (Exception exception) when (exception is StorageFullException || (log.IsDeleted && exception is IOException or UnauthorizedAccessException))
        {
            // The next flush of records tries again.
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogMessages.FlushFailed(context.Logger, log.TopicPartition, folder.Path, exception);
            log.Fail(exception);
        }
    }

    // The base offset of the newest segment in a range that has a transaction index, or -1.
    private static long NewestWithAborts(SegmentList segments, long from, long to)
    {
        long newest = -1;
        foreach (Segment segment in segments.AsSpan()[Math.Max(0, segments.FloorIndex(from))..])
        {
            if (segment.Size > 0 && segment.BaseOffset < to && !segment.TransactionIndex.IsEmpty)
            {
                newest = segment.BaseOffset;
            }
        }

        return newest;
    }

    // A power failure could bring such a segment back without its records, and below the recovery point that counts as damage.
    private bool IsSegmentDeletedFrom(long offset)
    {
        // Retention renames the files under this lock.
        lock (logLock)
        {
            return offset < log.Segments.First.BaseOffset;
        }
    }

    private void Run(List<Action> flushes)
    {
        if (flushes.Count > 1 && log.MayAwaitFlushes)
        {
            context.Flushes.RunTogether(DeviceDirectory, flushes);
        }
        else
        {
            flushes.ForEach(flush => flush());
        }
    }

    private void PlanSegment(List<Action> files, Segment segment, bool withIndexes, FlushBatch? batch)
    {
        files.Add(() => UnlessRemoved(segment, () => FlushRecords(segment, batch)));
        if (!segment.TransactionIndex.IsEmpty)
        {
            files.Add(() => UnlessRemoved(segment, segment.TransactionIndex.Flush));
        }

        if (withIndexes)
        {
            files.Add(() => UnlessRemoved(segment, segment.FlushIndexes));
        }
    }

    private void FlushRecords(Segment segment, FlushBatch? batch)
    {
        if (batch is not null || !log.MayAwaitFlushes || !context.Storage.SharesDeviceFlush(folder.Path))
        {
            segment.Records.Flush(batch);
            return;
        }

        var own = new FlushBatch(context.Storage, DeviceDirectory);
        segment.Records.Flush(own);
        SharedFlush device = context.DeviceFlushesOf(DeviceDirectory);
        device.Await(device.Next, own.Complete);
    }

    private void UnlessRemoved(Segment segment, Action flush)
    {
        try
        {
            flush();
        }
        catch (FileNotFoundException) when (!log.IsClosed && !log.Segments.AsSpan().ToArray().Contains(segment))
        {
            // The transaction index was deleted with its segment.
        }
        catch (ObjectDisposedException) when (!log.IsClosed)
        {
            // Retention, compaction or a truncation has removed this segment. The later ones still need their flush.
        }
    }

    // Needed once: a directory's files are lost if its own entry in the parent is lost.
    private void FlushOwnName() => context.NameFlushesOf(DeviceDirectory).Await(_nameFlush!.Value, () => context.Storage.FlushDirectory(DeviceDirectory));

    private (long RecoveryPoint, long EndOffset, int Cuts) Extent()
    {
        lock (logLock)
        {
            return (_recoveryPoint, log.LogEndOffset, log.Cuts);
        }
    }

    private void AdvanceRecoveryPoint(long offset, int cuts)
    {
        lock (logLock)
        {
            // A truncation during the flush may have replaced records with appends that the flush did not cover.
            if (cuts == log.Cuts)
            {
                RecoveryPoint = Math.Max(_recoveryPoint, offset);
            }

            Volatile.Write(ref _isFlushRefused, false);
        }
    }

    // An estimate is enough, and closed segments are reported by FlushRolled.
    private void ReportFlushedBytes()
    {
        Segment active = log.Segments.Active;
        int size = active.Size;
        int before = active.BaseOffset == _counted.BaseOffset ? _counted.Size : 0;
        _counted = (active.BaseOffset, size);
        log.Owner?.OnBytesFlushed(Math.Max(0, size - before));
    }

    private void ScheduleRequestedFlush()
    {
        _runRequestedFlush ??= RunRequestedFlush;
        if (log.MayAwaitFlushes)
        {
            context.Flushes.Schedule(DeviceDirectory, log.TopicPartition.Topic, _runRequestedFlush);
        }
        else
        {
            context.Flushes.ScheduleInBackground(DeviceDirectory, _runRequestedFlush);
        }
    }

    private void RunRequestedFlush()
    {
        Interlocked.Exchange(ref _flushRequest, FlushRequest.Running);
        TryFlush(log.LogEndOffset);

        // The next flush starts before the requests that waited for this one are answered.
        if (Interlocked.CompareExchange(ref _flushRequest, FlushRequest.None, FlushRequest.Running) != FlushRequest.Running)
        {
            Interlocked.Exchange(ref _flushRequest, FlushRequest.Waiting);
            ScheduleRequestedFlush();
        }

        log.OnFlushed?.Invoke();
    }

    private void TryFlush(long upTo)
    {
        if (log.IsClosed || log.IsFailed)
        {
            return;
        }

        try
        {
            FlushUpTo(upTo);
        }
        catch (StorageFullException exception)
        {
            context.RefusedWrites.Note(DeviceDirectory, log.TopicPartition, exception);
            RetryLater();
        }
        catch (IOException exception)
        {
            LogMessages.FlushFailed(context.Logger, log.TopicPartition, folder.Path, exception);
        }
    }

    // Only one retry is scheduled, however many flushes fail.
    private void RetryLater()
    {
        if (!Interlocked.Exchange(ref _isRetryWaiting, true))
        {
            context.Later.Add(RefusedFlushRetry, () =>
            {
                Volatile.Write(ref _isRetryWaiting, false);
                RequestFlush();
            });
        }
    }

    // With flush.messages=1, a closed segment's records may be durable before its indexes are written, so no record flush covers the
    // indexes. A truncated time index would make retention delete recent records.
    private void TryFlushIndexes(Segment closed)
    {
        try
        {
            closed.FlushIndexes();
        }
        catch (Exception exception) when (log.IsDeleted && exception is IOException or UnauthorizedAccessException)
        {
            // The indexes were deleted with the log.
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogMessages.FlushFailed(context.Logger, log.TopicPartition, folder.Path, exception);
        }
    }

    // A separate method, so that appends do not allocate the closure.
    private void ScheduleFlush(long flushMs)
    {
        _scheduledFlushMs = flushMs;
        context.Later.Add(TimeSpan.FromMilliseconds(Math.Min(flushMs, int.MaxValue)), () =>
        {
            lock (logLock)
            {
                _scheduledFlushMs = _scheduledFlushMs == flushMs ? long.MaxValue : _scheduledFlushMs;
            }

            RequestFlush();
        });
    }
}
