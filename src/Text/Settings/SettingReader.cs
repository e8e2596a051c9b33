using System.Diagnostics.CodeAnalysis;

namespace Compat.Text.Settings;

/// <summary>
/// Declares a setting and returns its value, in one call. The call is the initializer of the property that code reads:
/// <c>public int Threads { get; init; } = Read.ClusterWide.Int("name", 1, AtLeast(0), "Description.");</c>
/// </summary>
/// <remarks>
/// The default reader returns defaults. <see cref="Collect"/> runs the same initializers to build a catalog, so every declaration must be
/// reached when all settings have their defaults.
/// </remarks>
public readonly struct SettingReader
{
    private static readonly ConfigDefinition Plain = new("", ConfigType.String, null, null, "");

    private readonly Func<ConfigDefinition, object?>? _find;
    private readonly ConfigDefinition? _template;

    /// <summary>A reader over a source of values.</summary>
    /// <param name="find">Returns the parsed value of a setting, or null if it is not set.</param>
    public SettingReader(Func<ConfigDefinition, object?> find) => _find = find;

    private SettingReader(Func<ConfigDefinition, object?>? find, ConfigDefinition template) => (_find, _template) = (find, template);

    /// <summary>The setting can be changed at run time, for one broker or for all.</summary>
    public SettingReader ClusterWide => new(_find, Template with { UpdateMode = ConfigUpdateMode.ClusterWide });

    /// <summary>The setting can be changed at run time, for one broker.</summary>
    public SettingReader PerBroker => new(_find, Template with { UpdateMode = ConfigUpdateMode.PerBroker });

    /// <summary>The setting can be changed at run time, for one listener of one broker.</summary>
    public SettingReader PerListener => new(_find, Template with { UpdateMode = ConfigUpdateMode.PerListener });

    /// <summary>DescribeConfigs reports the setting as read-only, which is the default for broker settings.</summary>
    public SettingReader ReadOnly => new(_find, Template with { UpdateMode = ConfigUpdateMode.ReadOnly });

    /// <inheritdoc cref="ConfigDefinition.IsDynamicOnly"/>
    public SettingReader DynamicOnly => new(_find, Template with { IsDynamicOnly = true });

    /// <inheritdoc cref="ConfigDefinition.IsRequired"/>
    public SettingReader Required => new(_find, Template with { IsRequired = true });

    /// <inheritdoc cref="ConfigDefinition.IsInternal"/>
    public SettingReader Internal => new(_find, Template with { IsInternal = true });

    /// <inheritdoc cref="ConfigDefinition.IsPath"/>
    public SettingReader Path => new(_find, Template with { IsPath = true });

    /// <inheritdoc cref="ConfigDefinition.IsThreadCount"/>
    public SettingReader ThreadCount => new(_find, Template with { IsThreadCount = true });

    /// <inheritdoc cref="ConfigDefinition.DecidesRemoval"/>
    public SettingReader Removal => new(_find, Template with { DecidesRemoval = true, IsProtective = true });

    /// <inheritdoc cref="ConfigDefinition.IsProtective"/>
    public SettingReader Protective => new(_find, Template with { IsProtective = true });

    private ConfigDefinition Template => _template ?? Plain;

    /// <summary>A reader over values by name. It throws <see cref="ConfigException"/> for an invalid value.</summary>
    public static SettingReader Of(IReadOnlyDictionary<string, string> values) =>
        new(definition => values.TryGetValue(definition.Name, out string? text) ? definition.Parse(text) : null);

    /// <summary>The settings that some code declares, in the order of their declarations.</summary>
    public static List<ConfigDefinition> Collect(Action<SettingReader> declare)
    {
        List<ConfigDefinition> definitions = [];
        declare(new SettingReader(definition =>
        {
            definitions.Add(definition);
            return null;
        }));
        return definitions;
    }

    /// <summary>A topic setting.</summary>
    /// <param name="brokerName">The broker setting that supplies the default, which this call declares too; null for none.</param>
    /// <param name="fallbacks">The broker settings that apply if that one is not set, the strongest first.</param>
    public SettingReader Topic(string? brokerName = null, params ConfigSynonym[] fallbacks) => new(_find, Template with
    {
        Scope = ConfigScope.Topic,
        UpdateMode = ConfigUpdateMode.ClusterWide,
        Synonyms = brokerName is null ? [] : [new ConfigSynonym(brokerName), .. fallbacks],
    });

    /// <summary>A setting that only groups have.</summary>
    public SettingReader Group(params ConfigSynonym[] synonyms) =>
        new(_find, Template with { Scope = ConfigScope.Group, UpdateMode = ConfigUpdateMode.ClusterWide, Synonyms = synonyms });

    /// <summary>A broker setting <c>group.name</c> that a group can override as <c>name</c>.</summary>
    /// <param name="min">The broker setting with the lowest value that a group can set; null for none.</param>
    /// <param name="max">The broker setting with the highest value; null for none.</param>
    public SettingReader PerGroup(ConfigDefinition? min = null, ConfigDefinition? max = null) =>
        new(_find, Template with { Scope = ConfigScope.BrokerAndGroup, Minimum = min, Maximum = max });

    /// <summary>The setting is validated, stored and described, but changes nothing.</summary>
    /// <param name="reason">One clause that completes "has no effect: ".</param>
    public SettingReader WithoutEffect(string reason) => new(_find, Template with { Effect = new ConfigEffect(reason) });

    /// <summary>Any value but the default is refused.</summary>
    /// <param name="reason">One clause that completes "it is not supported, because ".</param>
    public SettingReader OnlyDefault(string reason) => new(_find, Template with { Effect = new ConfigEffect(reason, IsOnlyDefault: true) });

    /// <summary>Declares and reads a boolean.</summary>
    public bool Bool(string name, bool @default, string description) =>
        Find(name, ConfigType.Boolean, @default, null, description) as bool? ?? @default;

    /// <summary>Declares and reads a 16-bit integer.</summary>
    public short Short(string name, short @default, ConfigRule? rule, string description) => ShortIfSet(name, @default, rule, description) ?? @default;

    /// <summary>Declares and reads a 32-bit integer.</summary>
    public int Int(string name, int @default, ConfigRule? rule, string description) => IntIfSet(name, @default, rule, description) ?? @default;

    /// <summary>Declares and reads a 64-bit integer.</summary>
    public long Long(string name, long @default, ConfigRule? rule, string description) => LongIfSet(name, @default, rule, description) ?? @default;

    /// <summary>Declares a 16-bit integer and returns null if it is not set. The default is only reported.</summary>
    public short? ShortIfSet(string name, short? @default, ConfigRule? rule, string description) => (short?)Find(name, ConfigType.Short, @default, rule, description);

    /// <summary>Declares a 32-bit integer and returns null if it is not set. The default is only reported.</summary>
    public int? IntIfSet(string name, int? @default, ConfigRule? rule, string description) => (int?)Find(name, ConfigType.Int, @default, rule, description);

    /// <summary>Declares a 64-bit integer and returns null if it is not set. The default is only reported.</summary>
    public long? LongIfSet(string name, long? @default, ConfigRule? rule, string description) => (long?)Find(name, ConfigType.Long, @default, rule, description);

    /// <summary>Declares and reads a floating-point number.</summary>
    public double Number(string name, double @default, ConfigRule? rule, string description) =>
        Find(name, ConfigType.Double, @default, rule, description) as double? ?? @default;

    /// <summary>Declares and reads a string.</summary>
    [return: NotNullIfNotNull(nameof(@default))]
    public string? Text(string name, string? @default, ConfigRule? rule, string description) =>
        (string?)Find(name, ConfigType.String, @default, rule, description) ?? @default;

    /// <summary>Declares and reads the name of a Java class.</summary>
    [return: NotNullIfNotNull(nameof(@default))]
    public string? Class(string name, string? @default, ConfigRule? rule, string description) =>
        (string?)Find(name, ConfigType.Class, @default, rule, description) ?? @default;

    /// <summary>Declares and reads a string that is never shown.</summary>
    public string? Password(string name, string description) => (string?)Find(name, ConfigType.Password, null, null, description);

    /// <summary>Declares and reads a comma-separated list. A list without a value is empty.</summary>
    public string[] List(string name, string? @default, ConfigRule? rule, string description) =>
        (string[]?)Find(name, ConfigType.List, @default, rule, description) ?? ConfigText.SplitList(@default ?? "");

    private object? Find(string name, ConfigType type, object? @default, ConfigRule? rule, string description) =>
        _find?.Invoke(Template with { Name = name, Type = type, DefaultValue = @default, Rule = rule, Documentation = description });
}
