using Compat.Replication.Metadata;
using Compat.Tools.Features;
using Compat.Wire.Messages;

namespace Compat.Tools.Storage;

/// <summary>The first records of a new cluster: its feature levels and SCRAM users.</summary>
internal sealed class BootstrapRecords
{
    private const short FirstLevelWithScram = 11;

    private readonly List<MetadataRecord> _records = [];

    /// <param name="release">The release whose defaults apply; null for the latest.</param>
    /// <param name="features">Levels as <c>NAME=LEVEL</c> that replace the defaults.</param>
    /// <param name="users">SCRAM arguments.</param>
    /// <param name="isDynamicQuorum">Whether the log stores the voters.</param>
    /// <exception cref="FormatException">An argument is wrong.</exception>
    public BootstrapRecords(string? release, IEnumerable<string> features, IEnumerable<string> users, bool isDynamicQuorum)
    {
        var given = new Dictionary<string, int>();
        foreach (string feature in features)
        {
            (string name, short level) = FeatureVersions.ParseFeature(feature);
            Check(name, level, release, isDynamicQuorum);
            if (!given.TryAdd(name, level))
            {
                throw new FormatException($"Feature {name} was specified more than once.");
            }
        }

        MetadataLevel = release is null ? (short)given.GetValueOrDefault(MetadataVersion.FeatureName, MetadataVersion.MaxLevel) : FeatureVersions.ParseRelease(release);
        AddFeature(MetadataVersion.FeatureName, MetadataLevel);

        // The quorum keeps kraft.version in control records.
        foreach (string name in FeatureVersions.Names.Where(name => name != FeatureCatalog.KRaftVersion).Order(StringComparer.Ordinal))
        {
            AddFeature(name, (short)given.GetValueOrDefault(name, FeatureVersions.DefaultLevel(name, MetadataLevel)));
        }

        foreach (string user in users)
        {
            _records.Add(MetadataLevel >= FirstLevelWithScram
                ? new MetadataRecord(ScramArgument.Parse(user), 0)
                : throw new FormatException($"SCRAM is only supported in metadata.version {FeatureVersions.ReleaseName(FirstLevelWithScram)} or later."));
        }
    }

    public short MetadataLevel { get; }

    public IReadOnlyList<MetadataRecord> Records => _records;

    /// <summary>The records in Kafka's words. Unlike Kafka, it hides salts and keys, because this line often ends up in a container's log.</summary>
    public override string ToString() =>
        $"BootstrapMetadata(records=[{string.Join(", ", _records.Select(record => $"ApiMessageAndVersion({Describe(record)} at version 0)"))}], "
        + $"metadataVersionLevel={MetadataLevel}, source=format command)";

    private static string? Describe(MetadataRecord record) => record.Message switch
    {
        FeatureLevelRecord feature => $"FeatureLevelRecord(name='{feature.Name}', featureLevel={feature.FeatureLevel})",
        UserScramCredentialRecord user =>
            $"UserScramCredentialRecord(name='{user.Name}', mechanism={user.Mechanism}, salt=[hidden], storedKey=[hidden], serverKey=[hidden], iterations={user.Iterations})",
        _ => null,
    };

    private static void Check(string name, short level, string? release, bool isDynamicQuorum)
    {
        const string DynamicQuorum = "controller.quorum.voters is empty and one of the flags --standalone, --initial-controllers, or --no-initial-controllers is used.";
        string? problem = !FeatureCatalog.IsKnown(name) ? $"Unsupported feature: {name}. Supported features are: {string.Join(", ", FeatureVersions.Names.Order(StringComparer.Ordinal))}"
            : name == MetadataVersion.FeatureName && release is not null ? "Use --release-version instead of --feature metadata.version=X to avoid ambiguity."
            : !FeatureVersions.Exists(name, level) ? $"No feature:{name} with feature level {level}"
            : name == FeatureCatalog.KRaftVersion && isDynamicQuorum != (level > 0) ? $"Cannot set kraft.version to {level} {(isDynamicQuorum ? "if" : "unless")} {DynamicQuorum}"
            : null;
        if (problem is not null)
        {
            throw new FormatException(problem);
        }
    }

    private void AddFeature(string name, short level)
    {
        if (FeatureVersions.NeededMetadataLevel(name, level) is var needed && needed > MetadataLevel)
        {
            throw new FormatException($"{name} could not be set to {level} because it depends on metadata.version level {needed}");
        }

        if (level > 0)
        {
            _records.Add(new MetadataRecord(new FeatureLevelRecord { Name = name, FeatureLevel = level }, 0));
        }
    }
}
