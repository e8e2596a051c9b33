using Compat.Log.Configuration;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log;

/// <summary>Closes the active segment and starts a new one.</summary>
public sealed partial class PartitionLog
{
    /// <summary>Starts a new segment at the log end offset, unless the active one is empty.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void Roll()
    {
        lock (_lock)
        {
            ThrowIfClosed();
            if (_segments.Active.Size > 0)
            {
                RollLocked(_end.Offset, createFile: true);
            }
        }
    }

    /// <summary>Starts a new segment if the active one is pinned, so that truncating later records copies nothing. A failure is only logged.</summary>
    internal void RollIfPinned() => _context.Try(this, () =>
    {
        if (!IsFailed && Segments.Active is { Size: > 0 } active && active.Records.HasPin())
        {
            Roll();
        }
    });

    private Segment MaybeRoll(int bytes, long firstOffset, long lastOffset, long maxTimestamp, LogConfig config)
    {
        Segment active = _segments.Active;
        bool beginsAbove = active.Size == 0 && active.BaseOffset > firstOffset;
        if (!beginsAbove && !active.ShouldRoll(bytes, maxTimestamp, lastOffset, config))
        {
            return active;
        }

        if (active.Size > 0)
        {
            // A follower of a compacted log may have an offset gap here. Recovery would treat a gap between two segments as lost records.
            return RollLocked(lastOffset - _end.Offset > int.MaxValue ? firstOffset : _end.Offset, createFile: false);
        }

        if (!beginsAbove && _segments.Count == 1)
        {
            // The first segment stays although it is empty, because its file name records the log start offset.
            active.Records.Create(config);
            return RollLocked(firstOffset, createFile: false);
        }

        // The empty segment's base offset does not fit. It is too low if a follower of a compacted log skips to a high offset. It is too
        // high if the segment was created for a failed write and the current leader's batch has a lower offset.
        ReplaceEmptySegment(active, firstOffset);
        return _segments.Active;
    }

    private Segment RollLocked(long baseOffset, bool createFile)
    {
        CleaningLimit.LowerBeforeRoll();
        RemoveZeros();
        Segment previous = _segments.Active;
        Segment next = NewSegment(baseOffset);
        previous.OnBecomeInactive();
        _producers.EndOffset = baseOffset;
        _snapshots.Take(_producers, flush: false);
        if (createFile)
        {
            // The last step that can fail on a full disk. Recovery would treat a leftover empty file as the end of the log.
            next.Records.Create(Config);
        }

        Volatile.Write(ref _segments, _segments.Add(next));
        MoveEndTo(next);
        _flusher.FlushRolled(previous, baseOffset);
        return next;
    }

    // The flush reports a failed writeback of records too, and a later one would not.
    private void RemoveZeros()
    {
        try
        {
            _segments.Active.Records.RemoveZeros();
        }
        catch (IOException exception) when (exception is not StorageFullException)
        {
            Fail(exception);
            throw;
        }
    }

    private void ReplaceEmptySegment(Segment empty, long baseOffset)
    {
        // An empty first segment may already have this base offset.
        Segment[] removed = _segments.First.BaseOffset == baseOffset ? [_segments.First, empty] : [empty];
        Segment next = NewSegment(baseOffset);
        Volatile.Write(ref _segments, _segments.Add(next).Without(removed));
        MoveEndTo(next);
        DeleteFromTheEnd(removed);

        // The old segment's snapshot would miss the records that are now written below its offset.
        _snapshots.DeleteWhere(offset => offset > baseOffset);
        _producers.EndOffset = baseOffset;
        _snapshots.Take(_producers, flush: false);
    }

    // The end offset is unchanged, but its position is now the start of the new segment.
    private void MoveEndTo(Segment segment)
    {
        bool endIsHighWatermark = ReferenceEquals(_highWatermark, _end);
        LogOffsetMetadata end = new(_end.Offset, segment.BaseOffset, segment.Size);
        Volatile.Write(ref _end, end);
        if (endIsHighWatermark)
        {
            Volatile.Write(ref _highWatermark, end);
        }
    }

    private Segment NewSegment(long baseOffset)
    {
        // As in Kafka, an existing file of that name is treated as the leftover of a failed roll.
        Segment segment = new(_context, _folder, baseOffset, size: 0, hasTransactionIndex: false, isNew: true)
        {
            RollJitterMs = _context.NextRollJitterMs(Config),
        };
        segment.DeleteLeftovers();
        return segment;
    }
}
