using Compat.Log.Configuration;
using static Compat.Brokers.Configuration.Definitions.Definition;
using static Compat.Log.Configuration.ConfigRule;

namespace Compat.Brokers.Configuration.Definitions;

/// <summary>Where records are and how long they stay.</summary>
internal static class LogSettings
{
    /// <summary>The heading of the group in the documentation.</summary>
    public const string Title = "Logs";

    /// <summary>The settings of the group.</summary>
    public static ConfigDefinition[] All() =>
    [
        List("log.dir", "/tmp/kafka-logs", ListOf(false, false), "Directory for log data. Used if log.dirs is not set."),
        List("log.dirs", null, ListOf(false, true), "Comma-separated directories for log data. If not set, log.dir is used."),
        List("cordoned.log.dirs", "", ListOf(true, true), "Entries of log.dirs that accept no new replicas, or * for all entries.").PerBroker(),
        TopicDefault("log.segment.bytes"),
        TopicDefault("log.roll.ms").Unset(),
        Int("log.roll.hours", "168", AtLeast(1), "Age in hours at which the active segment is closed. log.roll.ms takes precedence."),
        TopicDefault("log.roll.jitter.ms").Unset(),
        Int("log.roll.jitter.hours", "0", AtLeast(0), "Maximum random time in hours subtracted from the age at which a segment is closed. log.roll.jitter.ms takes precedence."),
        TopicDefault("log.retention.ms").Unset(),
        Int("log.retention.minutes", null, null, "Age in minutes after which closed segments are deleted. log.retention.ms takes precedence."),
        Int("log.retention.hours", "168", null, "Age in hours after which closed segments are deleted. log.retention.ms and log.retention.minutes take precedence."),
        TopicDefault("log.retention.bytes"),
        Long("log.retention.check.interval.ms", "300000", AtLeast(1), "Interval in milliseconds between checks for segments to delete."),
        TopicDefault("log.cleanup.policy"),
        TopicDefault("log.index.size.max.bytes"),
        TopicDefault("log.index.interval.bytes"),
        TopicDefault("log.flush.interval.messages"),
        TopicDefault("log.segment.delete.delay.ms"),
        Long("log.flush.scheduler.interval.ms", "9223372036854775807", null, "Default of flush.ms if log.flush.interval.ms is not set. Apache Kafka also uses it as the interval between flush checks. This broker flushes each log at its own deadline."),
        TopicDefault("log.flush.interval.ms").Unset(),
        Int("log.flush.offset.checkpoint.interval.ms", "60000", AtLeast(0), "Interval in milliseconds between checkpoints of the recovery points."),
        Int("log.flush.start.offset.checkpoint.interval.ms", "60000", AtLeast(0), "Interval in milliseconds between checkpoints of the log start offsets."),
        TopicDefault("log.preallocate"),
        TopicDefault("min.insync.replicas"),
        TopicDefault("log.message.timestamp.type"),
        TopicDefault("log.message.timestamp.before.max.ms"),
        TopicDefault("log.message.timestamp.after.max.ms"),
        Long("log.dir.failure.timeout.ms", "30000", AtLeast(1), "Timeout in milliseconds for reporting a failed log directory. The broker stops when it expires."),
        Long("log.initial.task.delay.ms", "30000", AtLeast(0), "Delay in milliseconds between startup and the first run of background log tasks.").Internal(),
        TopicDefault("message.max.bytes"),
        TopicDefault("max.decompressed.message.bytes"),
        TopicDefault("compression.type"),
        TopicDefault("compression.gzip.level"),
        TopicDefault("compression.lz4.level"),
        TopicDefault("compression.zstd.level"),
        Bool("log.cleaner.enable", "true", "Whether log compaction runs. If false, compacted topics keep growing, including the internal topics."),
        Int("log.cleaner.threads", "1", AtLeast(0), "Number of logs compacted in parallel. A change at run time can at most double or halve it.").ClusterWide(),
        Number("log.cleaner.io.max.bytes.per.second", "1.7976931348623157E308", null, "Maximum bytes per second that compaction reads and writes.").ClusterWide(),
        Long("log.cleaner.dedupe.buffer.size", "134217728", null, "Maximum memory in bytes for compaction's key maps, across all threads. Each key uses 24 bytes. A log with more keys is compacted in several passes.").ClusterWide(),
        Int("log.cleaner.io.buffer.size", "524288", AtLeast(0), "Memory in bytes for compaction's read and write buffers, across all threads.").ClusterWide(),
        Number("log.cleaner.io.buffer.load.factor", "0.9", null, "Maximum load factor of compaction's key map, from 0 to 1.").ClusterWide(),
        Long("log.cleaner.backoff.ms", "15000", AtLeast(0), "Time in milliseconds that the cleaner waits after it finds no log to compact.").ClusterWide(),
        TopicDefault("log.cleaner.min.cleanable.ratio"),
        TopicDefault("log.cleaner.delete.retention.ms"),
        TopicDefault("log.cleaner.min.compaction.lag.ms"),
        TopicDefault("log.cleaner.max.compaction.lag.ms"),
    ];
}
