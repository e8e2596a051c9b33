using System.Globalization;
using static Compat.Log.Configuration.ConfigRule;
using static Compat.Log.Configuration.ConfigType;

namespace Compat.Log.Configuration;

// Settings for the format of records, for replication, and for features beyond one broker.
public static partial class TopicConfigs
{
    /// <summary>A century.</summary>
    private const long MaxDeliveryDelayMs = 3_155_760_000_000;

    private const string NoRemoteStorage = "remote storage is not supported";

    private static ConfigDefinition[] Records() =>
    [
        Define(TopicConfigNames.MaxMessageBytes, Int, "1048588", AtLeast(0), "message.max.bytes",
            "Maximum size in bytes, after compression, of a record batch that a producer can write."),
        Define(TopicConfigNames.MaxDecompressedMessageBytes, Int, "2147483639", AtLeast(1), "max.decompressed.message.bytes",
            "Maximum decompressed size in bytes of a record in a compressed batch. The broker checks it during streaming decompression."),
        Define(TopicConfigNames.CompressionType, ConfigType.String, "producer", OneOf("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"), "compression.type",
            "Codec for stored batches: uncompressed, gzip, snappy, lz4 or zstd. The value producer keeps the producer's codec."),
        Define(TopicConfigNames.CompressionGzipLevel, Int, "-1", BetweenOr(1, 9, -1), "compression.gzip.level",
            "Level used when compression.type is gzip; -1 is the codec's own default."),
        Define(TopicConfigNames.CompressionLz4Level, Int, "9", Between(1, 17), "compression.lz4.level",
            "Level used when compression.type is lz4."),
        Define(TopicConfigNames.CompressionZstdLevel, Int, "3", Between(-131072, 22), "compression.zstd.level",
            "Level used when compression.type is zstd."),
        Define(TopicConfigNames.MessageTimestampType, ConfigType.String, "CreateTime", OneOf("CreateTime", "LogAppendTime"), "log.message.timestamp.type",
            "Source of record timestamps. CreateTime keeps the producer's timestamp. LogAppendTime replaces it with the broker's time."),
        Define(TopicConfigNames.MessageTimestampBeforeMaxMs, Long, "9223372036854775807", AtLeast(0), "log.message.timestamp.before.max.ms",
            "Maximum time in milliseconds that a record's timestamp can be behind the broker's clock. Older records are rejected. Not used with LogAppendTime."),
        Define(TopicConfigNames.MessageTimestampAfterMaxMs, Long, "3600000", AtLeast(0), "log.message.timestamp.after.max.ms",
            "Maximum time in milliseconds that a record's timestamp can be ahead of the broker's clock. Later records are rejected. Not used with LogAppendTime."),
        Define(TopicConfigNames.DeliveryDelayMs, Long, "-1", Between(-1, MaxDeliveryDelayMs), "",
            "Time in milliseconds after its timestamp until a record is visible to consumers; -1 disables the delay. A delayed record also holds back the records after it. Not in Apache Kafka."),
    ];

    private static ConfigDefinition[] Replication() =>
    [
        Define(TopicConfigNames.MinInsyncReplicas, Int, "1", AtLeast(1), "min.insync.replicas",
            "Minimum number of in-sync replicas, including the leader, required to accept a write with acks=all."),
        Define(TopicConfigNames.UncleanLeaderElectionEnable, ConfigType.Boolean, "false", null, "unclean.leader.election.enable",
            "Whether a replica outside the ISR can become leader if no in-sync replica is available. Such an election can lose records."),
        Define(TopicConfigNames.LeaderReplicationThrottledReplicas, List, "", ThrottledReplicas, "",
            "Replicas throttled on the leader side, as partition:broker pairs, or * for all replicas of the topic."),
        Define(TopicConfigNames.FollowerReplicationThrottledReplicas, List, "", ThrottledReplicas, "",
            "Replicas throttled on the follower side, as partition:broker pairs, or * for all replicas of the topic."),
        Define(TopicConfigNames.ErrorsDeadLetterQueueGroupEnable, ConfigType.Boolean, "false", null, "",
            "Whether share groups can use this topic as a dead-letter topic (KIP-1191)."),
    ];

    private static ConfigDefinition[] Remote() =>
    [
        Define(TopicConfigNames.RemoteStorageEnable, ConfigType.Boolean, "false", null, "",
            "Whether closed segments are copied to remote storage. The broker rejects true while remote.log.storage.system.enable is false.").WithoutEffect(NoRemoteStorage),
        Define(TopicConfigNames.LocalRetentionMs, Long, "-2", AtLeast(-2), "log.local.retention.ms",
            "Age in milliseconds after which a copied segment is deleted from local disk; -2 uses retention.ms.").WithoutEffect(NoRemoteStorage),
        Define(TopicConfigNames.LocalRetentionBytes, Long, "-2", AtLeast(-2), "log.local.retention.bytes",
            "Size in bytes above which copied segments are deleted from local disk; -2 uses retention.bytes.").WithoutEffect(NoRemoteStorage),
        Define(TopicConfigNames.RemoteLogCopyDisable, ConfigType.Boolean, "false", null, "",
            "Whether copying to remote storage is disabled. Existing remote data stays readable.").WithoutEffect(NoRemoteStorage),
        Define(TopicConfigNames.RemoteCopyLagMs, Long, "0", AtLeast(-1), "log.remote.copy.lag.ms",
            "Age in milliseconds at which a closed segment can be copied; -1 uses the local retention time.").WithoutEffect(NoRemoteStorage),
        Define(TopicConfigNames.RemoteCopyLagBytes, Long, "-1", AtLeast(-1), "log.remote.copy.lag.bytes",
            "Bytes of newer local data required before a closed segment can be copied; -1 uses the local retention size.").WithoutEffect(NoRemoteStorage),
        Define(TopicConfigNames.RemoteLogDeleteOnDisable, ConfigType.Boolean, "false", null, "",
            "Whether remote data is deleted when remote storage is switched off for the topic.").WithoutEffect(NoRemoteStorage),
    ];

    /// <summary>Whether a topic's own settings have a part of its records in remote storage, which there is none of here.</summary>
    public static bool WantRemoteStorage(IReadOnlyDictionary<string, string> values) =>
        values.TryGetValue(TopicConfigNames.RemoteStorageEnable, out string? enable) && enable.Trim().Equals("true", StringComparison.OrdinalIgnoreCase);

    private static ConfigRule ThrottledReplicas => new("[partitionId]:[brokerId],[partitionId]:[brokerId],...", value =>
        value is string[] list && (string.Concat(list) == "*" || list.All(IsReplica))
            ? null
            : "must be the literal '*' or a list of replicas as [partitionId]:[brokerId],[partitionId]:[brokerId],...");

    private static bool IsReplica(string text)
    {
        int colon = text.IndexOf(':', StringComparison.Ordinal);
        return text.Length == 0 || (colon > 0 && IsId(text.AsSpan(0, colon)) && IsId(text.AsSpan(colon + 1)));

        static bool IsId(ReadOnlySpan<char> id) => int.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out _);
    }
}
