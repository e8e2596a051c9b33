using System.CommandLine;
using Compat.Text;

namespace Compat.Server.Commands;

/// <summary>Finds what a user meant by an unknown argument.</summary>
internal static class Suggestions
{
    private const int MostEdits = 2;
    private const int LettersPerEdit = 2;

    /// <summary>The error for an argument of the broker, which may be a mistyped command.</summary>
    public static string DescribeUnknownForBroker(string argument, Command broker)
    {
        string? advice = SuggestForKnownMistake(argument) ?? SuggestCommand(argument) ?? SuggestOption(argument, broker);
        return $"{argument} is not an argument; {advice ?? "--help lists them"}";
    }

    private static string? SuggestForKnownMistake(string argument)
    {
        string name = NameOf(argument);
        bool isAssignment = argument.StartsWith('-') || argument.Contains('=', StringComparison.Ordinal);
        if (isAssignment && name.Contains('.', StringComparison.Ordinal))
        {
            return $"a setting is given as --override {name}=VALUE";
        }

        if (ushort.TryParse(argument, out _))
        {
            return $"did you mean --port {argument}?";
        }

        return (name, Path.GetExtension(name)) switch
        {
            (_, ".properties" or ".conf") => "a file of settings is given as --config FILE",
            (_, ".yaml" or ".yml" or ".json" or ".jsonl" or ".tar" or ".gz" or ".zst") => "seed data is given as --from PATH",
            ("stop" or "down" or "restart", _) => "Ctrl+C in its terminal or SIGTERM stops a broker cleanly",
            ("serve" or "server" or "up", _) => "compat without a command runs the broker",
            ("console" or "ui", _) => "the web console is on the broker's port, such as http://localhost:9092",
            ("produce", _) => "did you mean compat send?",
            ("consume" or "tail", _) => "did you mean compat read?",
            ("list" or "ls", _) => "did you mean compat look?",
            ("b" or "bootstrap-server", _) => "it follows a command, as in compat look -b HOST:PORT",
            ("p", _) => "did you mean --port?",
            ("v", _) => "did you mean --version?",
            _ => null,
        };
    }

    private static string? SuggestCommand(string argument)
    {
        if (argument.StartsWith('-'))
        {
            return null;
        }

        string? meant = Nearest(Tools.ToolList.NameOfLink(argument) ?? argument, [.. ProgramHelp.CommandNames]);
        if (meant == argument)
        {
            return $"the command comes first, as in compat {meant} [options]";
        }

        return meant is null ? null : $"did you mean compat {meant}?";
    }

    private static string? SuggestOption(string argument, Command command)
    {
        string? meant = Nearest(NameOf(argument), [.. command.Options.Select(option => NameOf(option.Name)), "help"]);
        return meant is null ? null : $"did you mean --{meant}?";
    }

    private static string? Nearest(string typed, string[] names)
    {
        if (typed.Length <= MostEdits)
        {
            return null;
        }

        return Spelling.Nearest(typed, names, Math.Min(MostEdits, typed.Length / LettersPerEdit))
            ?? Array.Find(names, name => name.StartsWith(typed, StringComparison.Ordinal));
    }

    private static string NameOf(string argument) => argument.TrimStart('-').Split('=')[0];
}
