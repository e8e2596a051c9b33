using System.Globalization;

namespace Compat.Tools.Framework;

/// <summary>The options of one call, by their names without dashes. A name that the tool has not declared is a programming error.</summary>
public sealed class ParsedArguments
{
    private readonly Command _tool;
    private readonly Dictionary<string, List<string>> _given = [];
    private readonly List<Option> _declared;

    internal ParsedArguments(Command tool, IReadOnlyList<string> raw) => (_tool, Raw, _declared) = (tool, raw, tool.OptionsOf(null));

    /// <summary>The arguments as they were typed.</summary>
    public IReadOnlyList<string> Raw { get; }

    /// <summary>The words that belong to no option.</summary>
    public List<string> Words { get; } = [];

    /// <summary>The names of the given options, in their order and with repetitions.</summary>
    public List<string> Sequence { get; } = [];

    /// <summary>The chosen subcommand.</summary>
    public Command? Subcommand { get; private set; }

    internal IReadOnlyList<Option> Declared => _declared;

    /// <summary>Whether the tool has such an option. Code that several tools share asks this first.</summary>
    public bool Declares(string name) => _declared.Exists(option => option.Name == name && option.RemovalAdvice is null);

    /// <summary>Whether the option was given.</summary>
    public bool Has(string name) => _given.ContainsKey(OptionOf(name).Name);

    /// <summary>How many of the options were given.</summary>
    public int Count(params string[] names) => names.Count(Has);

    /// <summary>All values of an option; its default if it has none.</summary>
    public IReadOnlyList<string> All(string name) =>
        _given.GetValueOrDefault(name) is { Count: > 0 } values ? values : OptionOf(name).DefaultValue is { } value ? [value] : [];

    /// <summary>The value or the default. jopt-simple refuses a second value, and in argparse4j the last one counts.</summary>
    public string? Text(string name) => All(name) switch
    {
        [] => null,
        [_, _, ..] when _tool.Dialect == Dialect.Jopt => throw new ToolException(
            $"Found multiple arguments for option {name}, but you asked for only one", "joptsimple.MultipleArgumentsForOptionException"),
        [_, _, ..] when _tool.Dialect == Dialect.Own => throw new UsageException($"--{name} may be given only once"),
        [.., var last] => last,
    };

    /// <summary>The value as a 32-bit number.</summary>
    public int? Int(string name) => (int?)Number(name, int.MinValue, int.MaxValue);

    /// <summary>The value as a number without a sign, for compat's own commands.</summary>
    public int? Int(string name, int least, int most)
    {
        if (Text(name) is not { } text)
        {
            return null;
        }

        bool isNumber = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number);
        return isNumber && number >= least && number <= most ? number : throw UsageException.BadValue(name, $"a number from {least} to {most}", text);
    }

    /// <summary>The value as a 64-bit number.</summary>
    public long? Long(string name) => Number(name, long.MinValue, long.MaxValue);

    /// <summary>The values of the form NAME=VALUE. A value without an equals sign is a name with an empty value.</summary>
    public Dictionary<string, string> Properties(string name)
    {
        Dictionary<string, string> properties = [];
        foreach (string[] parts in All(name).Select(text => text.Split('=', 2)))
        {
            properties[parts[0]] = parts.Length > 1 ? parts[1] : "";
        }

        return properties;
    }

    /// <summary>Throws the dialect's error for the first of the options that is missing.</summary>
    public void Require(params string[] names)
    {
        if (Array.Find(names, name => !Has(name)) is { } missing)
        {
            UsageException.ThrowIf(_tool.IsOwn, $"--{missing} is required");
            throw new UsageException(_tool.Dialect == Dialect.Jopt ? $"Missing required argument \"[{missing}]\"" : $"argument {OptionOf(missing).Label} is required");
        }
    }

    /// <summary>Throws the dialect's error if the option was given together with one of the others.</summary>
    public void Exclude(string name, params string[] others)
    {
        if (Has(name) && Array.Find(others, other => other != name && Has(other)) is { } used)
        {
            UsageException.ThrowIf(_tool.IsOwn, $"--{name} cannot be used with --{used}");
            throw new UsageException(_tool.Dialect == Dialect.Jopt
                ? $"Option \"[{name}]\" can't be used with option \"[{used}]\""
                : $"argument {OptionOf(name).Label}: not allowed with argument {OptionOf(used).Label}");
        }
    }

    internal void Add(Option option, params string[] values)
    {
        Sequence.Add(option.Name);
        if (!_given.TryAdd(option.Name, [.. values]))
        {
            _given[option.Name].AddRange(values);
        }
    }

    internal void Enter(Command subcommand)
    {
        Subcommand = subcommand;
        _declared.InsertRange(0, subcommand.Options);
    }

    /// <summary>Applies the declared rules, and returns the warnings about old names.</summary>
    internal List<string> Check()
    {
        List<string> warnings = [];
        foreach (Option old in _declared.Where(option => option.Replacement is not null && Has(option.Name)))
        {
            _given[old.Replacement!] = Has(old.Replacement!) ? throw new UsageException(old.Conflict!) : _given[old.Name];
            warnings.Add(old.Warning!);
        }

        if (_declared.FindAll(option => option.IsRequiredByParser && !Has(option.Name)) is [_, ..] missing)
        {
            throw new UsageException($"Missing required option(s) [{string.Join(", ", missing.Select(option => option.Name))}]", "joptsimple.MissingRequiredOptionsException");
        }

        Require([.. _declared.Where(option => option.IsRequired).Select(option => option.Name)]);
        foreach (Option option in _declared)
        {
            Exclude(option.Name, option.Excluded);
            if (option.IsGroupRequired && _declared.FindAll(other => other.Group == option.Group) is var group && !group.Exists(other => Has(other.Name)))
            {
                throw new UsageException($"one of the arguments {string.Join(' ', group.Select(other => other.Label))} is required");
            }
        }

        return warnings;
    }

    private ToolException NotANumber(string name, string text) => _tool.IsOwn
        ? UsageException.BadValue(name, "a whole number", text)
        : new ToolException($"Cannot parse argument '{text}' of option {name}", "joptsimple.OptionArgumentConversionException");

    private long? Number(string name, long min, long max) => Text(name) is not { } text ? null : JavaText.TryParse(text, min, max) ?? throw NotANumber(name, text);

    private Option OptionOf(string name) => _declared.Find(option => option.Name == name) ?? throw new InvalidOperationException($"--{name} is not declared");
}
