using Compat.Text.Settings;

namespace Compat.Images.Commands;

/// <summary>The command that starts the broker in another image: a start script, Redpanda's command line, or a shell command with one of them.</summary>
public sealed record StartCommand
{
    private const int MostShellLevels = 3;

    /// <summary>The settings file of kafka-server-start; null for other commands.</summary>
    internal string? SettingsFile { get; private init; }

    /// <summary>The values of <c>--override</c> of kafka-server-start.</summary>
    internal IReadOnlyList<string> Overrides { get; private init; } = [];

    /// <summary>The words after <c>redpanda start</c>; null for other commands.</summary>
    internal IReadOnlyList<string>? RedpandaOptions { get; private init; }

    /// <summary>Whether it is part of a shell command.</summary>
    internal bool IsInShell { get; private init; }

    /// <summary>Whether <see cref="FindIn"/> saw a request for the help among its arguments.</summary>
    private bool IsHelp { get; init; }

    /// <summary>The index of the argument that begins such a command; the number of arguments if none does.</summary>
    /// <param name="arguments">The program's arguments.</param>
    /// <param name="takesValue">Whether an argument is an option of the program that takes the next one as its value.</param>
    public static int IndexIn(IReadOnlyList<string> arguments, Func<string, bool> takesValue)
    {
        int index = 0;
        while (index < arguments.Count && arguments[index].StartsWith('-'))
        {
            index += takesValue(arguments[index]) ? 2 : 1;
        }

        string first = index < arguments.Count ? arguments[index].Split(' ')[0] : "";
        return IsScript(first) || IsServerStart(first) || IsShell(first) || first == "start" || NameOf(first) is "redpanda" or "rpk" ? index : arguments.Count;
    }

    /// <summary>Whether such a command asks for the help. In a shell's script, the options of other commands do not count.</summary>
    public static bool AsksForHelp(IReadOnlyList<string> arguments)
    {
        if (arguments.Count == 0)
        {
            return false;
        }

        if (!IsShell(arguments[0]))
        {
            return HasHelp(WordsOf(arguments));
        }

        StartCommand? found = FindIn(string.Join(' ', arguments.Skip(1)), new Dictionary<string, string>(), MostShellLevels);
        return found?.IsHelp ?? HasHelp(arguments);
    }

    /// <exception cref="ConfigException">The command starts no broker.</exception>
    internal static StartCommand Parse(IReadOnlyList<string> arguments, IReadOnlyDictionary<string, string> variables)
    {
        if (arguments.Count == 0)
        {
            return new StartCommand();
        }

        if (IsShell(arguments[0]))
        {
            return FindIn(string.Join(' ', arguments.Skip(1)), variables, MostShellLevels) is { } found
                ? found with { IsInShell = true }
                : throw new ConfigException($"the {NameOf(arguments[0])} command names no start script of Kafka, and this program is not a shell; make the shell the entrypoint");
        }

        string[] words = WordsOf(arguments);
        return words.SkipWhile(word => IsScript(word) || NameOf(word) == "rpk").ToArray() switch
        {
            [] or ["start"] when NameOf(words[0]) != "rpk" => new StartCommand(),
            ["start", .. var options] => new StartCommand { RedpandaOptions = options },
            [var program, "start", .. var options] when NameOf(program) == "redpanda" => new StartCommand { RedpandaOptions = options },
            [var program, .. var rest] when IsServerStart(program) => OfServerStart(rest),
            _ => throw new ConfigException($"this {NameOf(words[0])} command is not supported; use redpanda start, a start script without arguments, or a tool that --help lists"),
        };
    }

    internal static bool HasHelp(IEnumerable<string> words) => words.TakeWhile(word => word != "--").Any(word => word is "--help" or "-h");

    /// <summary>The last start command of a script. Earlier commands often name the start script to edit it.</summary>
    private static StartCommand? FindIn(string script, IReadOnlyDictionary<string, string> variables, int levels)
    {
        foreach (List<string> words in Enumerable.Reverse(ShellWords.Split(script, variables)))
        {
            for (int i = 0; i < words.Count; i++)
            {
                string[] rest = [.. words.Skip(i + 1)];
                StartCommand? found = words[i].Any(char.IsWhiteSpace) ? levels > 1 ? FindIn(words[i], variables, levels - 1) : null
                    : IsServerStart(words[i]) ? OfServerStart(rest)
                    : NameOf(words[i]) is "redpanda" or "rpk" && rest is ["start", .. var options] ? new StartCommand { RedpandaOptions = options }
                    : IsScript(words[i]) && !rest.Contains("redpanda") ? new StartCommand()
                    : null;
                if (found is not null)
                {
                    return found with { IsHelp = found.IsHelp || HasHelp(rest) };
                }
            }
        }

        return null;
    }

    // Redpanda's entrypoint splits its arguments at white space, so files write "--smp 1" as one.
    private static string[] WordsOf(IReadOnlyList<string> arguments) =>
        IsServerStart(arguments[0]) ? [.. arguments] : Split(string.Join(' ', arguments));

    // A backslash by itself continues a line of the compose file.
    private static string[] Split(string text) => Array.FindAll(text.Split((char[]?)null), word => word is not ("" or "\\"));

    private static StartCommand OfServerStart(string[] arguments)
    {
        string[] words = [.. arguments.SelectMany(word => word.Split('=', 2) is ["--override", _] parts ? parts : [word])];
        return new()
        {
            SettingsFile = words.TakeWhile(word => word != "--override").FirstOrDefault(word => !word.StartsWith('-')),
            Overrides = [.. words.Where((_, index) => index > 0 && words[index - 1] == "--override")],
        };
    }

    private static bool IsScript(string word) => word
        is "/etc/confluent/docker/run" or "/etc/confluent/docker/launch" or "/etc/kafka/docker/run" or "/etc/kafka/docker/launch" or "/__cacert_entrypoint.sh"
        or "/opt/bitnami/scripts/kafka/entrypoint.sh" or "/opt/bitnami/scripts/kafka/run.sh" or "/entrypoint.sh" or "/run.sh"
        or "start-kafka.sh" or "/usr/bin/start-kafka.sh" or "/docker-entrypoint.sh";

    private static bool IsServerStart(string word) => NameOf(word) is "kafka-server-start" or "kafka-server-start.sh";

    private static bool IsShell(string word) => NameOf(word) is "sh" or "bash";

    private static string NameOf(string path) => path[(path.LastIndexOf('/') + 1)..];
}
