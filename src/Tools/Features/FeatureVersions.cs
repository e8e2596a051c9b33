using Compat.Replication.Metadata;
using Compat.Tools.Framework;

namespace Compat.Tools.Features;

/// <summary>
/// Kafka's releases as levels of metadata.version, with the default level of each other feature. Wrong input is a <see cref="FormatException"/> with
/// Kafka's message.
/// </summary>
internal static class FeatureVersions
{
    private const short EligibleLeaderReplicasNeeds = 23;

    /// <summary>The features other than metadata.version, in the order that version-mapping prints them.</summary>
    public static string[] Names =>
    [
        FeatureCatalog.KRaftVersion, FeatureCatalog.TransactionVersion, FeatureCatalog.GroupVersion, FeatureCatalog.EligibleLeaderReplicas,
        FeatureCatalog.ShareVersion, FeatureCatalog.StreamsVersion,
    ];

    /// <summary>The names of the levels from <see cref="MetadataVersion.MinLevel"/> on.</summary>
    private static string[] Releases =>
        ("3.3-IV3 3.4-IV0 3.5-IV0 3.5-IV1 3.5-IV2 3.6-IV0 3.6-IV1 3.6-IV2 3.7-IV0 3.7-IV1 3.7-IV2 3.7-IV3 3.7-IV4 3.8-IV0 3.9-IV0 "
            + "4.0-IV0 4.0-IV1 4.0-IV2 4.0-IV3 4.1-IV0 4.1-IV1 4.2-IV0 4.2-IV1 4.3-IV0 4.4-IV0 4.4-IV1 4.4-IV2").Split(' ');

    /// <summary>The name of a level of metadata.version, such as 4.0-IV3; null if the level is unknown.</summary>
    public static string? ReleaseName(int level) => Releases.ElementAtOrDefault(level - MetadataVersion.MinLevel);

    /// <summary>The level of metadata.version for 4.0-IV1, or the last level of a release for 4.0 or 4.0.1.</summary>
    public static short ParseRelease(string release)
    {
        string name = string.Join('.', release.Split('.').Take(2));
        int index = Array.FindLastIndex(Releases, each => each == name || each.StartsWith($"{name}-", StringComparison.Ordinal));
        return index >= 0
            ? (short)(MetadataVersion.MinLevel + index)
            : throw new FormatException($"Unknown metadata.version '{release}'. Supported metadata.version are: {string.Join(", ", Releases)}");
    }

    /// <summary>Reads <c>NAME=LEVEL</c>.</summary>
    public static (string Name, short Level) ParseFeature(string text) =>
        text.Split('=', 2, StringSplitOptions.TrimEntries) is not [var name, var level] ? throw new FormatException($"Can't parse feature=level string {text}: equals sign not found.")
            : JavaText.TryParse(level, short.MinValue, short.MaxValue) is { } number ? (name, (short)number)
            : throw new FormatException($"Can't parse feature=level string {text}: unable to parse {level} as a short.");

    /// <summary>The level that a feature has in a new cluster of a metadata.version.</summary>
    public static short DefaultLevel(string feature, short metadataLevel) => (feature, metadataLevel) switch
    {
        (FeatureCatalog.TransactionVersion, >= 24) or (FeatureCatalog.ShareVersion, >= 31) => 2,
        (FeatureCatalog.KRaftVersion, >= 21) or (FeatureCatalog.GroupVersion, >= 22) or (FeatureCatalog.EligibleLeaderReplicas, >= 26)
            or (FeatureCatalog.ShareVersion, >= 28) or (FeatureCatalog.StreamsVersion, >= 29) => 1,
        _ => 0,
    };

    /// <summary>Whether a feature exists and has this level.</summary>
    public static bool Exists(string feature, short level) => FeatureCatalog.Supported.TryGetValue(feature, out VersionRange? range) && range.Contains(level);

    /// <summary>The lowest metadata.version that a feature level needs; 0 if it has no dependency.</summary>
    public static short NeededMetadataLevel(string feature, short level) => feature == FeatureCatalog.EligibleLeaderReplicas && level > 0 ? EligibleLeaderReplicasNeeds : (short)0;

    /// <summary>The lines of the command version-mapping. Without a release, they describe the latest.</summary>
    public static IEnumerable<string> VersionMapping(string? release)
    {
        short level = release is null ? MetadataVersion.MaxLevel : ParseRelease(release);
        return Names.Select(feature => $"{feature}={DefaultLevel(feature, level)}").Prepend($"{MetadataVersion.FeatureName}={level} ({release ?? ReleaseName(level)})");
    }

    /// <summary>The lines of the command feature-dependencies for one <c>NAME=LEVEL</c>.</summary>
    public static IEnumerable<string> Dependencies(string featureAndLevel)
    {
        if (featureAndLevel.Split('=') is not [var feature, var text])
        {
            throw new FormatException($"Invalid feature format: {featureAndLevel}. Expected format: 'feature=version' (e.g. 'group.version=1')");
        }

        short level = (short)(JavaText.TryParse(text, short.MinValue, short.MaxValue) ?? throw new FormatException($"Invalid version format: {text} for feature {feature}"));
        return feature == MetadataVersion.FeatureName
            ? [$"{feature}={level} ({ReleaseName(level) ?? throw new FormatException($"Unknown metadata.version {level}")}) has no dependencies."]
            : !FeatureCatalog.IsKnown(feature) ? throw new FormatException($"Unknown feature: {feature}")
            : !Exists(feature, level) ? throw new FormatException($"Feature level {level} is not supported for feature {feature}")
            : NeededMetadataLevel(feature, level) is > 0 and var needed ? [$"{feature}={level} requires:", $"    {MetadataVersion.FeatureName}={needed} ({ReleaseName(needed)})"]
            : [$"{feature}={level} has no dependencies."];
    }
}
