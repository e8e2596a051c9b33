using Compat.Log.Configuration;
using Compat.Log.Segments;

namespace Compat.Log.Cleaning;

/// <summary>
/// A compacted log as one cleaning run sees it: a clean section, a dirty section that can be cleaned, and an uncleanable tail that is
/// unstable, active or too recent.
/// </summary>
internal sealed class LogToClean
{
    private LogToClean(PartitionLog log, RetentionTime now, Func<long> readStableEnd)
    {
        // Read the segments last, so that any later truncation is detected. They then also have the marker of every transaction below the
        // stable end. A missed abort would make its records replace committed ones.
        Log = log;
        Cuts = log.Cuts;
        LogStartOffset = log.LogStartOffset;
        long stableEnd = readStableEnd();
        LogConfig config = Config = log.Config;
        SegmentList segments = Segments = log.Segments;
        FirstDirtyOffset = log.Cleaning.FirstDirtyOffset;
        CleanableCount = CountCleanable(segments, stableEnd, config, FirstDirtyOffset, now);
        long dirtySinceMs = long.MaxValue;
        for (int index = 0; index < CleanableCount; index++)
        {
            bool isDirty = segments[index + 1].BaseOffset > FirstDirtyOffset;
            CleanBytes += isDirty ? 0 : segments[index].Size;
            CleanableBytes += isDirty ? segments[index].Size : 0;
            if (isDirty)
            {
                dirtySinceMs = Math.Min(dirtySinceMs, FirstTimestampOf(segments[index], config));
            }
        }

        MapEnd = FirstUncleanableOffset;
        MaxDelayMs = dirtySinceMs == long.MaxValue ? 0 : Math.Max(0, now.NowFor(dirtySinceMs) - config.MaxCompactionLagMs - dirtySinceMs);
    }

    public PartitionLog Log { get; }

    /// <summary>The log's truncation count when this view was created.</summary>
    public int Cuts { get; }

    /// <summary>The log start offset when this view was created.</summary>
    public long LogStartOffset { get; }

    /// <summary>Whether segments were truncated or deleted since then. If so, a read failure does not indicate corruption.</summary>
    public bool HasLostSegments => Log.IsClosed || Log.IsFailed || Log.Cuts != Cuts || Log.LogStartOffset != LogStartOffset;

    /// <summary>All segments of the log.</summary>
    public SegmentList Segments { get; }

    /// <summary>The current settings.</summary>
    public LogConfig Config { get; }

    /// <summary>The first offset whose key compaction has not seen.</summary>
    public long FirstDirtyOffset { get; }

    /// <summary>The number of leading segments that may be cleaned. It never includes the active segment.</summary>
    public int CleanableCount { get; }

    /// <summary>The offset at which the part that cannot be cleaned yet begins.</summary>
    public long FirstUncleanableOffset => Segments[CleanableCount].BaseOffset;

    /// <summary>The offset below which this run looks for new keys.</summary>
    public long MapEnd { get; private set; }

    /// <summary>The bytes of the segments that are already clean.</summary>
    public long CleanBytes { get; }

    /// <summary>The bytes of the dirty segments that can be cleaned.</summary>
    public long CleanableBytes { get; }

    /// <summary>The dirty fraction of the bytes, 0 to 1.</summary>
    public double DirtyRatio => CleanableBytes == 0 ? 0 : (double)CleanableBytes / (CleanBytes + CleanableBytes);

    /// <summary>How long the oldest dirty record has exceeded <c>max.compaction.lag.ms</c>, ms; 0 if it has not.</summary>
    public long MaxDelayMs { get; }

    /// <summary>Whether the log needs cleaning, because of its dirty ratio or the maximum compaction lag.</summary>
    public bool IsDue => CleanableBytes > 0 && (MaxDelayMs > 0 || DirtyRatio > Config.MinCleanableDirtyRatio);

    /// <summary>Whether another replica waits for a compaction that is possible now.</summary>
    public bool IsRequested => Log.Tombstones.RequestedOffset is var requested && requested > FirstDirtyOffset && requested <= FirstUncleanableOffset;

    /// <summary>Whether a compaction would pass all tombstones that earlier ones have kept.</summary>
    public bool CoversCleanPart => FirstUncleanableOffset >= FirstDirtyOffset;

    /// <summary>Captures the state of a log.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static LogToClean Of(PartitionLog log, RetentionTime now) => Of(log, now, () => log.EndFor(FetchIsolation.TransactionCommitted));

    /// <summary>Captures the state of a log, and counts only what the other replicas have flushed as cleanable.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static LogToClean OfFlushed(PartitionLog log, RetentionTime now) =>
        Of(log, now, () => Math.Min(log.EndFor(FetchIsolation.TransactionCommitted), log.ReplicaFlushes.CleanableEnd));

    /// <summary>Lets a test change the log while its last stable offset is read.</summary>
    internal static LogToClean Of(PartitionLog log, RetentionTime now, Func<long> readStableEnd) => new(log, now, readStableEnd);

    /// <summary>
    /// Leaves the dirty part alone, except for what another replica waits for. New tombstones would otherwise get their delete horizon,
    /// and cause further compactions here and on the other replicas, however little was written.
    /// </summary>
    public void MapOnlyRequestedKeys()
    {
        long requested = Log.Tombstones.RequestedOffset;
        MapEnd = requested <= FirstUncleanableOffset ? Math.Max(requested, FirstDirtyOffset) : FirstDirtyOffset;
    }

    private static int CountCleanable(SegmentList segments, long stableEnd, LogConfig config, long firstDirtyOffset, RetentionTime now)
    {
        // Only stable records that consumers can already see may be cleaned.
        int count = Math.Min(segments.Count - 1, Math.Max(0, segments.FloorIndex(stableEnd)));
        for (int index = Math.Max(0, segments.FloorIndex(firstDirtyOffset)); config.MinCompactionLagMs > 0 && index < count; index++)
        {
            if (now.AgeOf(segments[index].RetentionTimestamp) < config.MinCompactionLagMs)
            {
                return index;
            }
        }

        return count;
    }

    // The timestamp may require a file read, so it is only read if a maximum lag is set.
    private static long FirstTimestampOf(Segment segment, LogConfig config) =>
        config.MaxCompactionLagMs < long.MaxValue && segment.RollingTimestamp is var timestamp and > 0 ? timestamp : long.MaxValue;
}
