namespace Compat.Text.Settings;

/// <summary>The definition of one setting, as a <see cref="SettingReader"/> declares it.</summary>
/// <param name="Name">The name as users write it, for example <c>retention.ms</c>.</param>
/// <param name="Type">The type of the value.</param>
/// <param name="DefaultValue">The default; null if there is none.</param>
/// <param name="Rule">What a value must satisfy beyond its type, or null.</param>
/// <param name="Documentation">What the setting does, in one or two sentences.</param>
public sealed record ConfigDefinition(string Name, ConfigType Type, object? DefaultValue, ConfigRule? Rule, string Documentation)
{
    /// <summary>The default as text; null if there is none.</summary>
    public string? Default => ConfigText.Format(DefaultValue);

    /// <summary>The kind of resource that has the setting.</summary>
    public ConfigScope Scope { get; init; }

    /// <summary>Whether the setting can be changed while the broker runs. Topic and group settings always can.</summary>
    public ConfigUpdateMode UpdateMode { get; init; }

    /// <summary>The broker settings that supply the value of a topic or group setting, the strongest first.</summary>
    public IReadOnlyList<ConfigSynonym> Synonyms { get; init; } = [];

    /// <summary>The broker setting with the lowest value that a group can set, or null.</summary>
    public ConfigDefinition? Minimum { get; init; }

    /// <summary>The broker setting with the highest value that a group can set, or null.</summary>
    public ConfigDefinition? Maximum { get; init; }

    /// <summary>Whether the setting changes what this broker does.</summary>
    public ConfigEffect Effect { get; init; } = new("");

    /// <summary>Kafka has no default for the setting and requires a value.</summary>
    public bool IsRequired { get; init; }

    /// <summary>DescribeConfigs omits the setting: Kafka 4.4 treats it as internal or does not have it yet.</summary>
    public bool IsInternal { get; init; }

    /// <summary>The setting can be set only at run time.</summary>
    public bool IsDynamicOnly { get; init; }

    /// <summary>The value is a path or a list of paths, so the broker expands quotes and <c>~</c> at startup.</summary>
    public bool IsPath { get; init; }

    /// <summary>The value counts threads, so a change at run time can at most double or halve it.</summary>
    public bool IsThreadCount { get; init; }

    /// <summary>The value decides which records are removed, so no default may replace a stored value that cannot be read.</summary>
    public bool DecidesRemoval { get; init; }

    /// <summary>The setting protects data or access, so a near miss of its name stops a start.</summary>
    public bool IsProtective { get; init; }

    /// <summary>True if the value must never be shown.</summary>
    public bool IsSensitive => Type == ConfigType.Password;

    /// <summary>The problem with a value given as text, or null if the value is valid.</summary>
    public string? ProblemWith(string? text) =>
        ConfigText.TryParse(Type, text, out object? value, out string? problem) ? ProblemWithParsed(WithoutRepetitions(value)) : problem;

    /// <summary>Whether a text repeats an entry of a list that counts each entry once.</summary>
    public bool HasRepetitions(string text) =>
        Rule is { DropsRepetitions: true } && ConfigText.SplitList(text) is var entries && entries.Distinct().Count() < entries.Length;

    /// <summary>The typed value of a text.</summary>
    /// <param name="text">The value as text, or null.</param>
    /// <param name="source">Where the value comes from, for the message.</param>
    /// <exception cref="ConfigException">The value is invalid.</exception>
    public object? Parse(string? text, string? source = null)
    {
        if (ConfigText.TryParse(Type, text, out object? value, out string? problem))
        {
            value = WithoutRepetitions(value);
            problem = ProblemWithParsed(value);
        }

        if (problem is not null)
        {
            throw new ConfigException(Name, IsSensitive ? "[hidden]" : text, problem, source);
        }

        return value;
    }

    /// <summary>The setting as a group has it; null if groups do not have it.</summary>
    public ConfigDefinition? ForGroups() => Scope switch
    {
        ConfigScope.Group => this,
        ConfigScope.BrokerAndGroup => this with
        {
            Name = Name["group.".Length..],
            Scope = ConfigScope.Group,
            UpdateMode = ConfigUpdateMode.ClusterWide,
            // The upper limit of a group's value is the broker setting in Maximum.
            Rule = Rule?.WithoutMaximum(),
            Synonyms = [new ConfigSynonym(Name)],
        },
        _ => null,
    };

    /// <summary>Adds the broker settings that this declaration defines.</summary>
    public void AddBrokerSettings(List<ConfigDefinition> settings)
    {
        if (Scope is ConfigScope.Broker or ConfigScope.BrokerAndGroup)
        {
            settings.Add(this);
            Add(Minimum);
            Add(Maximum);
        }
        else if (Scope == ConfigScope.Topic && Synonyms is [var first, ..])
        {
            string documentation = first.Name == Name ? Documentation : $"Default for topics that do not set {Name}. {Documentation}";
            ConfigDefinition broker = this with { Name = first.Name, Scope = ConfigScope.Broker, Documentation = documentation, Synonyms = [] };

            // With fallbacks, the last of them has the default.
            settings.Add(Synonyms.Count == 1 ? broker : broker with { DefaultValue = null, Rule = null });
            foreach (ConfigSynonym synonym in Synonyms)
            {
                Add(synonym.Definition);
            }
        }

        void Add(ConfigDefinition? related)
        {
            if (related is not null)
            {
                settings.Add(IsInternal || IsProtective ? related with { IsInternal = related.IsInternal || IsInternal, IsProtective = IsProtective } : related);
            }
        }
    }

    /// <inheritdoc/>
    public override string ToString() => Name;

    private object? WithoutRepetitions(object? value) =>
        value is string[] { Length: > 1 } entries && Rule is { DropsRepetitions: true } ? entries.Distinct().ToArray() : value;

    private string? ProblemWithParsed(object? value) => Rule?.ProblemWith(value)
        ?? (Effect.IsOnlyDefault && !IsDefault(value) ? $"it is not supported, because {Effect.Reason}" : null);

    /// <summary>Without a default, an empty value counts as the default.</summary>
    private bool IsDefault(object? value) => ConfigText.Format(value) is var text && (text == Default || string.IsNullOrEmpty(text + Default));
}
