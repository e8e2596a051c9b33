using System.Globalization;
using Compat.Brokers.Configuration.Sources;
using Compat.Platform.Settings;

namespace Compat.Brokers.Configuration.Resources;

/// <summary>
/// Checks the settings a broker, or all of them, would have beside what they started with (KIP-226). As in Apache
/// Kafka a name that no setting has is taken, because plugins bring settings of their own.
/// </summary>
public static class BrokerConfigChange
{
    /// <summary>The problem with the settings, or null.</summary>
    /// <param name="isDefault">Whether they are for all brokers rather than for this one.</param>
    /// <param name="values">The dynamic settings as they would be.</param>
    /// <param name="current">The configuration now.</param>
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

    /// <summary>The problem with one setting, whatever else is set, or null.</summary>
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

    // So that a slip of the hand does not start a hundred threads, nor end all of them. Settings without effect here are checked as well: what
    // this broker takes is to be what the cluster's other brokers can take.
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
