using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Log.Cleaning;

/// <summary>The settings of compaction.</summary>
public sealed record LogCleanerOptions(SettingReader Read = default) : SettingSet
{
    public bool IsEnabled { get; init; } = Read.Protective.Bool("log.cleaner.enable", true,
        "Whether log compaction runs. If false, compacted topics keep growing, including the internal topics.");

    public int Threads { get; init; } = Read.ClusterWide.ThreadCount.Int("log.cleaner.threads", 1, AtLeast(0),
        "Number of logs compacted in parallel. A change at run time can at most double or halve it.");

    public double MaxIoBytesPerSecond { get; init; } = Read.ClusterWide.Number("log.cleaner.io.max.bytes.per.second", double.MaxValue, null,
        "Maximum bytes per second that compaction reads and writes.");

    public long DedupeBufferBytes { get; init; } = Read.ClusterWide.Long("log.cleaner.dedupe.buffer.size", 134_217_728, null,
        "Maximum memory in bytes for compaction's key maps, across all threads. Each key uses 24 bytes. A map grows with its keys, up to a quarter of the free memory. A log with more keys is compacted in several passes.");

    public int IoBufferBytes { get; init; } = Read.ClusterWide.Int("log.cleaner.io.buffer.size", 524_288, AtLeast(0),
        "Memory in bytes for compaction's read and write buffers, across all threads.");

    public double LoadFactor { get; init; } = Read.ClusterWide.Number("log.cleaner.io.buffer.load.factor", 0.9, null,
        "Maximum load factor of compaction's key map, from 0 to 1.");

    public long BackoffMs { get; init; } = Read.ClusterWide.Long("log.cleaner.backoff.ms", 15_000, AtLeast(0),
        "Time in milliseconds that the cleaner waits after it finds no log to compact.");

    /// <summary>One thread's share of the memory.</summary>
    internal CleanerLimits LimitsOfThread => new(
        DedupeBufferBytes / Math.Max(1, Threads), LoadFactor, IoBufferBytes / Math.Max(1, Threads) / 2, IoBufferBytes / Math.Max(1, Threads) / 2);
}
