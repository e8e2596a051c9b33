namespace Compat.Tools.Framework;

/// <summary>The parser whose syntax and error messages a tool follows.</summary>
public enum Dialect
{
    /// <summary>jopt-simple: one or two dashes, any order, no abbreviations. Help goes to stderr with exit code 1.</summary>
    Jopt,

    /// <summary>argparse4j: subcommands and unique prefixes. Help goes to stdout.</summary>
    Argparse,

    /// <summary>compat's own commands: the syntax of <see cref="Jopt"/>, usage first in the help, and errors of one line that name the command.</summary>
    Own,

    /// <summary>The texts of <see cref="Own"/> with the broker's syntax, in which the last value counts.</summary>
    Broker,
}

/// <summary>The declaration of a tool or of one of its subcommands.</summary>
public sealed class Command
{
    /// <summary>The Kafka release whose tools these follow. Scripts read it from <c>--version</c> to choose their options.</summary>
    public const string KafkaVersion = "4.4.0";

    /// <summary>Declares a tool. <paramref name="run"/> returns the exit code, and is null if there are subcommands.</summary>
    public Command(Dialect dialect, string description, Func<ToolRun, Task<int>>? run = null)
    {
        (Dialect, Description, Run) = (dialect, description, run);
        Version = dialect == Dialect.Jopt ? KafkaVersion : null;
        HelpExitCode = IsOwn ? 0 : 1;
    }

    /// <summary>Declares a subcommand.</summary>
    public Command(string name, string description, Func<ToolRun, Task<int>> run)
        : this(Dialect.Argparse, description, run) => Name = name;

    /// <summary>The name of a subcommand. For a tool, it replaces the name in argparse4j's errors, as in "kafka-transactions.sh".</summary>
    public string? Name { get; init; }

    /// <summary>The description. Its first line appears in lists of tools.</summary>
    public string Description { get; }

    /// <summary>The options, without <c>--help</c>, <c>--version</c> and <c>--strict</c>.</summary>
    public IReadOnlyList<Option> Options { get; init; } = [];

    /// <summary>Whether <c>--strict</c> could change nothing, so that it is refused.</summary>
    public bool LacksStrict { get; init; }

    /// <summary>The subcommands.</summary>
    public IReadOnlyList<Command> Subcommands { get; init; } = [];

    /// <summary>The words that belong to no option, as the help shows them, such as "TOPIC". <see cref="ParsedArguments.Words"/> has their values.</summary>
    public string? Words { get; init; }

    /// <summary>Whether the first of <see cref="Words"/> ends the options, because the rest belongs to another tool.</summary>
    public bool StopsAtFirstWord { get; init; }

    /// <summary>What <c>--version</c> prints; null refuses that option.</summary>
    public string? Version { get; init; }

    /// <summary>The exit code of <c>--help</c>. With 0, the help goes to stdout in either dialect.</summary>
    public int HelpExitCode { get; init; }

    /// <summary>The exit code after wrong use, and after a failure of compat's own commands.</summary>
    public int UsageExitCode { get; init; } = 1;

    /// <summary>Whether a call without arguments runs the tool instead of printing its help.</summary>
    public bool RunsWithoutArguments { get; init; }

    /// <summary>Whether the tool has work to finish after Ctrl+C. Other tools are abandoned at once. The exit code is 130 either way.</summary>
    public bool FinishesAfterInterrupt { get; init; }

    /// <summary>A line for standard error after Ctrl+C, if the work may continue elsewhere.</summary>
    public string? InterruptNotice { get; init; }

    /// <summary>Replaces the first line of an error of the parser itself, such as an unknown option. See <see cref="ToolException.Uncaught"/>.</summary>
    public Func<ToolException, string>? DescribeParseError { get; init; }

    /// <summary>Reports a failure of the run and returns the exit code. The default for Kafka's tools is <see cref="ToolRun.Fail(ToolException)"/>. A <see cref="UsageException"/> does not come here.</summary>
    public Func<ToolRun, ToolException, int>? OnFailure { get; init; }

    internal Dialect Dialect { get; }

    internal bool IsOwn => Dialect is Dialect.Own or Dialect.Broker;

    internal Func<ToolRun, Task<int>>? Run { get; }

    /// <summary>Parses the arguments of a command that the program runs itself, such as the broker.</summary>
    /// <exception cref="UsageException">An option is unknown or lacks its value.</exception>
    public ParsedArguments Parse(IReadOnlyList<string> arguments)
    {
        var result = new ParsedArguments(this, arguments);
        Parse(result);
        return result;
    }

    /// <summary>The help, with <paramref name="program"/> in its usage line.</summary>
    public string Help(string program) => HelpText.Of(program, this, subcommand: null);

    /// <summary>Whether an argument such as <c>--port</c> is followed by a value.</summary>
    public bool TakesValue(string argument) => Options.Any(option => option.Arity == Arity.One && option.IsWrittenAs(argument));

    internal void Parse(ParsedArguments result)
    {
        Action<Command, ParsedArguments> parse = Dialect switch
        {
            Dialect.Argparse => ArgparseParser.Parse,
            Dialect.Broker => BrokerDialectParser.Parse,
            _ => JoptParser.Parse,
        };
        Option help = result.Declared.First(option => option.Name == "help");
        bool asksForHelp = HasHelp(result.Raw, help);
        try
        {
            parse(this, result);
        }
        catch (UsageException) when (asksForHelp)
        {
            // A user who asks for the help has often not finished the other arguments.
        }

        if (asksForHelp)
        {
            result.Add(help);
        }
    }

    /// <summary>The options that a user can write, for this tool or for one of its subcommands.</summary>
    internal List<Option> OptionsOf(Command? subcommand)
    {
        List<Option> options = subcommand is null ? [.. Options] : [.. subcommand.Options, .. Options.Where(option => option.IsAddition)];
        bool isTool = Run is not null || Subcommands.Count > 0;
        if (isTool && !LacksStrict && !options.Exists(option => option.Name == "strict"))
        {
            options.Add(IsOwn ? Option.Strict().Unlisted() : Option.Strict());
        }

        Option help = Option.Flag("help", "print this help");
        options.Add(Dialect == Dialect.Argparse || HelpExitCode == 0 ? help.Short('h') : help);
        if (Version is not null && subcommand is null)
        {
            Option version = Option.Flag("version", "print the Kafka version that this tool follows");
            options.Add(Dialect == Dialect.Argparse ? version.Short('v') : version);
        }

        return options;
    }

    /// <summary>
    /// Whether the command's own arguments ask for the help. <c>--help</c> counts even where a value is due, so that it never starts work.
    /// </summary>
    private bool HasHelp(IReadOnlyList<string> words, Option help)
    {
        bool isValue = false;
        foreach (string word in words)
        {
            if (isValue ? word == "--help" : help.IsWrittenAs(word))
            {
                return true;
            }

            if (!isValue && (word == "--" || (StopsAtFirstWord && !word.StartsWith('-'))))
            {
                return false;
            }

            isValue = !isValue && TakesValue(word);
        }

        return false;
    }
}
