using Compat.Log.Configuration;
using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Replication.Controller;

/// <summary>The broker settings for creating and deleting topics, and the defaults of topic settings.</summary>
public record TopicDefaultsConfig(SettingReader Read = default) : SettingSet
{
    public bool DeleteTopicEnable { get; init; } = Read.Protective.Bool("delete.topic.enable", true,
        "Whether topics can be deleted. If false, the broker rejects DeleteTopics.");

    public bool AutoCreateEnable { get; init; } = Read.Bool("auto.create.topics.enable", true,
        "Whether the broker creates a missing topic when a client requests it.");

    public int DefaultPartitions { get; init; } = Read.Int("num.partitions", 1, AtLeast(1),
        "Default number of partitions for a new topic.");

    public short DefaultReplicationFactor { get; init; } = (short)Read.Protective.Int("default.replication.factor", 1, Between(1, short.MaxValue),
        "Default number of replicas for a new topic. On a node with both roles, it defaults to the number of configured controllers, up to 3.");

    /// <summary>The settings of a topic that sets nothing itself.</summary>
    public LogConfig Log { get; init; } = new(Read);
}
