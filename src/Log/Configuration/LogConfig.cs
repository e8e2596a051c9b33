using Compat.Text.Settings;
using Compat.Wire.Records;
using static Compat.Text.Settings.ConfigRule;
using static Compat.Text.Settings.ConfigSynonym;
using Codec = Compat.Wire.Records.CompressionType;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Log.Configuration;

/// <summary>The settings of one topic. A change creates a new object, which a log sees at its next append or timer.</summary>
public sealed record LogConfig(SettingReader Read = default) : SettingSet
{
    /// <summary>The name of <see cref="TakesDeadLetters"/>.</summary>
    public const string DeadLettersSetting = "errors.deadletterqueue.group.enable";

    private const int WeekHours = 168;
    private const long CenturyMs = 3_155_760_000_000;

    /// <summary>The settings of a topic that sets nothing, on a broker that sets nothing.</summary>
    public static readonly LogConfig Default = new();

    public int SegmentBytes { get; init; } = Read.Topic().ReadOnly.Internal.IntIfSet("internal.segment.bytes", null, null,
        "Overrides segment.bytes in tests that need segments smaller than 1 MiB.")
        ?? Read.Topic("log.segment.bytes").Int("segment.bytes", 1_073_741_824, AtLeast(1024 * 1024),
        "Size in bytes at which the active segment is closed and a new one is started. Retention and compaction apply only to closed segments.");

    public long SegmentMs { get; init; } = Read.Topic("log.roll.ms",
            Fallback("log.roll.hours", ConfigType.Int, HourMs, WeekHours, AtLeast(1), "Age in hours at which the active segment is closed. log.roll.ms takes precedence."))
        .Long("segment.ms", WeekHours * HourMs, AtLeast(1),
            "Age in milliseconds at which the active segment is closed even if it is not full, so that its records can be deleted or compacted.");

    public long SegmentJitterMs { get; init; } = Read.Topic("log.roll.jitter.ms",
            Fallback("log.roll.jitter.hours", ConfigType.Int, HourMs, 0, AtLeast(0), "Maximum random time in hours subtracted from the age at which a segment is closed. log.roll.jitter.ms takes precedence."))
        .Long("segment.jitter.ms", 0, AtLeast(0),
            "Maximum random time in milliseconds subtracted from segment.ms, so that partitions do not all close their segments at the same time.");

    public int SegmentIndexBytes { get; init; } = Read.Topic("log.index.size.max.bytes").Int("segment.index.bytes", 10_485_760, AtLeast(4),
        "Maximum size in bytes of a segment's index. A segment is closed when its index is full.");

    public int IndexIntervalBytes { get; init; } = Read.Topic("log.index.interval.bytes").Int("index.interval.bytes", 4096, AtLeast(0),
        "Bytes of records between index entries. A lower value gives more precise lookups and a larger index.");

    public bool Preallocate { get; init; } = Read.Topic("log.preallocate").Bool("preallocate", false,
        "Whether a new segment file is allocated at its full size instead of growing with each write.");

    public long RetentionMs { get; init; } = Read.Removal.Topic("log.retention.ms",
            Fallback("log.retention.minutes", ConfigType.Int, MinuteMs, null, null, "Age in minutes after which closed segments are deleted. log.retention.ms takes precedence."),
            Fallback("log.retention.hours", ConfigType.Int, HourMs, WeekHours, null, "Age in hours after which closed segments are deleted. log.retention.ms and log.retention.minutes take precedence."))
        .Long("retention.ms", WeekHours * HourMs, AtLeast(-1),
            "Age in milliseconds after which the delete policy removes a closed segment; -1 means no limit.");

    public long RetentionBytes { get; init; } = Read.Removal.Topic("log.retention.bytes").Long("retention.bytes", -1, null,
        "Partition size in bytes above which the delete policy removes the oldest closed segments; -1 means no limit.");

    private readonly (bool Compact, bool Delete) _cleanup = CleanupOf(Read.Removal.Topic("log.cleanup.policy").List("cleanup.policy", "delete", ListOf(true, false, "compact", "delete"),
        "Cleanup of old records: delete removes segments past the retention limits, and compact keeps the latest record of each key. The two can be combined. An empty list keeps all records."));

    public long FlushMessages { get; init; } = Read.Protective.Topic("log.flush.interval.messages").Long("flush.messages", long.MaxValue, AtLeast(1),
        "Number of records after which the log is flushed to disk. With 1, every acknowledged write survives a power failure. With the largest value, no response waits for a flush.");

    public long FlushMs { get; init; } = Read.Protective.Topic("log.flush.interval.ms",
            Fallback("log.flush.scheduler.interval.ms", ConfigType.Long, 1, long.MaxValue, null, "Default of flush.ms if log.flush.interval.ms is not set. Apache Kafka also uses it as the interval between flush checks. This broker flushes each log at its own deadline."))
        .Long("flush.ms", long.MaxValue, AtLeast(0),
            "Time in milliseconds after which the log is flushed to disk, if flush.messages has not caused that sooner.");

    public long FileDeleteDelayMs { get; init; } = Read.Topic("log.segment.delete.delay.ms").Long("file.delete.delay.ms", 60_000, AtLeast(0),
        "Delay in milliseconds between removing a file from the log and deleting it from disk.");

    public int MinInsyncReplicas { get; init; } = Read.Protective.Topic("min.insync.replicas").Int("min.insync.replicas", 1, AtLeast(1),
        "Minimum number of in-sync replicas, including the leader, required to accept a write with acks=all.");

    public TimestampType MessageTimestampType { get; init; } = TimestampTypeOf(Read.Removal.Topic("log.message.timestamp.type").Text("message.timestamp.type", "CreateTime", OneOf("CreateTime", "LogAppendTime"),
        "Source of record timestamps. CreateTime keeps the producer's timestamp. LogAppendTime replaces it with the broker's time."));

    public long MessageTimestampBeforeMaxMs { get; init; } = Read.Topic("log.message.timestamp.before.max.ms").Long("message.timestamp.before.max.ms", long.MaxValue, AtLeast(0),
        "Maximum time in milliseconds that a record's timestamp can be behind the broker's clock. Older records are rejected. Not used with LogAppendTime.");

    public long MessageTimestampAfterMaxMs { get; init; } = Read.Topic("log.message.timestamp.after.max.ms").Long("message.timestamp.after.max.ms", 3_600_000, AtLeast(0),
        "Maximum time in milliseconds that a record's timestamp can be ahead of the broker's clock. Later records are rejected. Not used with LogAppendTime.");

    public int MaxMessageBytes { get; init; } = Read.Topic("message.max.bytes").Int("max.message.bytes", 1_048_588, AtLeast(0),
        "Maximum size in bytes, after compression, of a record batch that a producer can write.");

    public int MaxDecompressedMessageBytes { get; init; } = Read.Topic("max.decompressed.message.bytes").Int("max.decompressed.message.bytes", 2_147_483_639, AtLeast(1),
        "Maximum decompressed size in bytes of a record in a compressed batch. The broker checks it during streaming decompression.");

    /// <summary>Null keeps the producer's codec.</summary>
    public Codec? CompressionType { get; init; } = CompressionTypeOf(Read.Topic("compression.type").Text("compression.type", "producer", OneOf("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"),
        "Codec for stored batches: uncompressed, gzip, snappy, lz4 or zstd. The value producer keeps the producer's codec."));

    public int CompressionGzipLevel { get; init; } = Read.Topic("compression.gzip.level").Int("compression.gzip.level", -1, BetweenOr(1, 9, -1),
        "Level used when compression.type is gzip; -1 is the codec's own default.");

    public int CompressionLz4Level { get; init; } = Read.Topic("compression.lz4.level").Int("compression.lz4.level", 9, Between(1, 17),
        "Level used when compression.type is lz4.");

    public int CompressionZstdLevel { get; init; } = Read.Topic("compression.zstd.level").Int("compression.zstd.level", 3, Between(-131072, 22),
        "Level used when compression.type is zstd.");

    public double MinCleanableDirtyRatio { get; init; } = Read.Removal.Topic("log.cleaner.min.cleanable.ratio").Number("min.cleanable.dirty.ratio", 0.5, Between(0, 1),
        "Fraction of uncompacted data in a log at which compaction starts. A lower value saves disk space but compacts more often.");

    public long DeleteRetentionMs { get; init; } = Read.Removal.Topic("log.cleaner.delete.retention.ms").Long("delete.retention.ms", 86_400_000, AtLeast(0),
        "Time in milliseconds that a compacted topic keeps tombstones. A consumer that reads the whole log within this time sees every deletion.");

    public long MinCompactionLagMs { get; init; } = Read.Removal.Topic("log.cleaner.min.compaction.lag.ms").Long("min.compaction.lag.ms", 0, AtLeast(0),
        "Minimum age in milliseconds before a record can be compacted.");

    public long MaxCompactionLagMs { get; init; } = Read.Removal.Topic("log.cleaner.max.compaction.lag.ms").Long("max.compaction.lag.ms", long.MaxValue, AtLeast(1),
        "Age in milliseconds at which a record becomes eligible for compaction, even if the dirty ratio is low.");

    public long DeliveryDelayMs { get; init; } = Read.Removal.Topic().Long("delivery.delay.ms", -1, Between(-1, CenturyMs),
        "Time in milliseconds after its timestamp until a record is visible to consumers; -1 disables the delay. A delayed record also holds back the records after it. Not in Apache Kafka.");

    /// <summary>Dead letters keep the timestamps of their records, so retention counts from the time of the write.</summary>
    public bool TakesDeadLetters { get; init; } = Read.Removal.Topic().Bool(DeadLettersSetting, false,
        "Whether share groups can use this topic as a dead-letter topic (KIP-1191).");

    public bool UncleanLeaderElectionEnable { get; init; } = Read.Protective.Topic("unclean.leader.election.enable").Bool("unclean.leader.election.enable", false,
        "Whether a replica outside the ISR can become leader if no in-sync replica is available. Such an election can lose records.");

    public ThrottledReplicas LeaderThrottledReplicas { get; init; } = ThrottledReplicas.From(Read.Topic().List("leader.replication.throttled.replicas", "", ThrottledReplicas.Rule,
        "Replicas throttled on the leader side, as partition:broker pairs, or * for all replicas of the topic."));

    public ThrottledReplicas FollowerThrottledReplicas { get; init; } = ThrottledReplicas.From(Read.Topic().List("follower.replication.throttled.replicas", "", ThrottledReplicas.Rule,
        "Replicas throttled on the follower side, as partition:broker pairs, or * for all replicas of the topic."));

    /// <summary>Whether cleanup.policy contains compact.</summary>
    public bool CleanupCompact { get => _cleanup.Compact; init => _cleanup.Compact = value; }

    /// <summary>Whether cleanup.policy contains delete.</summary>
    public bool CleanupDelete { get => _cleanup.Delete; init => _cleanup.Delete = value; }

    /// <summary>Suspends retention and compaction, because a stored setting that decides them cannot be read.</summary>
    internal bool KeepsAllRecords { get; init; }

    /// <summary>Whether the log stores the ends that it has lost, because its readers give out ids. It is no setting.</summary>
    internal bool KeepsLostEnds { get; init; }

    /// <summary>The time at which seed data was loaded, in ms since 1970, or 0. It is no setting. No record's age counts from an earlier time.</summary>
    internal long LoadedAtMs { get; init; }

    /// <summary>A size below <see cref="SegmentBytes"/> at which the active segment is closed. It is no setting, and does not limit batches.</summary>
    internal int? EarlyRollBytes { get; init; }

    /// <summary>The size at which the active segment is closed.</summary>
    internal int RollBytes => EarlyRollBytes ?? SegmentBytes;

    /// <summary>The age at which the active segment is closed, so that compaction reaches its records in time.</summary>
    public long MaxSegmentMs => CleanupCompact && MaxCompactionLagMs > 0 ? Math.Min(MaxCompactionLagMs, SegmentMs) : SegmentMs;

    /// <summary>The level for recompression if <see cref="CompressionType"/> names a codec with levels, else -1.</summary>
    public int CompressionLevel => CompressionType switch
    {
        Codec.Gzip => CompressionGzipLevel,
        Codec.Lz4 => CompressionLz4Level,
        Codec.Zstd => CompressionZstdLevel,
        _ => -1,
    };

    private static ConfigSynonym Fallback(string name, ConfigType type, long unitMs, object? @default, ConfigRule? rule, string description) =>
        new(name, unitMs) { Definition = new ConfigDefinition(name, type, @default, rule, description) };

    private static (bool Compact, bool Delete) CleanupOf(string[] policies) => (policies.Contains("compact"), policies.Contains("delete"));

    private static TimestampType TimestampTypeOf(string name) => name == "LogAppendTime" ? TimestampType.LogAppendTime : TimestampType.CreateTime;

    private static Codec? CompressionTypeOf(string name) => name switch
    {
        "uncompressed" => Codec.None,
        "gzip" => Codec.Gzip,
        "snappy" => Codec.Snappy,
        "lz4" => Codec.Lz4,
        "zstd" => Codec.Zstd,
        _ => null,
    };
}
