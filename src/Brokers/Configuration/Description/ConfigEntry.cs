using Compat.Text.Settings;
using Compat.Wire.Messages;

namespace Compat.Brokers.Configuration.Description;

/// <summary>One value in a chain of synonyms. The first is effective, and each later one is the fallback.</summary>
/// <param name="Name">The name under which it was set.</param>
/// <param name="Value">The value as it was written.</param>
/// <param name="Source">Its source.</param>
internal readonly record struct ConfigSynonymValue(string Name, string Value, ConfigSource Source);

/// <summary>One setting in a DescribeConfigs response.</summary>
/// <param name="Name">The setting.</param>
/// <param name="Definition">Its definition; null for an unknown name.</param>
/// <param name="Value">The effective value.</param>
/// <param name="Chain">All configured values, by precedence.</param>
internal sealed record ConfigEntry(string Name, ConfigDefinition? Definition, string? Value, IReadOnlyList<ConfigSynonymValue> Chain)
{
    /// <summary>Where the value comes from.</summary>
    public ConfigSource Source => Chain.Count == 0 ? ConfigSource.Default : Chain[0].Source;

    /// <summary>True if the value must be hidden: a password, or an unknown setting that might be one.</summary>
    public bool IsSensitive => Definition?.IsSensitive ?? true;

    /// <summary>True when the setting cannot be changed while the broker runs.</summary>
    public bool IsReadOnly => Definition is null || Definition.UpdateMode == ConfigUpdateMode.ReadOnly;

    /// <summary>The value to show.</summary>
    public string? VisibleValue => IsSensitive ? null : Value;

    /// <summary>Converts it to a response entry.</summary>
    public DescribeConfigsResponse.DescribeConfigsResourceResult ToResult(bool includeSynonyms, bool includeDocumentation) => new()
    {
        Name = Name,
        Value = Shown(VisibleValue),
        ReadOnly = IsReadOnly,
        IsDefault = Source == ConfigSource.Default,
        ConfigSource = (sbyte)Source,
        IsSensitive = IsSensitive,
        ConfigType = (sbyte)(Definition?.Type ?? 0),
        Documentation = includeDocumentation ? Definition?.Documentation : null,
        Synonyms = includeSynonyms ? [.. Chain.Select(ToSynonym)] : [],
    };

    private DescribeConfigsResponse.DescribeConfigsSynonym ToSynonym(ConfigSynonymValue value) => new()
    {
        Name = value.Name,
        Value = IsSensitive ? null : value.Source is ConfigSource.Topic or ConfigSource.Group or ConfigSource.ClientMetrics ? Shown(value.Value) : value.Value,
        Source = (sbyte)value.Source,
    };

    // Values are normalized, because tools compare them with their desired values.
    private string? Shown(string? text) =>
        Definition is not null && ConfigText.TryParse(Definition.Type, text, out object? value, out _) ? ConfigText.Format(value) : text;
}
