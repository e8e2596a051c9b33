using System.Globalization;
using Compat.Brokers.Configuration.Sources;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration;

/// <summary>A broker's configured values as text, with readers that supply them to the declarations of settings.</summary>
/// <param name="values">The values by name.</param>
/// <param name="profile">The names whose value is this broker's own default rather than the user's choice.</param>
internal sealed class ConfigValues(IReadOnlyDictionary<string, string> values, IReadOnlySet<string> profile)
{
    /// <summary>Reads broker settings, and the broker's defaults for topic and group settings.</summary>
    public SettingReader Read => new(Find);

    /// <summary>Reads a topic's own values over the broker's. An invalid value counts as not set.</summary>
    public SettingReader ForTopic(IReadOnlyDictionary<string, string> own) => new(definition => FindValid(definition, own) ?? Find(definition));

    /// <summary>Reads a group's own values over the broker's. An invalid value counts as not set, and one outside the broker's bounds counts as the nearest bound.</summary>
    public SettingReader ForGroup(IReadOnlyDictionary<string, string> own) => new(definition =>
        definition.ForGroups() is not { } group || FindValid(group, own) is not { } value ? Find(definition)
        : value is int number ? (int)Math.Clamp(number, ValueOf(group.Minimum) ?? int.MinValue, ValueOf(group.Maximum) ?? int.MaxValue)
        : value);

    /// <summary>Reads a listener's own values, <c>listener.name.{prefix}.{setting}</c>, over the broker's.</summary>
    /// <param name="prefixes">The listener, or the listener and a mechanism, by precedence.</param>
    public SettingReader ForListener(params string[] prefixes) => new(definition =>
        prefixes.Select(prefix => Given(NameForListener(prefix, definition.Name))).FirstOrDefault(text => text is not null) is { } own ? definition.Parse(own) : Find(definition));

    /// <summary>The value of an integer setting; null for no setting or no value.</summary>
    public long? ValueOf(ConfigDefinition? definition) =>
        definition is not null && (Find(definition) ?? definition.DefaultValue) is { } value ? Convert.ToInt64(value, CultureInfo.InvariantCulture) : null;

    /// <summary>True if the user chose the value.</summary>
    public bool IsSet(string name) => values.ContainsKey(name) && !profile.Contains(name);

    /// <summary>The value as text, or the default; null when there is neither.</summary>
    public string? Text(string name) => values.TryGetValue(name, out string? value) ? value : BrokerConfigs.Catalog[name].Default;

    /// <summary>The configured text for a name, which may have a listener prefix; null if it is not set.</summary>
    public string? Given(string name) => values.GetValueOrDefault(name);

    /// <summary>A number by name, for rules that concern several settings; null if it has no value.</summary>
    public long? Number(string name) => ValueOf(BrokerConfigs.Catalog[name]);

    /// <summary>A list by name.</summary>
    public string[] List(string name) => ConfigText.SplitList(Text(name) ?? "");

    /// <summary>The full name of a setting for one listener.</summary>
    public static string NameForListener(string listener, string name) => $"{SettingNames.ListenerPrefix}{listener.ToLowerInvariant()}.{name}";

    /// <summary>Whether a listener has a value of its own.</summary>
    public bool IsSetForListener(string listener, string name) => values.ContainsKey(NameForListener(listener, name));

    /// <summary>The per-listener values of a setting (<c>listener.name.{name}.{setting}</c>), by listener name in upper case.</summary>
    /// <exception cref="ConfigException">A value is invalid.</exception>
    public Dictionary<string, T> ByListener<T>(string name)
    {
        const string Prefix = SettingNames.ListenerPrefix;
        string suffix = "." + name;
        Dictionary<string, T> found = new(StringComparer.Ordinal);
        foreach ((string key, string value) in values)
        {
            if (key.StartsWith(Prefix, StringComparison.Ordinal) && key.EndsWith(suffix, StringComparison.Ordinal) && key.Length > Prefix.Length + suffix.Length)
            {
                found[key[Prefix.Length..^suffix.Length].ToUpperInvariant()] = (T)BrokerConfigs.Catalog[name].Parse(value)!;
            }
        }

        return found;
    }

    private static object? FindValid(ConfigDefinition definition, IReadOnlyDictionary<string, string> own) =>
        own.TryGetValue(definition.Name, out string? text) && definition.ProblemWith(text) is null ? definition.Parse(text) : null;

    private object? Find(ConfigDefinition definition)
    {
        if (definition.Scope is ConfigScope.Broker or ConfigScope.BrokerAndGroup)
        {
            return values.TryGetValue(definition.Name, out string? text) ? definition.Parse(text) : null;
        }

        foreach (ConfigSynonym synonym in definition.Synonyms)
        {
            if (values.TryGetValue(synonym.Name, out string? inherited))
            {
                return definition.Parse(synonym.Convert(inherited));
            }
        }

        return null;
    }
}
