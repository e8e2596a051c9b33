using System.Globalization;
using Compat.Brokers.Configuration;
using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Consumer;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire.Records;

namespace Compat.Brokers.Hosting;

/// <summary>What the group coordinator and its topic want to know of the configuration, in their own words.</summary>
internal static class GroupOptions
{
    public static GroupCoordinatorConfig From(ClassicGroupConfig config, ConsumerGroupsConfig consumers) => new()
    {
        Consumer = Consumer(consumers),
        InitialRebalanceDelayMs = Milliseconds(config.InitialRebalanceDelay),
        MinSessionTimeoutMs = config.MinSessionTimeoutMs,
        MaxSessionTimeoutMs = config.MaxSessionTimeoutMs,
        MaxSize = config.MaxSize,
        OffsetMetadataMaxBytes = config.OffsetMetadataMaxBytes,
        OffsetsRetentionMs = (long)config.OffsetsRetention.TotalMilliseconds,
        OffsetsRetentionCheckIntervalMs = (long)config.OffsetsRetentionCheckInterval.TotalMilliseconds,
        OffsetsTopicPartitions = config.OffsetsTopicPartitions,
        OffsetsTopicCompression = (CompressionType)config.OffsetsTopicCompressionCodec,
        CommitTimeoutMs = Milliseconds(config.CommitTimeout),
    };

    public static ConsumerGroupConfig Consumer(ConsumerGroupsConfig config) => new()
    {
        SessionTimeoutMs = config.SessionTimeout.Ms,
        HeartbeatIntervalMs = config.HeartbeatInterval.Ms,
        AssignmentIntervalMs = config.AssignmentInterval.Ms,
        MaxSize = config.MaxSize,
        Assignors = config.Assignors,
        MigrationPolicy = MigrationPolicyOf(config.MigrationPolicy),
    };

    public static AutoTopicOptions Topics(BrokerConfig config) => new()
    {
        Partitions = config.Values.IsSet("num.partitions") ? config.Topics.NumPartitions : null,
        ReplicationFactor = config.Values.IsSet("default.replication.factor") ? (short)config.Topics.ReplicationFactor : null,
        ReplicatesByDefault = config.Node.IsController && config.Quorum.HasOthers,
        Voters = config.Quorum.Voters.Count,
        InternalTopics = [OffsetsTopic(config), TransactionOptions.Topic(config), ShareOptions.Topic(config)],
    };

    private static InternalTopic OffsetsTopic(BrokerConfig config) => new(
        TopicName.ConsumerOffsets,
        config.Groups.OffsetsTopicPartitions,
        config.Values.IsSet("offsets.topic.replication.factor") ? config.Groups.OffsetsTopicReplicationFactor : null,
        new Dictionary<string, string>
        {
            ["cleanup.policy"] = "compact",
            ["compression.type"] = "producer",
            ["segment.bytes"] = config.Groups.OffsetsTopicSegmentBytes.ToString(CultureInfo.InvariantCulture),
        });

    // The setting's rule lets nothing else through.
    private static GroupMigrationPolicy MigrationPolicyOf(string name) => name.ToLowerInvariant() switch
    {
        "disabled" => GroupMigrationPolicy.Disabled,
        "upgrade" => GroupMigrationPolicy.Upgrade,
        "downgrade" => GroupMigrationPolicy.Downgrade,
        _ => GroupMigrationPolicy.Bidirectional,
    };

    private static int Milliseconds(TimeSpan time) => (int)time.TotalMilliseconds;
}
