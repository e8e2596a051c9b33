using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>Decides UpdateFeatures (KIP-584): all updates of a request happen, or none.</summary>
internal sealed class UpdateFeatures(ControllerTurn turn)
{
    private const sbyte Upgrade = 1;
    private const sbyte SafeDowngrade = 2;
    private const sbyte UnsafeDowngrade = 3;

    private readonly List<MetadataRecord> _records = [];
    private short? _kraftVersion;

    /// <param name="turn">The turn.</param>
    /// <param name="request">The request.</param>
    /// <param name="version">Its version. Up to version 1, the response lists every feature.</param>
    public static Decision<UpdateFeaturesResponse> Decide(ControllerTurn turn, UpdateFeaturesRequest request, short version) =>
        new UpdateFeatures(turn).Decide(request, version);

    private Decision<UpdateFeaturesResponse> Decide(UpdateFeaturesRequest request, short version)
    {
        foreach (UpdateFeaturesRequest.FeatureUpdateKey update in request.FeatureUpdates)
        {
            // Version 0 has a flag in place of the type.
            sbyte type = version == 0 && update.AllowDowngrade ? SafeDowngrade : update.UpgradeType;
            if ((Update(update.Feature, update.MaxVersionLevel, type) ?? ProblemWithDependency(update, request)) is { } problem)
            {
                return Refuse(problem + DescribeMissingFeatures(request));
            }
        }
        // Last, because it takes effect at once.
        if (!request.ValidateOnly && _kraftVersion is { } level && turn.UpgradeKRaftVersion(level, false) is { } reason)
        {
            return Refuse(reason);
        }
        var response = new UpdateFeaturesResponse { ErrorMessage = null };
        if (version <= 1)
        {
            response.Results.AddRange(request.FeatureUpdates.Select(update =>
                new UpdateFeaturesResponse.UpdatableFeatureResult { Feature = update.Feature, ErrorMessage = null }));
        }
        return new Decision<UpdateFeaturesResponse>(request.ValidateOnly ? [] : _records, response);
    }

    private static Decision<UpdateFeaturesResponse> Refuse(string problem) => Decision<UpdateFeaturesResponse>.Unchanged(new()
    {
        ErrorCode = ErrorCode.InvalidUpdateVersion,
        ErrorMessage = $"The update failed for all features since the following feature had an error: {problem}",
    });

    /// <summary>
    /// Lists the requested features that this broker lacks, and the command that upgrades the others. <c>kafka-features upgrade --release-version</c> requests all
    /// features of a Kafka release.
    /// </summary>
    private string? DescribeMissingFeatures(UpdateFeaturesRequest request)
    {
        ILookup<bool, UpdateFeaturesRequest.FeatureUpdateKey> updates = request.FeatureUpdates
            .Where(update => update.MaxVersionLevel > 0 && FeatureCatalog.IsKnown(update.Feature))
            .ToLookup(update => FeatureCatalog.Supported.GetValueOrDefault(update.Feature)?.Contains(update.MaxVersionLevel) == true);
        return !updates[false].Any() || !updates[true].Any() ? null
            : $" Missing here: {string.Join(", ", updates[false].Select(update => $"{update.Feature}={update.MaxVersionLevel}"))}. For the others: "
                + $"{FeatureCommands.Upgrade(turn.Image.Cluster, updates[true].Select(update => (update.Feature, update.MaxVersionLevel)))}";
    }

    private string? Update(string feature, short level, sbyte type)
    {
        short current = feature == FeatureCatalog.KRaftVersion ? turn.KRaftVersion : turn.Image.Features.LevelOf(feature);
        string? problem = ProblemWith(feature, level, current, type);
        if (problem is not null)
        {
            return $"Invalid update version {level} for feature {feature}. {problem}";
        }
        if (feature == MetadataVersion.FeatureName && level < current)
        {
            problem = ProblemWithMetadataDowngrade(new MetadataVersion(current), new MetadataVersion(level), type);
            if (problem is not null)
            {
                return $"Unsupported metadata.version downgrade from {current} to {level}. {problem}";
            }
        }
        if (level == current)
        {
            return null;
        }
        if (feature == FeatureCatalog.KRaftVersion)
        {
            // The no-op record is committed after the quorum's own records, and the response waits for it.
            _kraftVersion = level;
            _records.Add(new MetadataRecord(new NoOpRecord(), 0));
            return turn.UpgradeKRaftVersion(level, true);
        }
        _records.AddRange(RecordsOf(feature, level));
        return null;
    }

    private IEnumerable<MetadataRecord> RecordsOf(string feature, short level)
    {
        var record = FeatureCatalog.ToRecord(feature, level);
        return feature != FeatureCatalog.EligibleLeaderReplicas ? [record]
            : level > 0 ? [.. EligibleReplicaConfigs.RecordsToEnable(turn), record]
            : [new MetadataRecord(new ClearElrRecord { TopicName = "" }, 0), record];
    }

    private string? ProblemWith(string feature, short level, short current, sbyte type)
    {
        if (type is not (Upgrade or SafeDowngrade or UnsafeDowngrade))
        {
            return "The controller does not support the given upgrade type.";
        }
        if (level < 0)
        {
            return "A feature version cannot be less than 0.";
        }
        if (ReasonNotSupported(feature, level) is { } reason)
        {
            return reason;
        }
        if (level < current && type == Upgrade)
        {
            return "Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade.";
        }
        if (level > current && type != Upgrade)
        {
            return "Can't downgrade to a newer version.";
        }
        return feature == FeatureCatalog.KRaftVersion && level < current ? "Can't downgrade the version of this feature."
            : !Exists(feature) ? $"Feature {feature} not found."
            : null;
    }

    private bool Exists(string feature) => FeatureCatalog.IsKnown(feature)
        || turn.Image.Features.LevelOf(feature) > 0
        || turn.Image.Cluster.Brokers.Values.Any(broker => broker.Features.ContainsKey(feature));

    private string? ReasonNotSupported(string feature, short level)
    {
        string? Check(string who, VersionRange? range) => range switch
        {
            null when level == 0 => null,
            null => $"{who} does not support this feature.",
            { } supported when supported.Contains(level) => null,
            { } supported => $"{who} only supports versions {supported}",
        };

        string? reason = Check("Local controller " + turn.Options.NodeId, FeatureCatalog.Supported.GetValueOrDefault(feature));
        foreach (BrokerRegistration broker in turn.Image.Cluster.Brokers.Values)
        {
            reason ??= Check("Broker " + broker.Id, broker.Features.GetValueOrDefault(feature));
        }
        foreach (int controller in turn.MetadataVersion.HasControllerRegistration ? OtherControllers() : [])
        {
            reason ??= turn.Image.Cluster.Controllers.TryGetValue(controller, out RegisterControllerRecord? registration)
                ? Check("Controller " + controller, RangeOf(registration, feature))
                : $"controller {controller} has not registered, and may not support this feature";
        }
        return reason;
    }

    private IEnumerable<int> OtherControllers() =>
        turn.Image.Cluster.Controllers.Keys.Union(turn.Voters).Where(id => id != turn.Options.NodeId);

    private static VersionRange? RangeOf(RegisterControllerRecord controller, string feature)
    {
        RegisterControllerRecord.ControllerFeature? found = controller.Features.FirstOrDefault(each => each.Name == feature);
        return found is null ? null : new VersionRange(found.MinSupportedVersion, found.MaxSupportedVersion);
    }

    private string? ProblemWithDependency(UpdateFeaturesRequest.FeatureUpdateKey update, UpdateFeaturesRequest request)
    {
        short metadataLevel = request.FeatureUpdates.FirstOrDefault(other => other.Feature == MetadataVersion.FeatureName)?.MaxVersionLevel
            ?? turn.MetadataVersion.Level;
        return update.Feature == FeatureCatalog.EligibleLeaderReplicas
            && update.MaxVersionLevel > 0
            && !new MetadataVersion(metadataLevel).HasEligibleLeaderReplicas
            ? $"{update.Feature} could not be set to {update.MaxVersionLevel} because it needs {MetadataVersion.FeatureName} {MetadataVersion.EligibleLeaderReplicasLevel}, and that is {metadataLevel}."
            : null;
    }

    private static string? ProblemWithMetadataDowngrade(MetadataVersion current, MetadataVersion target, sbyte type)
    {
        if (!MetadataVersion.HasMetadataChanged(current, target))
        {
            return null;
        }
        return type == UnsafeDowngrade
            ? "Unsafe metadata downgrade is not supported in this version."
            : "Refusing to perform the requested downgrade because it might delete metadata information.";
    }
}
