using System.Globalization;
using Compat.Brokers.Configuration.Sources;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration.Resources;

/// <summary>
/// Validates the dynamic settings of one broker or of all brokers (KIP-226). As in Apache Kafka, unknown names are accepted,
/// because plugins have their own settings.
/// </summary>
public static class BrokerConfigChange
{
    /// <summary>The problem with the settings, or null.</summary>
    /// <param name="isDefault">Whether they are for all brokers rather than for this one.</param>
    /// <param name="values">The dynamic settings after the change.</param>
    /// <param name="current">The current configuration.</param>
    public static ConfigProblem? Check(bool isDefault, IReadOnlyDictionary<string, string> values, BrokerConfig current) =>
        CheckNames(isDefault, values.Keys)
        ?? CheckValues(() =>
        {
            foreach ((string name, string value) in values)
            {
                Parse(name, value);
            }

            BrokerConfig changed = isDefault ? current.WithDynamic(values, current.DynamicOwn) : current.WithDynamic(current.DynamicDefaults, values);
            CheckThreads(current.Values, changed.Values);
        });

    /// <summary>The problem with one setting, regardless of the others, or null.</summary>
    public static ConfigProblem? CheckAlone(bool isDefault, string name, string value) =>
        CheckNames(isDefault, [name]) ?? CheckValues(() => Parse(name, value));

    private static ConfigProblem? CheckNames(bool isDefault, IEnumerable<string> names) =>
        CheckNames("Cannot update these configs dynamically", names.Where(name => ModeOf(name) == ConfigUpdateMode.ReadOnly))
        ?? CheckNames("These security configs can be dynamically updated only per-listener using the listener prefix", names.Where(name => ModeOf(name) == ConfigUpdateMode.PerListener))
        ?? CheckNames("Cannot update these configs at default cluster level, broker id must be specified", names.Where(name => isDefault && IsPerBroker(name)));

    private static ConfigProblem? CheckNames(string text, IEnumerable<string> names)
    {
        string list = string.Join(", ", names);
        return list.Length == 0 ? null : ConfigProblem.Request($"{text}: [{list}]");
    }

    private static ConfigProblem? CheckValues(Action parse)
    {
        try
        {
            parse();
            return null;
        }
        catch (ConfigException e)
        {
            return ConfigProblem.Request(e.Message);
        }
    }

    private static void Parse(string name, string value) => SettingNames.Find(name)?.Parse(value);

    // A typo must not start a hundred threads or stop all of them. Settings without effect here are checked too, because the
    // cluster's other brokers must be able to use every accepted value.
    private static void CheckThreads(ConfigValues current, ConfigValues changed)
    {
        foreach (string name in BrokerConfigs.Catalog.All.Where(definition => definition.IsThreadCount).Select(definition => definition.Name))
        {
            if (current.Number(name) is { } now && changed.Number(name) is { } count
                && count != now && (count < 1 || count < now / 2 || count > now * 2))
            {
                throw new ConfigException(
                    name, count.ToString(CultureInfo.InvariantCulture), $"must be at least 1 and between half and double the current value {now}");
            }
        }
    }

    /// <summary>The mode of a name without a listener prefix; null for any other name.</summary>
    private static ConfigUpdateMode? ModeOf(string name) => BrokerConfigs.Catalog.TryGet(name, out ConfigDefinition? definition) ? definition.UpdateMode : null;

    private static bool IsPerBroker(string name) => SettingNames.Find(name) is { } definition
        && (definition.UpdateMode is ConfigUpdateMode.PerBroker or ConfigUpdateMode.PerListener
            || (name != definition.Name && definition.Name is not ("max.connections" or "max.connection.creation.rate" or "num.network.threads")));
}
