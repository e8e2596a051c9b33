using System.Collections.Immutable;
using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>The configurations kept in the metadata log, by resource. Immutable.</summary>
/// <param name="ByResource">Values by name for each resource that has any of its own.</param>
public sealed record ConfigurationsImage(
    PersistentMap<ConfigResource, ImmutableSortedDictionary<string, string>> ByResource)
{
    /// <summary>The minimum number of in-sync replicas for an acks=all write.</summary>
    internal const string MinInsyncReplicasName = "min.insync.replicas";

    /// <summary>The min.insync.replicas of a topic for which <see cref="HasDefaultMinimum"/> is true.</summary>
    internal const int DefaultMinimum = 2;

    /// <summary>A resource without values of its own.</summary>
    public static ImmutableSortedDictionary<string, string> None { get; } =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>No configurations.</summary>
    public static ConfigurationsImage Empty { get; } =
        new(PersistentMap<ConfigResource, ImmutableSortedDictionary<string, string>>.Empty);

    /// <summary>Whether any topic sets flush.messages=1.</summary>
    public bool HasDurableTopic => DurableTopicCount > 0;

    internal int DurableTopicCount { get; init; }

    /// <summary>The topics that have <see cref="DefaultMinimum"/>, as keys. <see cref="Of"/> omits that value, so nothing copies it as a topic's own.</summary>
    internal PersistentMap<string, bool> TopicsWithDefaultMinimum { get; init; } = PersistentMap<string, bool>.Empty;

    /// <summary>Whether somebody has asked for the cluster-wide min.insync.replicas. Apache Kafka and releases before 0.12.0 do not record that.</summary>
    internal bool IsClusterMinimumExplicit { get; init; }

    /// <summary>The values that were set on a resource; empty if none were.</summary>
    public ImmutableSortedDictionary<string, string> Of(ConfigResource resource) =>
        ByResource.TryGetValue(resource, out ImmutableSortedDictionary<string, string>? values) ? values : None;

    /// <summary>Whether the controller has given a topic <see cref="DefaultMinimum"/>, which overrides the value of the brokers.</summary>
    internal bool HasDefaultMinimum(string topic) => TopicsWithDefaultMinimum.ContainsKey(topic);

    /// <summary>The record that gives a topic <see cref="DefaultMinimum"/>. Any other record of that setting replaces it.</summary>
    internal static MetadataRecord DefaultMinimumRecord(string topic) => new(
        new ConfigRecord
        {
            ResourceType = (sbyte)ConfigResourceType.Topic,
            ResourceName = topic,
            Name = MinInsyncReplicasName,
            Value = $"{DefaultMinimum}",
            IsImplicit = true,
        },
        0);
}
