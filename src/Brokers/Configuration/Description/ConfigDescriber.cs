using Compat.Brokers.Configuration.Sources;
using Compat.Log.Configuration;
using Compat.Replication.Metadata;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration.Description;

/// <summary>Lists a resource's settings with their effective values and sources, ordered by name.</summary>
/// <param name="broker">The broker's configuration.</param>
internal sealed class ConfigDescriber(BrokerConfig broker)
{
    /// <summary>
    /// A topic's settings for DescribeConfigs. As in Kafka, broker synonyms that precede the one in the topic's unit are omitted:
    /// if only <c>log.retention.hours</c> is set, <c>retention.ms</c> counts as a default.
    /// </summary>
    /// <param name="own">The topic's overrides.</param>
    /// <param name="hasDefaultMinimum">Whether it has the controller's default for min.insync.replicas.</param>
    public IEnumerable<ConfigEntry> Topic(IReadOnlyDictionary<string, string> own, bool hasDefaultMinimum = false) => EffectiveTopic(own, hasDefaultMinimum).Select(entry =>
    {
        int set = entry.Source == ConfigSource.Topic ? 1 : 0;
        string? sameUnit = entry.Definition?.Synonyms.Select(synonym => synonym.Name).FirstOrDefault();
        return entry with { Chain = [.. entry.Chain.Take(set), .. entry.Chain.Skip(set).SkipWhile(value => value.Name != sameUnit)] };
    });

    /// <summary>A topic's settings with all their synonyms, for CreateTopics.</summary>
    /// <param name="own">The topic's overrides.</param>
    /// <param name="hasDefaultMinimum">Whether it has the controller's default for min.insync.replicas.</param>
    public IEnumerable<ConfigEntry> EffectiveTopic(IReadOnlyDictionary<string, string> own, bool hasDefaultMinimum = false) =>
        Described(TopicConfigs.Catalog, own, ConfigSource.Topic)
            .Select(entry => hasDefaultMinimum && entry.Name == ConfigurationsImage.MinInsyncReplicasName ? WithDefaultMinimum(entry) : entry);

    /// <summary>A group's settings.</summary>
    /// <param name="own">The group's overrides.</param>
    public IEnumerable<ConfigEntry> Group(IReadOnlyDictionary<string, string> own) =>
        Described(GroupConfigs.Catalog, own, ConfigSource.Group);

    /// <summary>The settings of a subscription to client metrics.</summary>
    /// <param name="own">The subscription's values.</param>
    public IEnumerable<ConfigEntry> ClientMetrics(IReadOnlyDictionary<string, string> own) =>
        ClientMetricsConfig.Catalog.Public.Select(definition => own.TryGetValue(definition.Name, out string? value)
            ? new ConfigEntry(definition.Name, definition, value, [new ConfigSynonymValue(definition.Name, value, ConfigSource.ClientMetrics)])
            : new ConfigEntry(definition.Name, definition, definition.Default, []));

    /// <summary>This broker's settings, including configured names that are unknown.</summary>
    public IEnumerable<ConfigEntry> Broker()
    {
        IEnumerable<string> unknown = broker.Static.Keys.Concat(broker.DynamicDefaults.Keys).Concat(broker.DynamicOwn.Keys)
            .Where(name => !BrokerConfigs.Catalog.Contains(name));
        IEnumerable<string> names = BrokerConfigs.Catalog.Public.Where(IsDescribed).Select(definition => definition.Name);
        return names.Concat(unknown).Distinct().Order(StringComparer.Ordinal).Select(BrokerEntry);
    }

    /// <summary>The dynamic defaults for all brokers.</summary>
    public IEnumerable<ConfigEntry> BrokerDefaults() => broker.DynamicDefaults.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair =>
        new ConfigEntry(pair.Key, SettingNames.Find(pair.Key), pair.Value, [new ConfigSynonymValue(pair.Key, pair.Value, ConfigSource.DynamicDefaultBroker)]));

    // Tools that manage topics remove an undeclared value whose source is the topic. They accept one of the broker.
    private static ConfigEntry WithDefaultMinimum(ConfigEntry entry)
    {
        string value = $"{ConfigurationsImage.DefaultMinimum}";
        IEnumerable<ConfigSynonymValue> defaults = entry.Chain.Where(each => each.Source == ConfigSource.Default);
        return entry with { Value = value, Chain = [new(entry.Name, value, ConfigSource.StaticBroker), .. defaults] };
    }

    /// <summary>Dynamic-only settings are listed only if they are set.</summary>
    private bool IsDescribed(ConfigDefinition definition) =>
        !definition.IsDynamicOnly || broker.DynamicOwn.ContainsKey(definition.Name) || broker.DynamicDefaults.ContainsKey(definition.Name);

    private ConfigEntry BrokerEntry(string name)
    {
        // Entries before the setting itself are synonyms of higher precedence, which do not supply its value.
        ConfigSynonymValue[] chain = [.. Chain(BrokerConfigs.SynonymsOf(name)).SkipWhile(value => value.Name != name)];
        ConfigDefinition? definition = SettingNames.Find(name);
        string? value = definition is null || !BrokerConfigs.Catalog.Contains(name) ? chain[0].Value : broker.Values.Text(name);
        return new ConfigEntry(name, definition, value, chain);
    }

    private IEnumerable<ConfigEntry> Described(ConfigCatalog catalog, IReadOnlyDictionary<string, string> own, ConfigSource source)
    {
        foreach (ConfigDefinition definition in catalog.All.Where(definition => !definition.IsInternal || own.ContainsKey(definition.Name)))
        {
            List<ConfigSynonymValue> chain = [.. Chain([.. definition.Synonyms.Select(synonym => synonym.Name)])];
            string? inherited = chain.Count == 0 ? definition.Default : Inherit(definition, chain[0]);
            if (chain.Count == 0 && source == ConfigSource.Group && definition.Default is not null)
            {
                chain.Add(new ConfigSynonymValue(definition.Name, definition.Default, ConfigSource.Default));
            }

            if (own.TryGetValue(definition.Name, out string? value))
            {
                chain.Insert(0, new ConfigSynonymValue(definition.Name, value, source));
            }

            yield return new ConfigEntry(definition.Name, definition, value ?? inherited, chain);
        }
    }

    private static string Inherit(ConfigDefinition definition, ConfigSynonymValue value) =>
        definition.Synonyms.First(synonym => synonym.Name == value.Name).Convert(value.Value);

    /// <summary>All values under any of the names, by precedence: first by source, then in the order of the names.</summary>
    private IEnumerable<ConfigSynonymValue> Chain(IReadOnlyList<string> names)
    {
        foreach ((IReadOnlyDictionary<string, string> values, ConfigSource source) in Layers())
        {
            foreach (string name in names)
            {
                if (values.TryGetValue(name, out string? value) && !(source == ConfigSource.StaticBroker && IsOwnDefault(name)))
                {
                    yield return new ConfigSynonymValue(name, value, source);
                }
            }
        }

        foreach (string name in names)
        {
            string? value = IsOwnDefault(name) ? broker.Static[name] : BrokerConfigs.Catalog.TryGet(name, out ConfigDefinition? definition) ? definition.Default : null;
            if (value is not null)
            {
                yield return new ConfigSynonymValue(name, value, ConfigSource.Default);
            }
        }
    }

    /// <summary>Whether a static value is this broker's replacement for Kafka's default. As in Kafka, setting node.id also sets broker.id.</summary>
    private bool IsOwnDefault(string name) =>
        broker.Static.ContainsKey(name) && broker.Origins.Find(name) is null && (name != "broker.id" || IsOwnDefault("node.id"));

    private (IReadOnlyDictionary<string, string> Values, ConfigSource Source)[] Layers() =>
    [
        (broker.DynamicOwn, ConfigSource.DynamicBroker),
        (broker.DynamicDefaults, ConfigSource.DynamicDefaultBroker),
        (broker.Static, ConfigSource.StaticBroker),
    ];
}
