using System.Globalization;
using Compat.Log.Configuration;
using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log;

/// <summary>Selects the segments of one log to delete: below the log start offset, by size and by age. The log's lock guards it.</summary>
/// <remarks>Seed data keeps its timestamps, so its age counts from the time of loading.</remarks>
internal sealed class LogRetention(LogContext context, LogFolder folder)
{
    // Releases up to 0.10.0 stored the time of loading in this file of each replica.
    private const long NotRead = -1;

    private long _loadedMs = NotRead;

    /// <summary>The number of segments to delete from the start of the log. It may include the active segment.</summary>
    /// <param name="segments">The segments.</param>
    /// <param name="config">The topic's settings.</param>
    /// <param name="start">The log start offset.</param>
    /// <param name="visibleEnd">The first offset that consumers cannot read yet. Records from there on are retained.</param>
    /// <param name="end">The log end offset.</param>
    public int CountDeletable(SegmentList segments, LogConfig config, long start, long visibleEnd, long end)
    {
        int limit = CountClosedBelow(segments, visibleEnd);
        if (limit == segments.Count - 1 && segments.Active.Size > 0 && end <= visibleEnd)
        {
            limit++;
        }

        int count = Math.Min(limit, CountClosedBelow(segments, start));
        if (!config.CleanupDelete || config.KeepsAllRecords)
        {
            return count;
        }

        if (config.RetentionBytes >= 0)
        {
            count = ExtendBySize(segments, count, limit, config.RetentionBytes);
        }

        if (config.RetentionMs >= 0)
        {
            count = ExtendByAge(segments, count, limit, config, start);
        }

        return count;
    }

    private static int CountClosedBelow(SegmentList segments, long offset) => Math.Max(0, segments.FloorIndex(offset));

    private static int ExtendBySize(SegmentList segments, int count, int limit, long retentionBytes)
    {
        long excess = -retentionBytes;
        foreach (Segment segment in segments.AsSpan()[count..])
        {
            excess += segment.Size;
        }

        while (count < limit && segments[count].Size <= excess)
        {
            excess -= segments[count].Size;
            count++;
        }

        return count;
    }

    private static bool EndsBelow(Segment segment, long start) => segment.BaseOffset < start && segment.TryReadNextOffset(out long next) && next <= start;

    private int ExtendByAge(SegmentList segments, int count, int limit, LogConfig config, long start)
    {
        RetentionTime now = context.RetentionClock.Read();
        for (int index = count; index < limit; index++)
        {
            // A segment that compaction has emptied goes only with a later one. A consumer whose offset lies in it would otherwise be reset.
            if (segments[index].Size == 0)
            {
                continue;
            }

            if (!HasExpired(segments[index], config, now))
            {
                break;
            }

            // The same holds for a closed segment that compaction has emptied from the log start offset on.
            if (index < segments.Count - 1 && EndsBelow(segments[index], start))
            {
                continue;
            }

            count = index + 1;
        }

        return count;
    }

    private bool HasExpired(Segment segment, LogConfig config, RetentionTime now)
    {
        if (!IsOld(segment.RetentionTimestamp))
        {
            return false;
        }

        if (config.TakesDeadLetters && !IsOld(segment.LastModifiedMs))
        {
            return false;
        }

        return IsOld(config.LoadedAtMs > 0 ? config.LoadedAtMs : LoadedMsOfFile()) && IsOld(segment.ConfirmedRetentionTimestamp());

        // The retention time starts when consumers can see the records.
        bool IsOld(long timestampMs) => now.AgeOf(timestampMs) - Math.Max(0, config.DeliveryDelayMs) > config.RetentionMs;
    }

    // 0 without the file. It is read only when a segment is old enough for deletion, not at startup.
    private long LoadedMsOfFile()
    {
        if (_loadedMs == NotRead)
        {
            string? text = context.Storage.ReadAllText(folder.File(LogFiles.LoadedAt.Name));
            _loadedMs = long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long ms) ? ms : 0;
        }

        return _loadedMs;
    }
}
