using System.Globalization;
using Compat.Coordination.Groups.Consumer;
using Compat.Coordination.Groups.Share;
using Compat.Coordination.Groups.Streams;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Text.Settings;
using Compat.Wire.Records;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Coordination.Groups;

/// <summary>The settings of the group coordinator. A group that overrides settings gets its own instance.</summary>
public sealed record GroupCoordinatorConfig(SettingReader Read = default) : SettingSet
{
    /// <summary>The longest wait of a new member's JoinGroup, in milliseconds. A client that is still alive retries.</summary>
    public const int NewMemberJoinTimeoutMs = 5 * 60 * 1000;

    /// <summary>The program's default of group.initial.rebalance.delay.ms. Consumers that start together join within this time.</summary>
    public const int DevelopmentRebalanceDelayMs = 150;

    public IReadOnlyList<string> Protocols { get; init; } = Read.List("group.coordinator.rebalance.protocols", "classic,consumer,streams", ListOf(false, false, "consumer", "classic", "share", "streams"),
        "Enabled group protocols. The feature levels group.version, share.version and streams.version must also allow them.");

    public int CommitTimeoutMs { get; init; } = Read.Int("offsets.commit.timeout.ms", 5000, AtLeast(1),
        "Timeout in milliseconds for replicating an offset commit.");

    public short? OffsetsTopicReplicationFactor { get; init; } = Read.ShortIfSet("offsets.topic.replication.factor", InternalTopic.MaxDefaultReplicas, AtLeast(1),
        "Number of replicas of the offsets topic. If not set, it is the number of brokers, up to 3, and replicas are added as brokers join.");

    public int OffsetsTopicPartitions { get; init; } = Read.Int("offsets.topic.num.partitions", 50, AtLeast(1),
        "Number of partitions of the offsets topic. It cannot change once groups exist.");

    public int OffsetsTopicSegmentBytes { get; init; } = Read.Int("offsets.topic.segment.bytes", 104_857_600, AtLeast(1),
        "Segment size in bytes of the offsets topic. Small segments keep loading fast.");

    public CompressionType OffsetsTopicCompression { get; init; } = (CompressionType)Read.Int("offsets.topic.compression.codec", 0, null,
        "Compression codec id of the offsets topic: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.");

    public int OffsetMetadataMaxBytes { get; init; } = Read.Int("offset.metadata.max.bytes", 4096, null,
        "Maximum size in bytes of the metadata stored with a committed offset.");

    public long OffsetsRetentionMs { get; init; } = 60_000L * Read.Protective.Int("offsets.retention.minutes", 10_080, AtLeast(1),
        "Time in minutes after which the offsets of an empty group expire.");

    public long OffsetsRetentionCheckIntervalMs { get; init; } = ConfigTime.TimerMs(Read.Long("offsets.retention.check.interval.ms", 600_000, AtLeast(1),
        "Interval in milliseconds between checks for expired offsets."));

    public int MinSessionTimeoutMs { get; init; } = Read.Int("group.min.session.timeout.ms", 6000, null,
        "Minimum session timeout in milliseconds that a member can request.");

    public int MaxSessionTimeoutMs { get; init; } = Read.Int("group.max.session.timeout.ms", 1_800_000, null,
        "Maximum session timeout in milliseconds that a member can request.");

    public int InitialRebalanceDelayMs { get; init; } = Math.Max(0, Read.Int("group.initial.rebalance.delay.ms", 3000, null,
        "Time in milliseconds that a new group waits for more members before its first rebalance."));

    public int DisconnectedMemberTimeoutMs { get; init; } = Read.Int("group.disconnected.member.timeout.ms", -1, AtLeast(-1),
        "Time in milliseconds after which a new consumer replaces a dynamic member whose connections have all closed. "
        + "It applies only while one process runs all brokers. -1 waits for the member's session timeout, as Apache Kafka does.");

    public int MaxSize { get; init; } = Read.Int("group.max.size", int.MaxValue, AtLeast(1),
        "Maximum number of members in a group.");

    public ConsumerGroupConfig Consumer { get; init; } = new(Read);

    public ShareGroupConfig Share { get; init; } = new(Read);

    public StreamsGroupConfig Streams { get; init; } = new(Read);

    /// <summary>How <c>__consumer_offsets</c> is created.</summary>
    public InternalTopic DescribeTopic() => new(TopicName.ConsumerOffsets, OffsetsTopicPartitions, OffsetsTopicReplicationFactor, new Dictionary<string, string>
    {
        ["cleanup.policy"] = "compact",
        ["compression.type"] = "producer",
        ["segment.bytes"] = OffsetsTopicSegmentBytes.ToString(CultureInfo.InvariantCulture),
    });
}
