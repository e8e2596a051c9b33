using Compat.Tools.Framework;

namespace Compat.Server.Commands;

/// <summary>Finds what a user meant by an unknown argument.</summary>
internal static class Suggestions
{
    /// <summary>The error for an argument of the broker, which may be a mistyped command; null if the parser's error is the best.</summary>
    public static string? Describe(string argument, bool isSecure)
    {
        // The argument may be a user with a password, which the message must not repeat.
        if (isSecure && argument.Contains(':', StringComparison.Ordinal))
        {
            return argument.StartsWith('-') ? null : UnknownArgument.Describe("NAME:PASSWORD", "a user is given by --user NAME:PASSWORD");
        }

        string? advice = SuggestForKnownMistake(argument) ?? SuggestCommand(argument);
        return advice is null ? null : UnknownArgument.Describe(argument, advice);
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

        string? meant = UnknownArgument.Nearest(Tools.ToolList.NameOfLink(argument) ?? argument, [.. ProgramHelp.CommandNames]);
        if (meant == argument)
        {
            return $"the command comes first, as in compat {meant} [options]";
        }

        return meant is null ? null : $"did you mean compat {meant}?";
    }

    private static string NameOf(string argument) => argument.TrimStart('-').Split('=')[0];
}
