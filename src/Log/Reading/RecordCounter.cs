using Compat.Log.Segments;

namespace Compat.Log;

/// <summary>Record counts for display, in total and for a recent period. They are estimates if a file cannot be read.</summary>
/// <param name="start">The log start offset.</param>
/// <param name="end">The log end offset.</param>
/// <param name="segments">The segments, read after the offsets.</param>
internal readonly struct RecordCounter(long start, long end, SegmentList segments)
{
    /// <summary>Adds the records between the log start offset and the log end offset.</summary>
    public void CountRecords(RecordCount count)
    {
        for (int index = Math.Max(0, segments.FloorIndex(start)); index < segments.Count && start < end; index++)
        {
            long next = index + 1 < segments.Count ? segments[index + 1].BaseOffset : end;
            try
            {
                segments[index].CountRecords(count, start, next);
            }
            catch (Exception exception) when (Segment.IsUnreadable(exception))
            {
                count.Records += Math.Max(0, next - Math.Max(start, segments[index].BaseOffset));
                count.IsEstimate = true;
            }
        }
    }

    /// <summary>How many offsets at the end of the log have a time at or after <paramref name="timestamp"/>, in whole batches.</summary>
    public long OffsetsSince(long timestamp)
    {
        long first = end;
        try
        {
            for (int index = segments.Count - 1; index >= 0; index--)
            {
                long found = segments[index].FirstBatchAtOrAfter(timestamp);
                if (found >= 0)
                {
                    first = found;
                }

                if (segments[index].Size > 0 && found != segments[index].BaseOffset)
                {
                    break;
                }
            }
        }
        catch (Exception exception) when (Segment.IsUnreadable(exception))
        {
            // The later segments still count.
        }

        return Math.Max(0, end - first);
    }

    /// <summary>The greatest timestamp of the last segment that has records; -1 if there is none.</summary>
    public long NewestTimestamp()
    {
        try
        {
            Segment last = segments.Active;
            if (last.Size == 0 && segments.Count > 1)
            {
                last = segments[segments.Count - 2];
            }

            return last.Size > 0 ? last.Maximum.Timestamp : -1;
        }
        catch (Exception exception) when (Segment.IsUnreadable(exception))
        {
            return -1;
        }
    }
}
