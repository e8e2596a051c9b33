using static Compat.Log.Configuration.ConfigRule;
using static Compat.Log.Configuration.ConfigType;

namespace Compat.Log.Configuration;

/// <summary>The topic settings of Kafka 4.4: names, types, defaults, valid values and the broker settings behind them.</summary>
public static partial class TopicConfigs
{
    /// <summary>All of them; 38 are public.</summary>
    public static readonly ConfigCatalog Catalog = new([.. Segments(), .. Cleanup(), .. Records(), .. Replication(), .. Remote()]);

    /// <summary>The cleanup policy that keeps the latest record of each key.</summary>
    public const string Compact = "compact";

    /// <summary>The cleanup policy that drops old segments.</summary>
    public const string Delete = "delete";

    private static ConfigDefinition Define(string name, ConfigType type, string? defaultText, ConfigRule? rule, string synonym, string documentation) =>
        new(name, type, defaultText, rule, documentation)
        {
            UpdateMode = ConfigUpdateMode.ClusterWide,
            Synonyms = synonym.Length == 0 ? [] : [new ConfigSynonym(synonym)],
        };

    private static ConfigDefinition Define(
        string name, ConfigType type, string? defaultText, ConfigRule? rule, ConfigSynonym[] synonyms, string documentation) =>
        new(name, type, defaultText, rule, documentation) { UpdateMode = ConfigUpdateMode.ClusterWide, Synonyms = synonyms };

    private static ConfigDefinition[] Segments() =>
    [
        Define(TopicConfigNames.SegmentBytes, Int, "1073741824", AtLeast(1024 * 1024), "log.segment.bytes",
            "Size in bytes at which the active segment is closed and a new one is started. Retention and compaction apply only to closed segments."),
        new ConfigDefinition(TopicConfigNames.InternalSegmentBytes, Int, null, null,
            "Overrides segment.bytes in tests that need segments smaller than 1 MiB.") { IsInternal = true },
        Define(TopicConfigNames.SegmentMs, Long, "604800000", AtLeast(1),
            [new ConfigSynonym("log.roll.ms"), new ConfigSynonym("log.roll.hours", ConfigSynonym.HourMs)],
            "Age in milliseconds at which the active segment is closed even if it is not full, so that its records can be deleted or compacted."),
        Define(TopicConfigNames.SegmentJitterMs, Long, "0", AtLeast(0),
            [new ConfigSynonym("log.roll.jitter.ms"), new ConfigSynonym("log.roll.jitter.hours", ConfigSynonym.HourMs)],
            "Maximum random time in milliseconds subtracted from segment.ms, so that partitions do not all close their segments at the same time."),
        Define(TopicConfigNames.SegmentIndexBytes, Int, "10485760", AtLeast(4), "log.index.size.max.bytes",
            "Maximum size in bytes of a segment's index. A segment is closed when its index is full."),
        Define(TopicConfigNames.IndexIntervalBytes, Int, "4096", AtLeast(0), "log.index.interval.bytes",
            "Bytes of records between index entries. A lower value gives more precise lookups and a larger index."),
        Define(TopicConfigNames.Preallocate, ConfigType.Boolean, "false", null, "log.preallocate",
            "Whether a new segment file is allocated at its full size instead of growing with each write."),
        Define(TopicConfigNames.FlushMessages, Long, "9223372036854775807", AtLeast(1), "log.flush.interval.messages",
            "Number of records after which the log is flushed to disk. With 1, every acknowledged write survives a power failure. By default, the operating system decides when to flush."),
        Define(TopicConfigNames.FlushMs, Long, "9223372036854775807", AtLeast(0),
            [new ConfigSynonym("log.flush.interval.ms"), new ConfigSynonym("log.flush.scheduler.interval.ms")],
            "Time in milliseconds after which the log is flushed to disk. By default, the operating system decides when to flush."),
        Define(TopicConfigNames.FileDeleteDelayMs, Long, "60000", AtLeast(0), "log.segment.delete.delay.ms",
            "Delay in milliseconds between removing a file from the log and deleting it from disk."),
    ];

    private static ConfigDefinition[] Cleanup() =>
    [
        Define(TopicConfigNames.CleanupPolicy, List, Delete, ListOf(true, false, Compact, Delete), "log.cleanup.policy",
            "Cleanup of old records: delete removes segments past the retention limits, and compact keeps the latest record of each key. The two can be combined. An empty list keeps all records."),
        Define(TopicConfigNames.RetentionMs, Long, "604800000", AtLeast(-1),
            [new ConfigSynonym("log.retention.ms"), new ConfigSynonym("log.retention.minutes", ConfigSynonym.MinuteMs), new ConfigSynonym("log.retention.hours", ConfigSynonym.HourMs)],
            "Age in milliseconds after which the delete policy removes a closed segment; -1 means no limit."),
        Define(TopicConfigNames.RetentionBytes, Long, "-1", null, "log.retention.bytes",
            "Partition size in bytes above which the delete policy removes the oldest closed segments; -1 means no limit."),
        Define(TopicConfigNames.DeleteRetentionMs, Long, "86400000", AtLeast(0), "log.cleaner.delete.retention.ms",
            "Time in milliseconds that a compacted topic keeps tombstones. A consumer that reads the whole log within this time sees every deletion."),
        Define(TopicConfigNames.MinCompactionLagMs, Long, "0", AtLeast(0), "log.cleaner.min.compaction.lag.ms",
            "Minimum age in milliseconds before a record can be compacted."),
        Define(TopicConfigNames.MaxCompactionLagMs, Long, "9223372036854775807", AtLeast(1), "log.cleaner.max.compaction.lag.ms",
            "Age in milliseconds at which a record becomes eligible for compaction, even if the dirty ratio is low."),
        Define(TopicConfigNames.MinCleanableDirtyRatio, ConfigType.Double, "0.5", Between(0, 1), "log.cleaner.min.cleanable.ratio",
            "Fraction of uncompacted data in a log at which compaction starts. A lower value saves disk space but compacts more often."),
    ];
}
