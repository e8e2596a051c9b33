using System.Globalization;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Text.Settings;
using Compat.Wire.Records;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Coordination.Shares;

/// <summary>The settings of the share coordinator.</summary>
public sealed record ShareCoordinatorConfig(SettingReader Read = default) : SettingSet
{
    public int TopicPartitions { get; init; } = Read.Int("share.coordinator.state.topic.num.partitions", 50, AtLeast(1),
        "Number of partitions of the share state topic.");

    public short? TopicReplicationFactor { get; init; } = Read.ShortIfSet("share.coordinator.state.topic.replication.factor", InternalTopic.MaxDefaultReplicas, AtLeast(1),
        "Number of replicas of the share state topic.");

    public short TopicMinInsyncReplicas { get; init; } = Read.Short("share.coordinator.state.topic.min.isr", 2, AtLeast(1),
        "Minimum number of in-sync replicas for the share state topic.");

    public int TopicSegmentBytes { get; init; } = Read.Int("share.coordinator.state.topic.segment.bytes", 104_857_600, AtLeast(1),
        "Segment size in bytes of the share state topic.");

    public CompressionType Compression { get; init; } = (CompressionType)Read.Int("share.coordinator.state.topic.compression.codec", 0, null,
        "Compression codec id of the share state topic.");

    public long PruneIntervalMs { get; init; } = Read.Internal.Int("share.coordinator.state.topic.prune.interval.ms", 300_000, AtLeast(1),
        "Interval in milliseconds between deletions of obsolete share state.");

    public int UpdatesPerSnapshot { get; init; } = Read.Int("share.coordinator.snapshot.update.records.per.snapshot", 500, Between(0, 500),
        "Number of updates between snapshots of a share partition.");

    public int WriteTimeoutMs { get; init; } = Read.Int("share.coordinator.write.timeout.ms", 5000, AtLeast(1),
        "Timeout in milliseconds for replicating a write of share state.");

    /// <summary>How <c>__share_group_state</c> is created.</summary>
    public InternalTopic DescribeTopic() => new(TopicName.ShareGroupState, TopicPartitions, TopicReplicationFactor, new Dictionary<string, string>
    {
        // The coordinator deletes obsolete state itself. The broker's retention limits would delete the progress of idle groups.
        ["cleanup.policy"] = "delete",
        ["compression.type"] = "producer",
        ["min.insync.replicas"] = TopicMinInsyncReplicas.ToString(CultureInfo.InvariantCulture),
        ["retention.bytes"] = "-1",
        ["retention.ms"] = "-1",
        ["segment.bytes"] = TopicSegmentBytes.ToString(CultureInfo.InvariantCulture),
    });
}
