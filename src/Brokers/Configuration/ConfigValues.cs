using Compat.Log.Configuration;

namespace Compat.Brokers.Configuration;

/// <summary>The values that a broker was given, as text. Its readers supply them to the declarations of settings.</summary>
/// <param name="values">The values by name.</param>
/// <param name="profile">The names whose value is this broker's own default rather than the user's choice.</param>
internal sealed class ConfigValues(IReadOnlyDictionary<string, string> values, IReadOnlySet<string> profile)
{
    /// <summary>Reads the broker's settings, and topic and group settings as the broker supplies them.</summary>
    public SettingReader Read => new(Find);

    /// <summary>Reads a topic's own values over the broker's. An invalid value counts as not set.</summary>
    public SettingReader ForTopic(IReadOnlyDictionary<string, string> own) => new(definition => FindValid(definition, own) ?? Find(definition));

    /// <summary>Reads a group's own values over the broker's. An invalid value counts as not set, and one outside the broker's bounds counts as the nearest bound.</summary>
    public SettingReader ForGroup(IReadOnlyDictionary<string, string> own) => new(definition =>
        definition.ForGroups() is not { } group || FindValid(group, own) is not { } value ? Find(definition)
        : value is int number ? Math.Clamp(number, Bound(group.Minimum) ?? int.MinValue, Bound(group.Maximum) ?? int.MaxValue)
        : value);

    /// <summary>The value of a setting that bounds another; null for no setting.</summary>
    public int? Bound(ConfigDefinition? bound) => bound is null ? null : (int?)(Find(bound) ?? bound.DefaultValue);

    /// <summary>True if the user chose the value.</summary>
    public bool IsSet(string name) => values.ContainsKey(name) && !profile.Contains(name);

    /// <summary>The value as text, or the default; null when there is neither.</summary>
    public string? Text(string name) => values.TryGetValue(name, out string? value) ? value : BrokerConfigs.Catalog[name].Default;

    /// <summary>The text that was given for a name, which may have a listener's prefix; null if none was.</summary>
    public string? Given(string name) => values.GetValueOrDefault(name);

    /// <summary>A value that is always there.</summary>
    /// <exception cref="ConfigException">It is not valid, or missing.</exception>
    public T Required<T>(string name) =>
        BrokerConfigs.Catalog[name].Parse(Text(name)) is T value ? value : throw new ConfigException($"Missing required configuration {name}, which has no default value");

    /// <summary>A value that may be missing.</summary>
    /// <exception cref="ConfigException">It is not valid.</exception>
    public T? Optional<T>(string name) => (T?)BrokerConfigs.Catalog[name].Parse(Text(name));

    private static string NameForListener(string listener, string name) => $"listener.name.{listener.ToLowerInvariant()}.{name}";

    /// <summary>The elements of a list.</summary>
    /// <exception cref="ConfigException">It is not valid.</exception>
    public string[] List(string name) => Required<string[]>(name);

    /// <summary>
    /// The value that a setting has for one listener: its own, <c>listener.name.{listener}.{setting}</c>, or else that of all.
    /// </summary>
    /// <exception cref="ConfigException">It is not valid.</exception>
    public T? ForListener<T>(string listener, string name) => values.TryGetValue(NameForListener(listener, name), out string? own)
        ? (T?)BrokerConfigs.Catalog[name].Parse(own)
        : Optional<T>(name);

    /// <summary>
    /// The value that a setting has for one SASL mechanism at a listener: <c>listener.name.{listener}.{mechanism}.{setting}</c>, or else that of the listener.
    /// </summary>
    /// <exception cref="ConfigException">It is not valid.</exception>
    public T? ForMechanism<T>(string listener, string mechanism, string name)
    {
        string own = $"{listener}.{mechanism}";
        return ForListener<T>(IsSetForListener(own, name) ? own : listener, name);
    }

    /// <summary>Whether a listener has a value of its own.</summary>
    public bool IsSetForListener(string listener, string name) => values.ContainsKey(NameForListener(listener, name));

    /// <summary>The values a setting has for single listeners (<c>listener.name.{name}.{setting}</c>), by listener name in upper case.</summary>
    /// <exception cref="ConfigException">One is not valid.</exception>
    public Dictionary<string, T> ByListener<T>(string name)
    {
        const string Prefix = "listener.name.";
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
