using Compat.Wire.Records;

namespace Compat.Log.Segments;

/// <summary>Counts records. Appends update the count. The headers of batches that were already in the file are read once, on demand.</summary>
internal sealed partial class Segment
{
    private const int HeadersPerStep = 256;

    private long _appendedRecords;
    private int _sizeBeforeAppends;
    private Tally? _beforeAppends;
    private Tally? _belowStart;

    /// <summary>Adds the records from the log start offset on.</summary>
    /// <param name="count">The sum.</param>
    /// <param name="start">The log start offset.</param>
    /// <param name="next">The offset after this segment.</param>
    public void CountRecords(RecordCount count, long start, long next)
    {
        long records = Volatile.Read(ref _appendedRecords);
        long absent = 0;
        bool isExact = true;
        if (Volatile.Read(ref _sizeBeforeAppends) is > 0 and var size)
        {
            Tally old = Current(ref _beforeAppends, size, long.MaxValue);
            lock (old)
            {
                isExact = Advance(old, size, long.MaxValue, count);
                records += old.Records;
                absent = start <= BaseOffset ? old.NextOffset - BaseOffset - old.Records : 0;
            }
        }

        if (isExact && start > BaseOffset)
        {
            Tally deleted = Current(ref _belowStart, Size, start);
            lock (deleted)
            {
                isExact = Advance(deleted, Size, start, count);
                records -= deleted.Records + Math.Max(0, start - deleted.FirstUncounted);
            }
        }

        count.Records += Math.Max(0, isExact ? records : next - Math.Max(start, BaseOffset) - absent);
        count.IsEstimate |= !isExact;
    }

    /// <summary>The first offset of the first batch that reaches a time; -1 if there is none. It reads headers only.</summary>
    public long FirstBatchAtOrAfter(long timestamp)
    {
        int size = Size;
        if (size == 0 || SettledMaximum.Timestamp < timestamp)
        {
            return -1;
        }

        using SharedFile file = Records.Acquire();
        BatchHeaderScanner scanner = new(file.File, StartOfSearch(OffsetBelowTimestamp(timestamp), size), size, stackalloc byte[BatchHeaderScanner.BufferSize]);
        while (scanner.MoveNext())
        {
            if (scanner.Current.MaxTimestamp >= timestamp)
            {
                return scanner.Current.BaseOffset;
            }
        }

        return -1;
    }

    /// <summary>Treats the whole file as unread, after a size change other than an append.</summary>
    private void ResetCount()
    {
        Volatile.Write(ref _appendedRecords, 0);
        Volatile.Write(ref _sizeBeforeAppends, Size);
        _beforeAppends = null;
    }

    /// <summary>The stored tally, or a new one if the stored one has passed the bounds or the file was truncated.</summary>
    private Tally Current(ref Tally? stored, int end, long offset) =>
        stored is { } tally && tally.Cuts == Records.Cuts && tally.Position <= end && tally.NextOffset <= offset ? tally : stored = new Tally(Records.Cuts, BaseOffset);

    /// <summary>Counts the batches that end before a position and an offset. Returns false if the result is incomplete.</summary>
    private bool Advance(Tally tally, int end, long offset, RecordCount count)
    {
        if (tally.StoppedAt == offset)
        {
            return !tally.IsUnsure;
        }

        if (!count.MayRead())
        {
            return false;
        }

        (tally.StoppedAt, tally.FirstUncounted, tally.IsUnsure) = (-1, long.MaxValue, false);
        using SharedFile file = Records.Acquire();
        BatchHeaderScanner scanner = new(file.File, tally.Position, end, stackalloc byte[BatchHeaderScanner.BufferSize]);
        for (int headers = 1; scanner.MoveNext(); headers++)
        {
            RecordBatchHeader batch = scanner.Current;
            if (batch.NextOffset > offset)
            {
                // The header of a compacted batch does not say which of its records lie below the offset.
                (tally.StoppedAt, tally.FirstUncounted) = (offset, batch.BaseOffset);
                tally.IsUnsure = batch.BaseOffset < offset && batch.RecordCount <= batch.LastOffsetDelta;
                return !tally.IsUnsure;
            }

            tally.Records += batch.IsControl ? 0 : batch.RecordCount;
            (tally.Position, tally.NextOffset) = (scanner.NextPosition, batch.NextOffset);
            if (headers % HeadersPerStep == 0 && !count.MayRead())
            {
                return false;
            }
        }

        // A scan that ends early has met damage.
        (tally.StoppedAt, tally.IsUnsure) = (offset, tally.Position < end);
        return !tally.IsUnsure;
    }

    /// <summary>The records of the batches before a position, and where the last scan stopped.</summary>
    private sealed class Tally(int cuts, long baseOffset)
    {
        public int Cuts => cuts;

        public int Position { get; set; }

        public long NextOffset { get; set; } = baseOffset;

        public long Records { get; set; }

        public long StoppedAt { get; set; } = -1;

        public long FirstUncounted { get; set; } = long.MaxValue;

        public bool IsUnsure { get; set; }
    }
}
