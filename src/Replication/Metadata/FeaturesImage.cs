using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>The feature levels that the cluster has agreed on. Immutable.</summary>
/// <param name="MetadataVersion">The level of metadata.version; null before its first record.</param>
/// <param name="Finalized">The levels above 0 of the other features that are kept in the log, by name.</param>
public sealed record FeaturesImage(MetadataVersion? MetadataVersion, SortedMap<string, short> Finalized)
{
    /// <summary>No finalized features.</summary>
    public static FeaturesImage Empty { get; } = new(null, SortedMap<string, short>.Empty);

    /// <summary>The metadata version, or the latest one while the log has none.</summary>
    public MetadataVersion EffectiveMetadataVersion => MetadataVersion ?? Metadata.MetadataVersion.Latest;

    /// <summary>The level of a feature, 0 if it is not enabled.</summary>
    public short LevelOf(string feature) => feature == Metadata.MetadataVersion.FeatureName
        ? MetadataVersion?.Level ?? 0
        : Finalized.GetValueOrDefault(feature);

    /// <summary>Describes the finalized levels that this broker does not support, and the command that lets it register.</summary>
    /// <param name="cluster">Supplies the address for the command.</param>
    public string DescribeUnsupported(ClusterImage cluster)
    {
        KeyValuePair<string, short>[] missing =
        [
            .. Finalized.Append(new(Metadata.MetadataVersion.FeatureName, LevelOf(Metadata.MetadataVersion.FeatureName)))
                .Where(feature => !RangeOf(feature.Key).Contains(feature.Value)),
        ];
        if (missing.Length == 0)
        {
            return "this broker does not support the level of one of the cluster's features";
        }
        string levels = string.Join("; ", missing.Select(feature => $"{feature.Key} is at level {feature.Value} in this cluster, and this broker has {RangeOf(feature.Key)}"));
        string[] optional = [.. missing.Select(feature => feature.Key).Where(name => name != Metadata.MetadataVersion.FeatureName)];
        return optional.Length < missing.Length ? levels : $"{levels}. To let it in: {FeatureCommands.Disable(cluster, optional)}";
    }

    /// <summary>The image after a record.</summary>
    internal FeaturesImage Apply(FeatureLevelRecord record) => record.Name switch
    {
        Metadata.MetadataVersion.FeatureName => this with { MetadataVersion = new MetadataVersion(record.FeatureLevel) },
        // The quorum keeps kraft.version in control records; a feature record of it is a mistake to be ignored (KAFKA-18979).
        FeatureCatalog.KRaftVersion => this,
        _ => this with { Finalized = record.FeatureLevel == 0 ? Finalized.Remove(record.Name) : Finalized.SetItem(record.Name, record.FeatureLevel) },
    };

    private static VersionRange RangeOf(string feature) => FeatureCatalog.Supported.GetValueOrDefault(feature) ?? new VersionRange(0, 0);
}
