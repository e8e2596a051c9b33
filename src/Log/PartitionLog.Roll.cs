using Compat.Log.Configuration;
using Compat.Log.Segments;

namespace Compat.Log;

/// <summary>Closing the active segment and beginning a new one.</summary>
public sealed partial class PartitionLog
{
    /// <summary>Begins a new segment at the end of the log; nothing happens when the active one is empty.</summary>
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
            // A copied log may have a gap here, since its leader's was compacted. Between two segments a start would take it for lost records.
            return RollLocked(lastOffset - _end.Offset > int.MaxValue ? firstOffset : _end.Offset, createFile: false);
        }

        // An empty segment whose base lies too far below, as a follower of a compacted log begins far up, or above: it was made for a
        // batch that was not written, and what this leader has comes earlier.
        ReplaceEmptySegment(active, firstOffset);
        return _segments.Active;
    }

    private Segment RollLocked(long baseOffset, bool createFile)
    {
        Segment previous = _segments.Active;
        Segment next = NewSegment(baseOffset);
        previous.OnBecomeInactive();
        _producers.EndOffset = baseOffset;
        _snapshots.Take(_producers, flush: false);
        if (createFile)
        {
            // Last of what may find no room: a start would take an empty file for the end of a log that has gone on without it.
            next.Records.Create(Config);
        }

        Volatile.Write(ref _segments, _segments.Add(next));
        MoveEndTo(next);
        _flusher.FlushRolled(previous, baseOffset);
        return next;
    }

    private void ReplaceEmptySegment(Segment empty, long baseOffset)
    {
        Segment next = NewSegment(baseOffset);
        Volatile.Write(ref _segments, _segments.Add(next).Without([empty]));
        MoveEndTo(next);
        empty.DeleteFiles();

        // A snapshot that was taken for it knows nothing of what is written before it now.
        _snapshots.DeleteWhere(offset => offset > baseOffset);
        _producers.EndOffset = baseOffset;
        _snapshots.Take(_producers, flush: false);
    }

    // The end stays the same offset; it is now the beginning of the new segment.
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
        // Kafka takes a file that is in the way for the rest of a failed roll, too.
        Segment segment = new(_context, _folder, baseOffset, size: 0, hasTransactionIndex: false, isNew: true)
        {
            RollJitterMs = _context.NextRollJitterMs(Config),
        };
        segment.DeleteLeftovers();
        return segment;
    }
}
