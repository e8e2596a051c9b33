using Compat.Log.Checkpoints;
using Compat.Log.Files;
using Compat.Log.Producers;
using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log;

/// <summary>Removing records: from the end for a follower that diverged, from the start for DeleteRecords.</summary>
public sealed partial class PartitionLog
{
    // Whether a full disk has refused the producers of an emptied log. The first append stores them, and the log's lock guards it.
    private bool _lacksFirstSnapshot;

    /// <summary>Removes the batch that contains an offset and all later batches. The truncation is durable when this returns.</summary>
    /// <param name="offset">The new log end offset. An offset within a batch is rounded down to the batch's first offset.</param>
    /// <returns>False when the log ends at or before the offset already.</returns>
    /// <exception cref="IOException">The device fails; the log is offline from then on.</exception>
    public bool TruncateTo(long offset)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        using Lock.Scope maintenance = _maintenanceLock.EnterScope();
        lock (_lock)
        {
            ThrowIfClosed();
            if (offset >= _end.Offset)
            {
                // A leader may have recorded its epoch here without writing anything.
                _epochs.TruncateFromEnd(_end.Offset);
                return false;
            }
        }

        Truncate(offset, keepsEarlier: true, () =>
        {
            if (offset < _segments.First.BaseOffset)
            {
                StartAt(offset, offset);
            }
            else
            {
                TruncateAt(offset);
            }
        });
        return true;
    }

    /// <summary>Durably removes all records. The next record gets the given offset.</summary>
    /// <param name="offset">The new log end offset.</param>
    /// <param name="logStartOffset">The new log start offset, if it is below the end offset.</param>
    /// <param name="producers">
    /// The producer state of a leader whose log starts at the offset. This log never receives the records of some of those producers, but
    /// they may retry their last batch once it is the leader.
    /// </param>
    /// <exception cref="IOException">The device fails; the log is offline from then on.</exception>
    public void TruncateFullyAndStartAt(long offset, long? logStartOffset = null, IReadOnlyCollection<ProducerDescription>? producers = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        using Lock.Scope maintenance = _maintenanceLock.EnterScope();
        Truncate(offset, keepsEarlier: false, () => StartAt(offset, logStartOffset ?? offset, producers));
    }

    /// <summary>
    /// Advances the log start offset, so that earlier records are unreadable. The next retention check deletes their segments.
    /// </summary>
    /// <param name="offset">The new log start offset; -1 is the high watermark.</param>
    /// <returns>None and the log start offset, or OffsetOutOfRange for an offset above the high watermark.</returns>
    public (ErrorCode ErrorCode, long LogStartOffset) DeleteRecordsBefore(long offset)
    {
        long start;
        lock (_lock)
        {
            start = offset == -1 ? _highWatermark.Offset : offset;
            if (start < 0 || start > _highWatermark.Offset)
            {
                return (ErrorCode.OffsetOutOfRange, -1);
            }

            if (start <= _logStartOffset)
            {
                return (ErrorCode.None, _logStartOffset);
            }

            MoveStartTo(start);
        }

        // Only a checkpoint stores the new start offset while the segment exists. Its flush must not run under the log's lock.
        Owner?.OnRecordsDeleted(this);
        return (ErrorCode.None, start);
    }

    /// <summary>Like <see cref="DeleteRecordsBefore"/>, for records that are committed although the high watermark may be lower.</summary>
    internal void SkipTo(long offset)
    {
        lock (_lock)
        {
            MoveStartTo(Math.Min(offset, _end.Offset));
        }

        StoredStart.KeepEntry();
        Owner?.OnRecordsDeleted(this);
    }

    /// <summary>Truncates the log until it ends outside every transaction.</summary>
    /// <exception cref="IOException">The device fails; the log is offline from then on.</exception>
    internal void TruncateOpenTransactions()
    {
        // Each cut can remove the marker of a transaction that began earlier.
        while (Volatile.Read(ref _firstUnstable) is { } open && open.Offset < LogEndOffset)
        {
            TruncateTo(open.Offset);
        }
    }

    /// <summary>Durably removes all records, and starts at offset 0. The caller holds the maintenance lock.</summary>
    /// <param name="saveRecords">Runs first, under the log's lock.</param>
    /// <exception cref="IOException">The device fails; the log is offline from then on.</exception>
    internal void Empty(Action saveRecords) => Truncate(0, keepsEarlier: false, () =>
    {
        saveRecords();
        StartAt(0, 0);
    });

    // The maintenance lock is held.
    private void Truncate(long offset, bool keepsEarlier, Action truncate)
    {
        long recoveryPoint = RecoveryPoint;
        long? cleanedOffset = CleanedOffset;
        if (offset < LogStartOffset)
        {
            StoredStart.Withdraw();
        }

        if (offset < recoveryPoint)
        {
            Volatile.Write(ref _truncatingTo, offset);
            Owner?.OnTruncatedBelowCheckpoint();
        }

        try
        {
            StoredStart.WithdrawCopyAbove(offset);
            Roster.Drop(keepsEarlier ? Segments[Math.Max(0, Segments.FloorIndex(offset))].BaseOffset : 0, long.MaxValue);
            lock (_lock)
            {
                ThrowIfClosed();
                LogMessages.Truncated(_context.Logger, TopicPartition, offset, _end.Offset, _highWatermark.Offset);
                truncate();
                StoredStart.OnTruncated();
                Volatile.Write(ref _truncatingTo, long.MaxValue);
            }

            // A power failure must not restore truncated records among or after newly appended ones.
            FlushActiveIfCreated();
            _context.Storage.FlushDirectory(_folder.Path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The truncation may be partial, so the log end offset is unknown.
            Fail(exception);
            throw new IOException($"{TopicPartition} could not be truncated to offset {offset}.", exception);
        }

        // The truncation may have freed the space that the checkpoint lacked.
        StoredStart.EraseWithdrawn();

        // Records appended from now on are neither durable nor compacted, although the existing checkpoints cover their offsets.
        if (RecoveryPoint < recoveryPoint || CleanedOffset < cleanedOffset)
        {
            Owner?.OnTruncatedBelowCheckpoint();
        }
    }

    private void FlushActiveIfCreated()
    {
        Segment active = _segments.Active;
        if (active.Size > 0 || _context.Storage.FileExists(_folder.File(active.BaseOffset, LogFileNames.LogSuffix)))
        {
            active.Flush(withIndexes: false);
        }
    }

    private void MoveStartTo(long offset)
    {
        if (offset <= _logStartOffset)
        {
            return;
        }

        Volatile.Write(ref _logStartOffset, offset);
        if (_highWatermark.Offset < offset)
        {
            Volatile.Write(ref _highWatermark, offset == _end.Offset ? _end : new LogOffsetMetadata(offset));
        }

        _epochs.TruncateFromStart(offset);
        _producers.OnHighWatermark(offset);
        UpdateFirstUnstable();
    }

    private void TruncateAt(long offset)
    {
        int keep = _segments.FloorIndex(offset) + 1;
        Segment[] removed = [.. _segments.AsSpan()[keep..]];
        Segment last = _segments[keep - 1];
        (int position, long firstCut) = last.FindTruncationPoint(offset);
        long end = Math.Min(offset, firstCut);
        bool isUncommitted = end >= _highWatermark.Offset;

        // Lower the end offset first, so that no new reader reaches the records being truncated.
        SetEnd(new LogOffsetMetadata(end, last.BaseOffset, position));
        Volatile.Write(ref _segments, _segments.Without(removed));
        Volatile.Write(ref _logStartOffset, Math.Min(_logStartOffset, end));
        DeleteFromTheEnd(removed);
        if (removed.Length > 0 && Config.CleanupCompact)
        {
            // A power failure could otherwise keep them after a shortened segment, and recovery would take that for a gap of compaction.
            _context.Storage.FlushDirectory(_folder.Path);
        }

        last.TruncateAt(end, position, isUncommitted);
        _epochs.TruncateFromEnd(end);
        ReloadProducers();
    }

    private void StartAt(long offset, long logStartOffset, IReadOnlyCollection<ProducerDescription>? producers = null)
    {
        // The producer state must be durable before the records that it derives from are deleted.
        _producers.RestartAt(offset, _highWatermark.Offset);
        _producers.Add((producers ?? []).Select(producer => producer.Before(offset, _context.NowMs)).OfType<ProducerState>());
        bool isStored = TryStoreProducersAndId();

        Segment[] removed = [.. _segments.AsSpan()];
        Segment next = NewSegmentReplacing(removed, offset);
        SetEnd(new LogOffsetMetadata(offset, offset, 0));
        Volatile.Write(ref _segments, new SegmentList([next]));
        Volatile.Write(ref _logStartOffset, logStartOffset);
        Volatile.Write(ref _highWatermark, _end);
        _epochs.Clear();
        _snapshots.DeleteWhere(each => each != offset);
        UpdateFirstUnstable();
        _lacksFirstSnapshot = !isStored && !TryStoreProducersAndId();
    }

    // False on a full disk. The log must go on without the snapshot, because only deleting its segments frees space.
    private bool TryStoreProducersAndId()
    {
        try
        {
            StoreProducersAndId();
            return true;
        }
        catch (StorageFullException)
        {
            return false;
        }
    }

    private void StoreProducersAndId()
    {
        // A recreated topic would adopt a log without an id, and inherit its start offset.
        _context.Storage.FlushFile(_folder.File(LogFiles.TopicId.Name));
        if (_snapshots.Replace(_producers))
        {
            _context.Storage.FlushDirectory(_folder.Path);
        }

        _lacksFirstSnapshot = false;
    }

    private Segment NewSegmentReplacing(Segment[] removed, long offset)
    {
        // A replica that restarts at its end may be in sync, so no crash may move that end back.
        if (offset == _end.Offset && TryEndWithEmptySegment(removed[^1], offset) is { } last)
        {
            _context.Storage.FlushDirectory(_folder.Path);
            foreach (Segment segment in removed.Where(segment => segment != last))
            {
                segment.DeleteFiles();
            }

            return last;
        }

        DeleteFromTheEnd(removed);
        Segment next = NewSegment(offset);

        // Otherwise the first append creates the file. Until then, only the checkpoint can record the offset.
        if (!TryCreate(next))
        {
            StoredStart.KeepEntry();
        }

        return next;
    }

    private Segment? TryEndWithEmptySegment(Segment active, long offset)
    {
        Segment last = active.BaseOffset == offset ? active : NewSegment(offset);
        return TryCreate(last) ? last : null;
    }

    private bool TryCreate(Segment segment)
    {
        try
        {
            segment.Records.Create(Config);
            return true;
        }
        catch (StorageFullException)
        {
            return false;
        }
    }

    // Last to first, so that a crash leaves a log that is too long and never one with a gap.
    private static void DeleteFromTheEnd(Segment[] removed)
    {
        for (int index = removed.Length - 1; index >= 0; index--)
        {
            removed[index].DeleteFiles();
        }
    }

    private void SetEnd(LogOffsetMetadata end)
    {
        Volatile.Write(ref _end, end);
        if (_highWatermark.Offset >= end.Offset)
        {
            Volatile.Write(ref _highWatermark, end);
        }

        _flusher.RecoveryPoint = Math.Min(RecoveryPoint, end.Offset);
        Volatile.Write(ref _seededEnd, Math.Min(_seededEnd, end.Offset));
        Cleaning.LimitTo(end.Offset);
        Damage.ForgetLossesAfter(end.Offset);
        _cuts++;
    }

    private void ReloadProducers()
    {
        long end = _end.Offset;
        _snapshots.DeleteWhere(offset => offset > end);
        ProducerReplay.Load(_producers, _snapshots, _segments.AsSpan(), end, _context);
        _producers.OnHighWatermark(_highWatermark.Offset);
        UpdateFirstUnstable();
    }
}
