using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>
/// The features of KIP-584 that this broker has. A feature that clients or other brokers could rely on is listed only
/// once it works, because a finalized level is a promise: share groups and streams groups are not in here yet.
/// </summary>
public static class FeatureCatalog
{
    /// <summary>The feature that says how the quorum's voters are known (KIP-853); kept by the quorum itself.</summary>
    public const string KRaftVersion = "kraft.version";

    /// <summary>The feature that keeps which replicas outside the ISR may lead without loss (KIP-966).</summary>
    public const string EligibleLeaderReplicas = "eligible.leader.replicas.version";

    /// <summary>The version of the transaction protocol that clients and coordinators speak (KIP-890).</summary>
    public const string TransactionVersion = "transaction.version";

    /// <summary>The protocol of groups whose partitions the broker assigns (KIP-848).</summary>
    public const string GroupVersion = "group.version";

    /// <summary>Whether there are share groups (KIP-932), and dead letters from level 2 on (KIP-1191).</summary>
    public const string ShareVersion = "share.version";

    /// <summary>The protocol of Kafka Streams applications whose tasks the broker assigns (KIP-1071).</summary>
    public const string StreamsVersion = "streams.version";

    /// <summary>The levels of kraft.version that this node has as a voter.</summary>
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
    /// False for a record that would turn on what is not in here: the tool that formatted the directory may support more, and a cluster whose first
    /// controller is this broker begins without it.
    /// </summary>
    public static bool MayBegin(MetadataRecord record) => record.Message is not FeatureLevelRecord feature || Supported.ContainsKey(feature.Name);

    /// <summary>True if there is a feature of a name.</summary>
    public static bool IsKnown(string feature) => Supported.ContainsKey(feature);

    /// <summary>The record that sets the level of a feature.</summary>
    internal static MetadataRecord ToRecord(string feature, short level) => new(new FeatureLevelRecord { Name = feature, FeatureLevel = level }, 0);
}
