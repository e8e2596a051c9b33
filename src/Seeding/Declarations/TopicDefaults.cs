using Compat.Brokers.Configuration;
using Compat.Log.Configuration;
using Compat.Operations.States;
using Compat.Replication.Metadata;
using Compat.Text.Settings;

namespace Compat.Seeding.Declarations;

/// <summary>Converts broker settings to the topic settings that they supply.</summary>
internal static class TopicDefaults
{
    /// <summary>Whether a broker setting is the default of a topic setting.</summary>
    public static bool IsDefault(string brokerSetting) =>
        TopicConfigs.Catalog.Declared.Any(definition => definition.Synonyms.Any(synonym => synonym.Name == brokerSetting));

    /// <summary>What the topics of a state inherited at its source.</summary>
    public static Dictionary<string, string> Of(SavedState state)
    {
        Dictionary<string, string> values = From(state.ClusterSettings);
        foreach ((string name, string value) in state.TopicDefaults ?? [])
        {
            values[name] = value;
        }

        return values;
    }

    /// <summary>
    /// What topics inherit after the missing ones of some cluster settings are set. Dynamic settings of single brokers do not count,
    /// so that they go on overriding the cluster settings that an undo brings back.
    /// </summary>
    public static Dictionary<string, string> Of(BrokerConfig config, MetadataImage image, Dictionary<string, string> added) =>
        From(config.Static, added, image.Configs.Of(ConfigResource.BrokerDefault));

    /// <summary>The value of <see cref="SavedState.TopicDefaults"/>; null if the cluster's settings suffice.</summary>
    public static Dictionary<string, string>? ToSave(BrokerConfig config, MetadataImage image)
    {
        var broker = new ConfigResource(ConfigResourceType.Broker, $"{config.Node.NodeId}");
        IReadOnlyDictionary<string, string> clusterSettings = image.Configs.Of(ConfigResource.BrokerDefault);
        Dictionary<string, string> ofCluster = From(clusterSettings);
        Dictionary<string, string> saved = [];
        foreach ((string name, string value) in From(config.Static, clusterSettings, image.Configs.Of(broker)))
        {
            bool isNeeded = ofCluster.TryGetValue(name, out string? other) ? other != value : BrokerDefaults.IsKept(name, value);
            if (isNeeded)
            {
                saved[name] = value;
            }
        }

        return saved.Count == 0 ? null : saved;
    }

    // A later layer overrides an earlier one.
    private static Dictionary<string, string> From(params IReadOnlyDictionary<string, string>[] layers)
    {
        Dictionary<string, string> values = [];
        foreach (IReadOnlyDictionary<string, string> layer in layers.Where(layer => layer.Count > 0))
        {
            foreach (ConfigDefinition definition in TopicConfigs.Catalog.Declared)
            {
                if (definition.Synonyms.FirstOrDefault(each => layer.ContainsKey(each.Name)) is { } synonym)
                {
                    values[definition.Name] = synonym.Convert(layer[synonym.Name]);
                }
            }
        }

        return values;
    }
}
