using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Description;
using Compat.Log;
using Compat.Log.Configuration;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Text.Settings;
using Compat.Wire.Messages;

namespace Compat.Brokers.Hosting;

/// <summary>A setting as DescribeConfigs returns it, without secrets, plus details that the response lacks.</summary>
public sealed class DescribedSetting(DescribeConfigsResponse.DescribeConfigsResourceResult entry, ConfigDefinition? definition, string? origin, string? inherited)
{
    /// <summary>The effective value, and all given values with the strongest first.</summary>
    public DescribeConfigsResponse.DescribeConfigsResourceResult Entry => entry;

    /// <summary>Null for an unknown name.</summary>
    public ConfigDefinition? Definition => definition;

    /// <summary>Where a static broker setting was given, such as a line of a file.</summary>
    public string? Origin => origin;

    /// <summary>The value that a topic would have without its override.</summary>
    public string? Inherited => inherited;
}

/// <content>Settings, disks and the controller.</content>
public sealed partial class ConsoleHost
{
    /// <summary>This broker's logs and their directories.</summary>
    public LogManager Logs => _parts.Logs;

    /// <summary>The active controller; -1 if this broker knows none.</summary>
    public int ControllerId => IsIsolated ? -1 : _parts.Quorum.Leader.LeaderId;

    /// <summary>Whether the quorum has been silent for a whole broker session, so that the metadata may be stale.</summary>
    public bool IsIsolated => _parts.Replication.Isolation.IsIsolated;

    /// <summary>The voters of the metadata quorum, as this broker last knew them.</summary>
    public IReadOnlyList<int> VoterIds => [.. _parts.Quorum.Describe().Voters.Select(voter => voter.NodeId).Order()];

    /// <summary>The effective settings of a topic.</summary>
    public LogConfig LogConfigOf(string topic)
    {
        MetadataImage image = Image;
        LogConfig config = image.Configs.Of(ConfigResource.Topic(topic)) is { Count: > 0 } own ? Config.OfTopic(own) : Config.Topics.Log;
        return TopicLogConfigs.WithDefaultMinimum(config, image, topic);
    }

    /// <summary>A topic's settings by name.</summary>
    public List<DescribedSetting> DescribeTopicSettings(string topic)
    {
        MetadataImage image = Image;
        ConfigDescriber describer = new(Config);
        bool hasDefaultMinimum = image.Configs.HasDefaultMinimum(topic);
        bool inheritsDefaultMinimum = image.Topics.TryGet(topic, out TopicImage? found) && DefaultMinimum.AppliesTo(image, found);
        Dictionary<string, ConfigEntry> inherited = describer.EffectiveTopic(ConfigurationsImage.None, inheritsDefaultMinimum).ToDictionary(entry => entry.Name);
        return [.. describer.EffectiveTopic(image.Configs.Of(ConfigResource.Topic(topic)), hasDefaultMinimum).Select(Describe)];

        DescribedSetting Describe(ConfigEntry entry)
        {
            // Without a chain, its source is the default. The console must not say that somebody has set it at the start.
            ConfigEntry shown = hasDefaultMinimum && entry.Name == ConfigurationsImage.MinInsyncReplicasName ? entry with { Chain = [] } : entry;
            return new DescribedSetting(shown.ToResult(true, false), entry.Definition, null, inherited.GetValueOrDefault(entry.Name)?.VisibleValue);
        }
    }

    /// <summary>This broker's settings by name.</summary>
    public List<DescribedSetting> DescribeBrokerSettings()
    {
        BrokerConfig config = Config;
        return
        [
            .. new ConfigDescriber(config).Broker().Select(entry => new DescribedSetting(
                entry.ToResult(true, false), entry.Definition, entry.Source == ConfigSource.StaticBroker ? config.Origins.Find(entry.Chain[0].Name) : null, null)),
        ];
    }
}
