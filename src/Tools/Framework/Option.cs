namespace Compat.Tools.Framework;

/// <summary>How many values follow an option.</summary>
public enum Arity
{
    /// <summary>A flag.</summary>
    None,

    /// <summary>Exactly one.</summary>
    One,

    /// <summary>One, unless the next word is an option.</summary>
    Optional,

    /// <summary>All words up to the next option, and at least one.</summary>
    Many,
}

/// <summary>What a shell offers as the value of an option.</summary>
public enum Completion
{
    /// <summary>The option's choices, if it has any.</summary>
    None,

    /// <summary>File names.</summary>
    Files,

    /// <summary>The cluster's topics.</summary>
    Topics,

    /// <summary>The cluster's groups.</summary>
    Groups,
}

/// <summary>The declaration of one option. Names have no leading dashes. Each modifier returns the option itself.</summary>
public sealed class Option
{
    private Option(string name, Arity arity, string valueName, string help)
    {
        (Name, Arity, ValueName, Help) = (name, arity, valueName, help);
        Completion = valueName switch { "FILE" => Completion.Files, "TOPIC" => Completion.Topics, "GROUP" => Completion.Groups, _ => Completion.None };
    }

    /// <summary>The long name.</summary>
    public string Name { get; }

    internal Arity Arity { get; }

    internal string ValueName { get; }

    internal string Help { get; }

    internal Completion Completion { get; }

    internal string? ShortName { get; private set; }

    /// <summary>Whether Kafka lacks the short name. Errors then omit it, and no value can be joined to it.</summary>
    internal bool IsShortNameAddition { get; private set; }

    internal string? DefaultValue { get; private set; }

    internal bool IsRequired { get; private set; }

    internal bool IsRequiredByParser { get; private set; }

    internal bool IsRepeated { get; private set; }

    /// <summary>Whether Kafka lacks the option. It is then never abbreviated, and a subcommand inherits it.</summary>
    internal bool IsAddition { get; private init; }

    internal string? NumberType { get; private set; }

    internal Func<string, bool>? IsValue { get; private set; }

    internal string[] AllowedValues { get; private set; } = [];

    internal string[] SuggestedValues { get; private set; } = [];

    internal string[] Excluded { get; private set; } = [];

    internal string? Group { get; private set; }

    internal bool IsGroupRequired { get; private set; }

    internal string? Replacement { get; private set; }

    internal string? Warning { get; private set; }

    internal string? Conflict { get; private set; }

    internal string? RemovalAdvice { get; private init; }

    /// <summary>Whether the help and suggestions name the option.</summary>
    internal bool IsListed { get; private set; } = true;

    /// <summary>The option as argparse4j names it in errors.</summary>
    internal string Label => ShortName is null || IsShortNameAddition ? $"--{Name}" : $"--{Name}/-{ShortName}";

    /// <summary>An option without a value.</summary>
    public static Option Flag(string name, string help) => new(name, Arity.None, "", help);

    /// <summary>An option with one value. The value names FILE, TOPIC and GROUP select the shell's completion.</summary>
    public static Option Value(string name, string valueName, string help) => new(name, Arity.One, valueName, help);

    /// <summary>An option whose value may be left out.</summary>
    public static Option OptionalValue(string name, string valueName, string help) => new(name, Arity.Optional, valueName, help);

    /// <summary>An option that takes all words up to the next option.</summary>
    public static Option Values(string name, string valueName, string help) => new Option(name, Arity.Many, valueName, help).Repeated();

    /// <summary>An option that Kafka has removed. It is refused like an unknown one, and the advice follows: "use --bootstrap-server HOST:PORT".</summary>
    public static Option Removed(string name, string advice) => new(name, Arity.None, "", "") { RemovalAdvice = advice, IsListed = false };

    /// <summary><c>--output json</c>, which <see cref="ToolRun.Print(Table)"/> follows.</summary>
    public static Option Output() => new("output", Arity.One, "FORMAT", "text (default), or json for an array of objects") { IsAddition = true, SuggestedValues = ["text", "json"] };

    internal static Option Strict(string effect = "exit with 1 after errors for which Kafka's tool exits with 0") =>
        new("strict", Arity.None, "", $"{effect}; also set by COMPAT_STRICT=1") { IsAddition = true };

    /// <summary>Adds a name of one letter. <paramref name="isAddition"/> says that Kafka's tool lacks it.</summary>
    public Option Short(char letter, bool isAddition = false)
    {
        ShortName = letter.ToString();
        IsShortNameAddition = isAddition;
        return this;
    }

    /// <summary>Omits the option from the help. It is accepted for existing scripts.</summary>
    public Option Unlisted() => With(IsListed = false);

    /// <summary>Sets the value of an option that is not given.</summary>
    public Option Default(string value) => With(DefaultValue = value);

    /// <summary>Demands the option. With <paramref name="byParser"/>, the message is that of jopt-simple itself: "Missing required option(s) [name]".</summary>
    public Option Required(bool byParser = false) => byParser ? With(IsRequiredByParser = true) : With(IsRequired = true);

    /// <summary>Says in the help that the option may be repeated. <see cref="ParsedArguments.All"/> reads its values.</summary>
    public Option Repeated() => With(IsRepeated = true);

    /// <summary>Makes argparse4j refuse a value that is not a 32-bit number. jopt-simple checks a number when it is read.</summary>
    public Option Integer() => With(NumberType = "Integer");

    /// <summary>Makes argparse4j refuse a value that is not a 64-bit number.</summary>
    public Option Long() => With(NumberType = "Long");

    /// <summary>Makes argparse4j refuse other values.</summary>
    public Option Choices(params string[] values) => With(SuggestedValues = AllowedValues = values);

    /// <summary>Offers values in a shell without refusing others.</summary>
    public Option Suggests(params string[] values) => With(SuggestedValues = values);

    /// <summary>Makes jopt-simple take the next word as an optional value only if it has the right form.</summary>
    public Option TakesOnly(Func<string, bool> isValue) => With(IsValue = isValue);

    /// <summary>Refuses the option together with any of the others.</summary>
    public Option Excludes(params string[] others) => With(Excluded = others);

    /// <summary>Puts the option in an argparse4j group, of which at most one option may be given. A required group needs exactly one.</summary>
    public Option InGroup(string group, bool required = false) => With(Group = group).With(IsGroupRequired = required);

    /// <summary>Declares an old name. Its values are also read under the new name, and a warning goes to stderr.</summary>
    /// <param name="replacement">The new name.</param>
    /// <param name="warning">The warning, if it is not that of the console consumer.</param>
    /// <param name="conflict">The error if both names are given, if it is not that of the console consumer.</param>
    public Option DeprecatedFor(string replacement, string? warning = null, string? conflict = null) => With(Replacement = replacement)
        .With(Warning = warning ?? $"Option --{Name} is deprecated and will be removed in a future version. Use --{replacement} instead.")
        .With(Conflict = conflict ?? $"Options --{Name} and --{replacement} cannot be specified together.");

    internal bool IsWrittenAs(string word) => word == $"--{Name}" || (ShortName is not null && word == $"-{ShortName}");

    private Option With(object? assigned) => this;
}
