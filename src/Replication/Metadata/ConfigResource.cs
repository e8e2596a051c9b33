using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>The resource types that have configurations, numbered as in requests and records.</summary>
public enum ConfigResourceType : sbyte
{
    /// <summary>An unknown type.</summary>
    Unknown = 0,

    /// <summary>A topic.</summary>
    Topic = 2,

    /// <summary>A broker by its id, or all of them by the empty name.</summary>
    Broker = 4,

    /// <summary>The loggers of a broker; not kept in the metadata log.</summary>
    BrokerLogger = 8,

    /// <summary>A subscription to metrics of clients (KIP-714).</summary>
    ClientMetrics = 16,

    /// <summary>A consumer, share or streams group.</summary>
    Group = 32,
}

/// <summary>A resource that has configurations.</summary>
/// <param name="Type">Its kind.</param>
/// <param name="Name">Its name; empty for the default of all brokers.</param>
public sealed record ConfigResource(ConfigResourceType Type, string Name)
{
    /// <summary>The resource of a topic.</summary>
    public static ConfigResource Topic(string name) => new(ConfigResourceType.Topic, name);

    /// <summary>The resource of one broker.</summary>
    public static ConfigResource Broker(int id) => new(ConfigResourceType.Broker, id.ToString());

    /// <summary>The resource whose values hold for all brokers that have none of their own.</summary>
    public static ConfigResource BrokerDefault { get; } = new(ConfigResourceType.Broker, "");

    /// <summary>The record that sets a value, or removes it if it is null.</summary>
    /// <param name="name">The setting.</param>
    /// <param name="value">Its value.</param>
    /// <param name="isExplicit">Whether somebody has asked for the value. Only the cluster-wide min.insync.replicas records that.</param>
    internal MetadataRecord ToRecord(string name, string? value, bool isExplicit = false) => new(
        new ConfigRecord
        {
            ResourceType = (sbyte)Type,
            ResourceName = Name,
            Name = name,
            Value = value,
            IsExplicit = isExplicit && value is not null && name == ConfigurationsImage.MinInsyncReplicasName && this == BrokerDefault,
        },
        0);
}
