using Compat.Log.Producers;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log;

/// <summary>Deletes the segments that <see cref="LogRetention"/> selects.</summary>
public sealed partial class PartitionLog
{
    /// <summary>Called without locks held after retention has advanced the log start offset.</summary>
    public Action? OnSegmentsDeleted { get; set; }

    /// <summary>
    /// Returns when the records of some logs are durable. The recovery points stay, so a start after a power loss
    /// rebuilds the other files.
    /// </summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static void FlushLoaded(IEnumerable<PartitionLog> logs)
    {
        foreach (IGrouping<(IStorage Storage, string Path), PartitionLog> directory in logs.GroupBy(log => (log._context.Storage, log._flusher.DeviceDirectory)))
        {
            var batch = new FlushBatch(directory.Key.Storage, directory.Key.Path);
            List<PartitionLog> loaded = [.. directory];
            loaded[0]._context.Flushes.RunTogether(directory.Key.Path, loaded.ConvertAll<Action>(log => () =>
            {
                log._flusher.AddRecordsTo(batch, withTopicId: false);
                batch.AddDirectory(log._folder.Path);
            }));
            batch.Complete();
        }
    }

    /// <summary>
    /// Deletes the segments that exceed retention or are below the log start offset. Only whole segments below the high watermark are
    /// deleted. If the active segment has expired, a new one replaces it.
    /// </summary>
    /// <returns>The number of segments deleted.</returns>
    /// <exception cref="IOException">The device fails.</exception>
    public int DeleteOldSegments() => DeleteOldSegments(_context.FreesAtOnce);

    /// <summary>Deletes the segments below the log start offset if they are in memory. On a disk, the next retention check does that.</summary>
    public void FreeDeletedRecords()
    {
        if (_context.FreesAtOnce)
        {
            _context.Try(this, DeleteSegmentsBelowStart);
        }
    }

    /// <summary>Whether a transaction that began below an offset is unfinished, even if its records are deleted.</summary>
    public bool HasTransactionBelow(long offset)
    {
        lock (_lock)
        {
            return _producers.FirstUnstableOffset is >= 0 and var first && first < offset;
        }
    }

    /// <summary>Deletes the segments that have only deleted records.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    internal void DeleteSegmentsBelowStart()
    {
        using Lock.Scope maintenance = _maintenanceLock.EnterScope();
        int count;
        lock (_lock)
        {
            ThrowIfClosed();
            if (_logStartOffset == _end.Offset)
            {
                Roll();
            }

            count = Math.Max(0, _segments.FloorIndex(_logStartOffset));
        }

        DeleteFirst(count, _context.FreesAtOnce);
    }

    /// <summary>Frees the space without waiting for the next retention check and for file.delete.delay.ms.</summary>
    internal void FreeOldSegments()
    {
        try
        {
            DeleteOldSegments(atOnce: true);
        }
        catch (StorageFullException)
        {
            // The active segment stays, because there is no room for its successor.
        }
    }

    private int DeleteOldSegments(bool atOnce)
    {
        long start = LogStartOffset;
        try
        {
            return ApplyRetention(atOnce);
        }
        finally
        {
            if (LogStartOffset != start)
            {
                OnSegmentsDeleted?.Invoke();
            }
        }
    }

    private int ApplyRetention(bool atOnce)
    {
        using Lock.Scope maintenance = _maintenanceLock.EnterScope();
        (int count, long end, bool isAll) = CountOldSegments();

        // A log always has a segment, because that records its end offset. A full disk has no space for a new segment until the others are
        // deleted.
        DeleteFirst(isAll ? count - 1 : count, atOnce);
        if (!isAll)
        {
            return count;
        }

        if (!TryRollOldSegment(end))
        {
            return count - 1;
        }

        DeleteFirst(1, atOnce);
        return count;
    }

    private (int Count, long End, bool IsAll) CountOldSegments()
    {
        // Before taking the lock, because this may read files.
        long visibleEnd = EndFor(FetchIsolation.HighWatermark);
        lock (_lock)
        {
            ThrowIfClosed();
            int count = _retention.CountDeletable(_segments, Config, _logStartOffset, visibleEnd, _end.Offset);
            return (count, _end.Offset, count == _segments.Count);
        }
    }

    // Does nothing if records were appended after the segment was found to be expired.
    private bool TryRollOldSegment(long end)
    {
        lock (_lock)
        {
            bool isUnchanged = _end.Offset == end && _segments.Count == 1;
            if (isUnchanged)
            {
                RollLocked(end, createFile: true);
            }

            return isUnchanged;
        }
    }

    private void DeleteFirst(int count, bool atOnce)
    {
        if (count == 0)
        {
            return;
        }

        Roster.Drop(0, _segments[count].BaseOffset);
        if (ProducerCount > 0)
        {
            EnsureProducerSnapshotAt(_segments[count].BaseOffset);
        }

        lock (_lock)
        {
            Segment[] removed = [.. _segments.AsSpan()[..count]];
            MoveStartTo(_segments[count].BaseOffset);
            Volatile.Write(ref _segments, _segments.Without(removed));
            LogMessages.SegmentsDeleted(_context.Logger, count, TopicPartition, _logStartOffset);
            DeleteLater(removed, atOnce);

            // The snapshots go last. After a crash, any of these segments may be the first, and only its snapshot knows the earlier producers.
            HashSet<long> bases = [.. removed.Select(segment => segment.BaseOffset)];
            _snapshots.DeleteWhere(bases.Contains);
        }
    }

    // The next retention check must not repeat a failed flush, because that would succeed without writing the file.
    private void FlushSnapshot(long offset)
    {
        try
        {
            _snapshots.Flush(offset);
        }
        catch (IOException exception) when (exception is not StorageFullException)
        {
            Fail(exception);
            throw;
        }
    }

    // After the records below an offset are deleted, only the snapshot at that offset can detect their producers' retries. Appends wait
    // only if the snapshot has to be rebuilt, for example after a power failure.
    private void EnsureProducerSnapshotAt(long offset)
    {
        try
        {
            lock (_lock)
            {
                if (!_snapshots.IsWhole(offset))
                {
                    ProducerStates producers = new();
                    ProducerReplay.Load(producers, _snapshots, _segments.AsSpan(), offset, _context);
                    _snapshots.Replace(producers);
                }
            }

            FlushSnapshot(offset);
            _context.Storage.FlushDirectory(_folder.Path);
        }
        catch (StorageFullException)
        {
            // Continue without the snapshot, because only deleting the segments frees space.
        }
    }

    // Responses in flight may still read the segments.
    private void DeleteLater(Segment[] removed, bool atOnce)
    {
        foreach (Segment segment in removed)
        {
            segment.RenameFiles(LogFileNames.DeletedSuffix);
        }

        DeleteFiles(removed, atOnce);
    }

    private void DeleteFiles(IReadOnlyList<Segment> removed, bool atOnce)
    {
        if (atOnce)
        {
            // Each response keeps its file open.
            Delete();
            return;
        }

        _context.Later.AddDeletion(TimeSpan.FromMilliseconds(Math.Min(Config.FileDeleteDelayMs, int.MaxValue)), Delete);

        void Delete()
        {
            foreach (Segment segment in removed)
            {
                segment.DeleteFiles();
            }
        }
    }
}
