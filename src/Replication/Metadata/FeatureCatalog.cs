using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>The features (KIP-584) that this broker supports. A feature is listed only if it works, because clients and other brokers rely on a finalized level.</summary>
public static class FeatureCatalog
{
    /// <summary>The feature that determines how the quorum's voters are configured (KIP-853). The quorum stores it itself.</summary>
    public const string KRaftVersion = "kraft.version";

    /// <summary>The feature that tracks eligible leader replicas (KIP-966).</summary>
    public const string EligibleLeaderReplicas = "eligible.leader.replicas.version";

    /// <summary>The version of the transaction protocol that clients and coordinators speak (KIP-890).</summary>
    public const string TransactionVersion = "transaction.version";

    /// <summary>The protocol of groups whose partitions the broker assigns (KIP-848).</summary>
    public const string GroupVersion = "group.version";

    /// <summary>Whether there are share groups (KIP-932), and dead letters from level 2 on (KIP-1191).</summary>
    public const string ShareVersion = "share.version";

    /// <summary>The protocol of Kafka Streams applications whose tasks the broker assigns (KIP-1071).</summary>
    public const string StreamsVersion = "streams.version";

    /// <summary>The levels of kraft.version that this node supports as a voter.</summary>
    public static VersionRange KRaftVersions { get; } = new(0, 1);

    /// <summary>Supported levels by feature, sorted by name. Level 0 means that a feature is off.</summary>
    public static SortedMap<string, VersionRange> Supported { get; } =
        new Dictionary<string, VersionRange>
        {
            [EligibleLeaderReplicas] = new(0, 1),
            [GroupVersion] = new(0, 1),
            [KRaftVersion] = KRaftVersions,
            [MetadataVersion.FeatureName] = new(MetadataVersion.MinLevel, MetadataVersion.MaxLevel),
            [ShareVersion] = new(0, 2),
            [StreamsVersion] = new(0, 1),
            [TransactionVersion] = new(0, 2),
        }.ToSortedMap(feature => feature.Key, feature => feature.Value);

    /// <summary>
    /// False for a bootstrap record that enables an unsupported feature. The tool that formatted the directory may support more, and the cluster then starts without that
    /// feature.
    /// </summary>
    public static bool MayBegin(MetadataRecord record) => record.Message is not FeatureLevelRecord feature || Supported.ContainsKey(feature.Name);

    /// <summary>True if this broker supports the feature.</summary>
    public static bool IsKnown(string feature) => Supported.ContainsKey(feature);

    /// <summary>The record that sets the level of a feature.</summary>
    internal static MetadataRecord ToRecord(string feature, short level) => new(new FeatureLevelRecord { Name = feature, FeatureLevel = level }, 0);
}
