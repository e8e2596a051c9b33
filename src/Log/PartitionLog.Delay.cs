using Compat.Log.Segments;
using Compat.Wire.Records;

namespace Compat.Log;

/// <summary>
/// Hides records from consumers until <c>delivery.delay.ms</c> has passed. A record that is not due also hides all later ones. The result
/// depends only on the log and the clock, so each replica computes it itself.
/// </summary>
public sealed partial class PartitionLog
{
    private HiddenRecords? _hidden;

    /// <summary>How long consumers have to wait for the next hidden record; null if none is hidden.</summary>
    public TimeSpan? UntilNextIsDue => Config.DeliveryDelayMs >= 0 && FindHidden() is { Timestamp: { } timestamp }
        ? TimeSpan.FromMilliseconds(Math.Max(0, timestamp - DueMs))
        : null;

    // Records up to this timestamp are due.
    private long DueMs => _context.NowMs - Config.DeliveryDelayMs;

    /// <summary>The offset up to which a reader may see the log now.</summary>
    public long EndFor(FetchIsolation isolation)
    {
        long end = isolation switch
        {
            FetchIsolation.LogEnd => LogEndOffset,
            FetchIsolation.HighWatermark => HighWatermark,
            _ => LastStableOffset,
        };
        return isolation == FetchIsolation.LogEnd || Config.DeliveryDelayMs < 0 ? end : Math.Min(end, FindHidden().Offset);
    }

    private HiddenRecords FindHidden()
    {
        // Read the truncation count first, so that records appended after a truncation are scanned again.
        int cuts = Volatile.Read(ref _cuts);
        long highWatermark = HighWatermark;
        long start = LogStartOffset;
        long dueMs = DueMs;
        HiddenRecords? known = Volatile.Read(ref _hidden);
        if (known is null || known.Cuts != cuts || known.Offset < start)
        {
            known = new HiddenRecords(start, Timestamp: null, cuts);
        }

        if (known.HoldsAt(dueMs, highWatermark))
        {
            return known;
        }

        try
        {
            HiddenRecords found = FindHidden(known, dueMs, highWatermark);
            Volatile.Write(ref _hidden, found);
            return found;
        }
        catch (Exception exception) when (IsUnreadable(exception))
        {
            // The segments may have been replaced. The next reader retries, so no timer is needed.
            return known with { Timestamp = null };
        }
    }

    private HiddenRecords FindHidden(HiddenRecords known, long dueMs, long highWatermark)
    {
        SegmentList segments = Volatile.Read(ref _segments);
        Span<byte> buffer = stackalloc byte[BatchHeaderScanner.BufferSize];
        for (int index = Math.Max(0, segments.FloorIndex(known.Offset)); index < segments.Count; index++)
        {
            Segment segment = segments[index];

            // A closed segment that is due as a whole need not be read.
            if (segment.Size == 0 || (index + 1 < segments.Count && segment.SettledMaximum.Timestamp <= dueMs))
            {
                continue;
            }

            using SharedFile file = segment.Records.Acquire();
            int size = segment.Size;
            BatchHeaderScanner scanner = new(file.File, segment.StartOfSearch(Math.Max(known.Offset, segment.BaseOffset), size), size, buffer);
            while (scanner.MoveNext() || TryPassDamage(segment, file.File, size, buffer, ref scanner))
            {
                RecordBatchHeader batch = scanner.Current;
                if (batch.BaseOffset >= highWatermark)
                {
                    return known with { Offset = highWatermark, Timestamp = null };
                }

                // Markers are never delayed: consumers that have read the preceding records need them.
                if (batch.LastOffset >= known.Offset && batch.MaxTimestamp > dueMs && !batch.IsControl)
                {
                    return known with { Offset = Math.Max(batch.BaseOffset, known.Offset), Timestamp = batch.MaxTimestamp };
                }
            }
        }

        return known with { Offset = highWatermark, Timestamp = null };
    }
}
