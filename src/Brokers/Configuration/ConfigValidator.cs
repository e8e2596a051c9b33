using Compat.Brokers.Configuration.Description;
using Compat.Brokers.Configuration.Resources;
using Compat.Log.Configuration;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration;

/// <summary>Validates settings and computes effective values for the controller, from the definitions and the broker's configuration.</summary>
/// <param name="broker">The broker's configuration.</param>
public sealed class ConfigValidator(DynamicBrokerConfig broker) : IConfigValidator
{
    /// <inheritdoc/>
    public ApiError Validate(ConfigResource resource, IReadOnlyDictionary<string, string> values, IReadOnlyDictionary<string, string> existing)
    {
        BrokerConfig current = broker.Current;
        ConfigProblem? problem = resource.Type switch
        {
            ConfigResourceType.Topic => CheckRemoved(values, existing, current) ?? CheckTopic(values, existing, current),
            ConfigResourceType.Broker => CheckBroker(resource.Name.Length == 0, values, existing, current),
            ConfigResourceType.ClientMetrics => ResourceConfigChange.CheckClientMetrics(resource.Name, values),
            ConfigResourceType.Group => ResourceConfigChange.CheckGroup(resource.Name, values, current),
            _ => ConfigProblem.Request($"Unknown resource type {(sbyte)resource.Type}"),
        };
        return problem is { } found ? new ApiError(found.Code, found.Message) : ApiError.None;
    }

    /// <inheritdoc/>
    public bool IsList(ConfigResourceType type, string name) => DefinitionOf(type, name)?.Type == ConfigType.List;

    /// <inheritdoc/>
    public string? DefaultOf(MetadataImage image, ConfigResourceType type, string name) => DefinitionOf(type, name)?.Default;

    /// <inheritdoc/>
    public IReadOnlyList<EffectiveConfig> EffectiveTopicConfigs(IReadOnlyDictionary<string, string> topicValues, bool hasDefaultMinimum) =>
    [
        .. new ConfigDescriber(broker.Current).EffectiveTopic(topicValues, hasDefaultMinimum).Select(entry =>
            new EffectiveConfig(entry.Name, entry.VisibleValue, (sbyte)entry.Source, IsReadOnly: false, entry.IsSensitive)),
    ];

    /// <summary>Checks the name of a broker resource, which must be empty or this broker's id.</summary>
    internal static ConfigProblem? CheckBrokerName(string name, int nodeId) =>
        name.Length == 0 ? null : ConfigProblem.OfNodeId(name, nodeId, _ => $"Unexpected broker id, expected {nodeId}, but received {name}");

    private static ConfigProblem? CheckTopic(IReadOnlyDictionary<string, string> values, IReadOnlyDictionary<string, string> existing, BrokerConfig config)
    {
        return ResourceConfigChange.CheckTopic(UnreadSettings.WithoutUnchanged(values, existing, IsInvalid), config);

        static bool IsInvalid(string name, string value) =>
            DefinitionOf(ConfigResourceType.Topic, name) is not { } definition || definition.ProblemWith(value) is not null;
    }

    private static ConfigProblem? CheckBroker(
        bool isDefault, IReadOnlyDictionary<string, string> values, IReadOnlyDictionary<string, string> existing, BrokerConfig config)
    {
        // This is the only list in which Kafka refuses a repeated entry.
        const string Policy = "log.cleanup.policy";
        if (values.TryGetValue(Policy, out string? policy) && policy != existing.GetValueOrDefault(Policy) && BrokerConfigs.Catalog[Policy].HasRepetitions(policy))
        {
            return ConfigProblem.Request(new ConfigException(Policy, policy, "values must not be duplicated").Message);
        }

        return BrokerConfigChange.Check(isDefault, UnreadSettings.WithoutUnchanged(values, existing, IsInvalid), config);

        bool IsInvalid(string name, string value) => BrokerConfigChange.CheckAlone(isDefault, name, value) is not null;
    }

    // A topic that already has such a setting must stay changeable.
    private static ConfigProblem? CheckRemoved(IReadOnlyDictionary<string, string> values, IReadOnlyDictionary<string, string> existing, BrokerConfig config) =>
        !config.Network.ServesLegacyRequests && values.Keys.Except(existing.Keys).FirstOrDefault(TopicConfigs.IsRemoved) is { } name
            ? ConfigProblem.Config($"Unknown topic config name: {name}")
            : null;

    private static ConfigDefinition? DefinitionOf(ConfigResourceType type, string name)
    {
        ConfigCatalog? catalog = type switch
        {
            ConfigResourceType.Topic => TopicConfigs.Catalog,
            ConfigResourceType.Broker => BrokerConfigs.Catalog,
            ConfigResourceType.ClientMetrics => ClientMetricsConfig.Catalog,
            ConfigResourceType.Group => GroupConfigs.Catalog,
            _ => null,
        };
        return catalog is not null && catalog.TryGet(name, out ConfigDefinition? definition) ? definition : null;
    }
}
