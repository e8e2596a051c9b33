using Compat.Log.Cleaning;
using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;
using static Compat.Text.Settings.ConfigTime;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Log;

/// <summary>The settings of a broker's log directories and their background tasks.</summary>
public record StorageConfig(SettingReader Read = default) : SettingSet
{
    /// <summary>The name of <see cref="CordonedEntries"/>.</summary>
    public const string CordonedSetting = "cordoned.log.dirs";

    /// <summary>The name of <see cref="MaxMemoryBytes"/>.</summary>
    public const string MaxMemorySetting = "log.dirs.memory.max.bytes";

    /// <summary>The log directories as absolute paths; at least one.</summary>
    public IReadOnlyList<string> LogDirs { get; init; } = FullPaths(
        Read.Protective.Path.List("log.dir", "/tmp/kafka-logs", ListOf(false, false), "Directory for log data. Used if log.dirs is not set."),
        Read.Protective.Path.List("log.dirs", null, ListOf(false, true), "Comma-separated directories for log data. If not set, log.dir is used."));

    public IReadOnlyList<string> CordonedEntries { get; init; } = Read.PerBroker.Path.List(CordonedSetting, "", ListOf(true, true),
        "Entries of log.dirs that accept no new replicas, or * for all entries.");

    public long MaxMemoryBytes { get; init; } = Read.Long(MaxMemorySetting, long.MaxValue, AtLeast(1),
        "Maximum bytes that each broker of a test cluster stores in memory. At the limit, it rejects records as on a full disk. By default, only the memory of the process limits them. It does not affect data on a disk.");

    public string? MetadataLogDir { get; init; } = Read.Protective.Path.Text("metadata.log.dir", null, null,
        "Directory for the metadata log. If not set, the first log directory is used.") is { } directory ? Path.GetFullPath(directory) : null;

    public int RecoveryThreadsPerDataDir { get; init; } = Read.ClusterWide.ThreadCount.Int("num.recovery.threads.per.data.dir", 2, AtLeast(1),
        "Number of logs per directory that the broker opens in parallel at startup. A change takes effect at the next start.");

    public long MoveBytesPerSecond { get; init; } = Read.ClusterWide.DynamicOnly.Long("replica.alter.log.dirs.io.max.bytes.per.second", long.MaxValue, AtLeast(0),
        "Maximum bytes per second copied between log directories. It can be set only at run time.");

    public long InitialTaskDelayMs { get; init; } = TimerMs(Read.Internal.Long("log.initial.task.delay.ms", 30_000, AtLeast(0),
        "Delay in milliseconds between startup and the first run of background log tasks."));

    public long RetentionCheckIntervalMs { get; init; } = TimerMs(Read.Long("log.retention.check.interval.ms", 300_000, AtLeast(1),
        "Interval in milliseconds between checks for segments to delete."));

    public long FlushOffsetCheckpointIntervalMs { get; init; } = Read.Int("log.flush.offset.checkpoint.interval.ms", 60_000, AtLeast(0),
        "Interval in milliseconds between checkpoints of the recovery points.");

    public long FlushStartOffsetCheckpointIntervalMs { get; init; } = Read.Int("log.flush.start.offset.checkpoint.interval.ms", 60_000, AtLeast(0),
        "Interval in milliseconds between checkpoints of the log start offsets.");

    public long HighWatermarkCheckpointIntervalMs { get; init; } = TimerMs(Read.Long("replica.high.watermark.checkpoint.interval.ms", 5000, null,
        "Interval in milliseconds between checkpoints of the high watermarks."));

    public int ProducerIdExpirationMs { get; init; } = Read.ClusterWide.Int("producer.id.expiration.ms", 86_400_000, AtLeast(1),
        "Time in milliseconds without writes after which a producer id expires on a partition.");

    public long ProducerIdExpirationCheckIntervalMs { get; init; } = Read.Internal.Int("producer.id.expiration.check.interval.ms", 600_000, AtLeast(1),
        "Interval in milliseconds between checks for expired producer ids.");

    public LogCleanerOptions Cleaner { get; init; } = new(Read);

    private static string[] FullPaths(string[] fallback, string[] directories) => Array.ConvertAll(directories.Length > 0 ? directories : fallback, Path.GetFullPath);
}
