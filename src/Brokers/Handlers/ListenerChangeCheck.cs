using System.Globalization;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Resources;
using Compat.Brokers.Configuration.Sources;
using Compat.Replication.Metadata;
using Compat.Text.Settings;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// Rejects TLS or SASL changes that this node could not apply and that would stop its next start. The controller cannot check
/// them, because the stores are local files.
/// </summary>
/// <param name="settings">This node's settings.</param>
/// <param name="findProblem">Why a listener could not use the changed settings, or null.</param>
internal sealed class ListenerChangeCheck(DynamicBrokerConfig settings, Func<BrokerConfig, string, string?> findProblem)
{
    private const sbyte Set = 0;
    private const sbyte Append = 2;
    private const sbyte Subtract = 3;

    /// <summary>The problem with a resource of AlterConfigs, or null.</summary>
    public ConfigProblem? Check(AlterConfigsRequest.AlterConfigsResource resource)
    {
        BrokerConfig current = settings.Current;
        if (!IsThisNode(resource.ResourceType, resource.ResourceName, current))
        {
            return null;
        }

        Dictionary<string, string> values = new(StringComparer.Ordinal);
        resource.Configs.ForEach(config => Put(values, config.Name, config.Value));
        return Check(current, values, [.. values.Keys, .. current.DynamicOwn.Keys]);
    }

    /// <summary>The problem with a resource of IncrementalAlterConfigs, or null.</summary>
    public ConfigProblem? Check(IncrementalAlterConfigsRequest.AlterConfigsResource resource)
    {
        BrokerConfig current = settings.Current;
        if (!IsThisNode(resource.ResourceType, resource.ResourceName, current))
        {
            return null;
        }

        Dictionary<string, string> values = new(current.DynamicOwn, StringComparer.Ordinal);
        foreach (IncrementalAlterConfigsRequest.AlterableConfig config in resource.Configs)
        {
            IEnumerable<string> Before() => ConfigText.SplitList(
                values.GetValueOrDefault(config.Name) ?? (BrokerConfigs.Catalog.TryGet(config.Name, out ConfigDefinition? definition) ? definition.Default : null) ?? "");
            Put(values, config.Name, config.ConfigOperation switch
            {
                Set => config.Value,
                Append => string.Join(',', Before().Union(ConfigText.SplitList(config.Value ?? ""))),
                Subtract => string.Join(',', Before().Except(ConfigText.SplitList(config.Value ?? ""))),
                _ => null,
            });
        }

        return Check(current, values, [.. resource.Configs.Select(config => config.Name)]);
    }

    private static bool IsThisNode(sbyte type, string name, BrokerConfig current) =>
        type == (sbyte)ConfigResourceType.Broker && name == current.Node.NodeId.ToString(CultureInfo.InvariantCulture);

    private static void Put(Dictionary<string, string> values, string name, string? value)
    {
        if (value is null)
        {
            values.Remove(name);
        }
        else
        {
            values[name] = value;
        }
    }

    private static bool Protects(string name, string listener) =>
        (name.Contains("ssl.", StringComparison.Ordinal) || name.Contains("sasl.", StringComparison.Ordinal))
        && (!name.StartsWith(SettingNames.ListenerPrefix, StringComparison.Ordinal) || name.StartsWith($"{SettingNames.ListenerPrefix}{listener}.", StringComparison.OrdinalIgnoreCase));

    private ConfigProblem? Check(BrokerConfig current, Dictionary<string, string> values, string[] changedNames)
    {
        string[] listeners = [.. current.Security?.ByListener.Keys.Where(listener => changedNames.Any(name => Protects(name, listener))) ?? []];
        if (listeners.Length == 0)
        {
            return null;
        }

        if (BrokerConfigChange.Check(isDefault: false, values, current) is { } invalid)
        {
            return invalid;
        }

        BrokerConfig changed = current.WithDynamic(current.DynamicDefaults, values);
        foreach (string listener in listeners)
        {
            if (findProblem(changed, listener) is { } problem)
            {
                return ConfigProblem.Request($"Listener {listener} cannot use the new settings: {problem}");
            }
        }

        return null;
    }
}
