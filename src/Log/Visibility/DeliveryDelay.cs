using Compat.Log.Segments;
using Compat.Wire.Records;

namespace Compat.Log;

/// <summary>
/// Hides records from consumers until <c>delivery.delay.ms</c> has passed. A record that is not due also hides all later ones. The result
/// depends only on the log and the clock, so each replica computes it itself.
/// </summary>
internal sealed class DeliveryDelay
{
    private HiddenRecords? _hidden;

    /// <summary>Finds the first batch that is not due. It continues from the previous result and takes no lock.</summary>
    /// <param name="cuts">The log's truncation count.</param>
    /// <param name="highWatermark">The high watermark.</param>
    /// <param name="start">The log start offset.</param>
    /// <param name="dueMs">Records up to this timestamp are due.</param>
    /// <param name="segments">The segments, read after the offsets.</param>
    public HiddenRecords FindHidden(int cuts, long highWatermark, long start, long dueMs, SegmentList segments)
    {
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
            HiddenRecords found = Scan(segments, known, dueMs, highWatermark);
            Volatile.Write(ref _hidden, found);
            return found;
        }
        catch (Exception exception) when (Segment.IsUnreadable(exception))
        {
            // The segments may have been replaced. The next reader retries, so no timer is needed.
            return known with { Timestamp = null };
        }
    }

    private static HiddenRecords Scan(SegmentList segments, HiddenRecords known, long dueMs, long highWatermark)
    {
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
            int position = segment.StartOfSearch(Math.Max(known.Offset, segment.BaseOffset), size);
            BatchHeaderScanner scanner = new(file.File, position, size, buffer);
            while (scanner.MoveNext() || segment.TryPassDamage(file.File, size, buffer, ref scanner))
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
