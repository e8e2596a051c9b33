using Compat.Client.Cluster;
using Compat.Replication.Metadata;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;
using Update = Compat.Wire.Messages.UpdateFeaturesRequest.FeatureUpdateKey;

namespace Compat.Tools.Features;

/// <summary>kafka-features.</summary>
internal static class FeaturesTool
{
    private const sbyte Upgrade = 1;
    private const sbyte SafeDowngrade = 2;
    private const sbyte UnsafeDowngrade = 3;

    public static Command Declare()
    {
        Option release = Option.Value("release-version", "RELEASE", "a Kafka release, such as 4.1 or 4.1-IV1");
        Option dryRun = Option.Flag("dry-run", "check the change without making it"), lossy = Option.Flag("unsafe", "allow the loss of metadata");
        Option[] levels =
            [release, Option.Value("feature", "NAME=LEVEL", "a feature and its new level").Repeated(), Option.Value("metadata", "RELEASE", "deprecated: sets only metadata.version")];
        return new(Dialect.Argparse, "Describes and changes the feature levels of a cluster.")
        {
            Options = [Connection.BootstrapServer(), Connection.BootstrapController(), Connection.CommandConfig(), Option.Output()],
            Subcommands =
            [
                new("describe", "Prints the supported and active levels.", DescribeAsync) { Options = [Option.Value("node-id", "ID", "the node to ask").Integer()] },
                new("upgrade", "Raises levels.", UpdateAsync) { Options = [.. levels, dryRun] },
                new("downgrade", "Lowers levels.", UpdateAsync) { Options = [.. levels, lossy, dryRun] },
                new("disable", "Sets features to level 0.", UpdateAsync) { Options = [Option.Value("feature", "NAME", "a feature").Repeated(), lossy, dryRun] },
                new("version-mapping", "Prints the default levels of a release.", run => PrintAsync(run, FeatureVersions.VersionMapping(run.Arguments.Text("release-version"))))
                {
                    Options = [release],
                },
                new("feature-dependencies", "Prints what feature levels require.", run => PrintAsync(run, run.Arguments.All("feature").SelectMany(FeatureVersions.Dependencies)))
                {
                    Options = [Option.Value("feature", "NAME=LEVEL", "a feature and its level").Repeated().Required()],
                },
            ],
            HelpExitCode = 0,
            DescribeParseError = error => $"Command line error: {error.Message}. Type --help for help.",
            OnFailure = AdminCalls.Report,
        };
    }

    /// <summary>Each line begins with NAME=LEVEL, and an indented one is a requirement of the line above.</summary>
    private static Task<int> PrintAsync(ToolRun run, IEnumerable<string> lines)
    {
        string? parent = null;
        foreach (string line in lines)
        {
            (string name, short level) = FeatureVersions.ParseFeature(line.Trim().Split(' ')[0]);
            run.Print(line, new() { ["feature"] = name, ["level"] = level, ["requiredBy"] = line[0] == ' ' ? parent : null });
            parent = line[0] == ' ' ? parent : name;
        }

        return Task.FromResult(0);
    }

    private static Task<KafkaClient> ConnectAsync(ToolRun run) => run.Arguments.Count("bootstrap-server", "bootstrap-controller") switch
    {
        0 => throw new ToolException("You must specify either --bootstrap-controller or --bootstrap-server."),
        1 => run.ConnectAsync(),
        _ => throw new ToolException("You cannot specify both --bootstrap-controller and --bootstrap-server."),
    };

    private static async Task<int> DescribeAsync(ToolRun run)
    {
        Destination node = run.Arguments.Int("node-id") switch
        {
            null => Destination.Any,
            < 0 and var id => throw new ToolException($"Invalid node id {id}: must be non-negative."),
            { } id => new Destination.Broker(id),
        };
        run.Call = "describeFeatures";
        KafkaClient client = await ConnectAsync(run);
        ApiVersionsResponse response = await client.SendAsync(node, new ApiVersionsRequest { ClientSoftwareName = KafkaClient.SoftwareName, ClientSoftwareVersion = run.Context.Version });
        ToolException.ThrowIfError(response.ErrorCode);
        long? epoch = response.FinalizedFeaturesEpoch < 0 ? null : response.FinalizedFeaturesEpoch;
        foreach (ApiVersionsResponse.SupportedFeatureKey feature in response.SupportedFeatures.OrderBy(each => each.Name, StringComparer.Ordinal))
        {
            short level = response.FinalizedFeatures.Find(each => each.Name == feature.Name)?.MaxVersionLevel ?? 0;
            run.Print(
                $"Feature: {feature.Name,-40}  SupportedMinVersion: {Name(feature.MinVersion),-15}  SupportedMaxVersion: {Name(feature.MaxVersion),-15}  "
                    + $"FinalizedVersionLevel: {Name(level),-15}  Epoch: {(epoch is null ? "-" : $"{epoch}")}",
                new()
                {
                    ["feature"] = feature.Name,
                    ["supportedMinVersion"] = feature.MinVersion,
                    ["supportedMaxVersion"] = feature.MaxVersion,
                    ["finalizedVersionLevel"] = level,
                    ["epoch"] = epoch,
                });

            string Name(short number) => feature.Name == MetadataVersion.FeatureName ? FeatureVersions.ReleaseName(number) ?? $"UNKNOWN {number}" : $"{number}";
        }

        return 0;
    }

    private static async Task<int> UpdateAsync(ToolRun run)
    {
        string verb = run.Arguments.Subcommand!.Name!;
        bool isDryRun = run.Arguments.Has("dry-run");
        sbyte type = verb == "upgrade" ? Upgrade : run.Arguments.Has("unsafe") ? UnsafeDowngrade : SafeDowngrade;
        List<Update> updates = ReadUpdates(run, verb);
        if (type == Upgrade && updates.Find(update => update.MaxVersionLevel < 1) is { } low)
        {
            throw new ToolException($"The upgradeType flag should be set to SAFE_DOWNGRADE or UNSAFE_DOWNGRADE when the provided maxVersionLevel:{low.MaxVersionLevel} is < 1.");
        }

        run.Call = "updateFeatures";
        KafkaClient client = await ConnectAsync(run);
        UpdateFeaturesResponse response = await client.SendAsync(Destination.Controller, client.Request(ApiKey.UpdateFeatures, version => new UpdateFeaturesRequest
        {
            TimeoutMs = client.RequestTimeoutMs,
            ValidateOnly = isDryRun,
            FeatureUpdates = updates.ConvertAll(each => version == 0
                ? new Update { Feature = each.Feature, MaxVersionLevel = each.MaxVersionLevel, AllowDowngrade = type != Upgrade }
                : new Update { Feature = each.Feature, MaxVersionLevel = each.MaxVersionLevel, UpgradeType = type }),
        }));
        int failures = 0;
        foreach (Update update in updates)
        {
            string? error = response.ErrorCode != ErrorCode.None ? ToolException.Of(response.ErrorCode, response.ErrorMessage).Message
                : response.Results.Find(each => each.Feature == update.Feature) is { ErrorCode: not ErrorCode.None } own ? ToolException.Of(own.ErrorCode, own.ErrorMessage).Message
                : null;
            string target = verb == "disable" ? "" : $" to {update.MaxVersionLevel}";
            run.Print(
                error is null ? $"{update.Feature} {(isDryRun ? "can be" : "was")} {verb}d{target}." : $"{(isDryRun ? "Can" : "Could")} not {verb} {update.Feature}{target}. {error}",
                new() { ["feature"] = update.Feature, ["level"] = update.MaxVersionLevel, ["error"] = error });
            failures += error is null ? 0 : 1;
        }

        return failures == 0 ? 0 : throw new ToolException($"{failures} out of {updates.Count} operation(s) failed.");
    }

    /// <summary>The new levels, sorted by feature.</summary>
    private static List<Update> ReadUpdates(ToolRun run, string verb)
    {
        ParsedArguments arguments = run.Arguments;
        List<Update> updates = [];
        if (verb != "disable" && arguments.Text("release-version") is { } release)
        {
            short level = arguments.Count("feature", "metadata") == 0
                ? FeatureVersions.ParseRelease(release)
                : throw new ToolException("Can not specify `release-version` with other feature flags.");
            Add(MetadataVersion.FeatureName, level);
            Array.ForEach(FeatureVersions.Names, name => Add(name, FeatureVersions.DefaultLevel(name, level)));
            updates.RemoveAll(update => verb == "upgrade" && update.MaxVersionLevel == 0);
        }
        else if (verb != "disable" && arguments.Text("metadata") is { } metadata)
        {
            run.Error.WriteLine(" `metadata` flag is deprecated and may be removed in a future release.");
            Add(MetadataVersion.FeatureName, FeatureVersions.ParseRelease(metadata));
        }

        foreach (string text in arguments.All("feature"))
        {
            (string name, short level) = verb == "disable" ? (text, default) : FeatureVersions.ParseFeature(text);
            Add(name, level);
        }

        updates.Sort((one, other) => string.CompareOrdinal(one.Feature, other.Feature));
        return updates.Count > 0 ? updates : throw new ToolException($"You must specify at least one feature to {verb}");

        void Add(string name, short level) => updates.Add(updates.Exists(update => update.Feature == name)
            ? throw new ToolException($"Feature {name} was specified more than once.")
            : new() { Feature = name, MaxVersionLevel = level });
    }
}
