using System.CommandLine;
using System.Globalization;
using Compat.Brokers.Hosting;
using Compat.Images.Commands;

namespace Compat.Server.Commands;

/// <summary>The arguments of the process without a subcommand. <see cref="Parse"/> describes each.</summary>
internal sealed record CommandLine
{
    private const string Description = """
        Without a command, compat runs the broker.
        It keeps its data in $COMPAT_DATA_HOME/compat/data. The default for that variable is $XDG_DATA_HOME or
        ~/.local/share on Linux, ~/Library/Application Support on macOS, and %LOCALAPPDATA% on Windows.
        """;

    public int? Port { get; private init; }

    public string? ConfigFile { get; private init; }

    public IReadOnlyList<string> Overrides { get; private init; } = [];

    public int Brokers { get; private init; } = 1;

    public IReadOnlyList<string> From { get; private init; } = [];

    public bool IsEphemeral { get; private init; }

    public bool IsDurable { get; private init; }

    public bool IsSecure { get; private init; }

    public IReadOnlyList<string> UserFiles { get; private init; } = [];

    public IReadOnlyList<(string Name, string Password)> Users { get; private init; } = [];

    public bool ChecksHealth { get; private init; }

    /// <summary>The start command of another image, which follows the options.</summary>
    public IReadOnlyList<string> ImageCommand { get; private init; } = [];

    /// <summary>Reads the arguments. Returns null if they ask for help or the version, which it then writes to <paramref name="output"/>.</summary>
    /// <exception cref="FormatException">An argument is wrong.</exception>
    public static CommandLine? Parse(IReadOnlyList<string> arguments, TextWriter output)
    {
        var command = new Command("compat", Description);
        Option<string[]> port = command.AddValue("--port", "PORT", "listen on PORT instead of 9092, with a data directory of its own unless log.dirs is set");
        Option<string[]> config = command.AddValue("--config", "FILE", "read settings from FILE, in the form of server.properties");
        Option<string[]> overrides = command.AddValue("--override", "NAME=VALUE", "set one setting; wins over the file and over KAFKA_* environment variables");
        Option<string[]> brokers = command.AddValue(
            "--brokers", "N", "run a cluster of N brokers in this process, with consecutive ports and node ids, and a directory for each under the data directory");
        Option<string[]> from = command.AddValue(
            "--from", "PATH", "before serving, load topics and users (.yaml), records (.jsonl) or a saved state (.tar.zst) from a file or folder; may be repeated");
        Option<bool> ephemeral = command.AddFlag("--ephemeral", "keep the data in a temporary directory that is removed at exit");
        Option<bool> durable = command.AddFlag("--durable", "flush to disk before each acknowledgement; the same as log.flush.interval.messages=1");
        Option<bool> secure = command.AddFlag("--secure", "encrypt with TLS, using generated certificates, and admit only the given users");
        Option<string[]> userFiles = command.AddValue(
            "--users-file", "FILE", "users for --secure, one NAME:PASSWORD on each line; - is standard input, and the environment variable COMPAT_USERS takes the same text");
        Option<string[]> users = command.AddValue("--user", "NAME:PASSWORD", "a user for --secure; may be repeated, and may show in the process list");
        Option<bool> health = command.AddFlag("--health", "exit with 0 if the broker of this configuration is ready, with 1 if not");
        Option<bool> version = command.AddFlag("--version", "print the version");
        int own = StartCommand.IndexIn(arguments, name => command.Options.Any(option => option is Option<string[]> && option.Name == name));
        bool isSecure = arguments.Contains(secure.Name);
        var help = new StringWriter();
        if (Arguments.Parse(command, [.. arguments.Take(own)], help, unknown => DescribeUnknown(unknown, command, isSecure)) is not { } result)
        {
            ProgramHelp.Write(output, help.ToString());
            return null;
        }

        var line = new CommandLine
        {
            Port = ParseNumber(port.Name, result.Last(port), 0, ushort.MaxValue),
            ConfigFile = result.Last(config) is { } file ? ParseFile(config.Name, file) : null,
            Overrides = result.GetValue(overrides) ?? [],
            Brokers = ParseNumber(brokers.Name, result.Last(brokers), 1, LocalCluster.MaxBrokers) ?? 1,
            From = Array.ConvertAll(result.GetValue(from) ?? [], path => ParseFile(from.Name, path)),
            IsEphemeral = result.GetValue(ephemeral),
            IsDurable = result.GetValue(durable),
            IsSecure = result.GetValue(secure),
            UserFiles = Array.ConvertAll(result.GetValue(userFiles) ?? [], name => ParseFile(userFiles.Name, name)),
            Users = Array.ConvertAll(result.GetValue(users) ?? [], user => SecureUsers.Parse(user, users.Name)),
            ChecksHealth = result.GetValue(health),
            ImageCommand = [.. arguments.Skip(own)],
        };
        if (!line.IsSecure && line.Users.Count + line.UserFiles.Count > 0)
        {
            throw new FormatException($"{(line.Users.Count > 0 ? users : userFiles).Name} needs --secure");
        }

        if (line.IsDurable && line.IsEphemeral)
        {
            throw new FormatException("--durable keeps the data and --ephemeral deletes it; use only one of them");
        }

        if (result.GetValue(version))
        {
            output.WriteLine($"compat {Broker.Version}");
            return null;
        }

        return line;
    }

    private static string DescribeUnknown(string argument, Command command, bool isSecure)
    {
        if (!isSecure || !argument.Contains(':', StringComparison.Ordinal))
        {
            return Suggestions.DescribeUnknownForBroker(argument, command);
        }

        // The argument may be a user with a password, which the message must not repeat.
        string shown = argument.StartsWith('-') ? $"{argument.Split('=', ':')[0]}=..." : "NAME:PASSWORD";
        return $"{shown} is not an argument; a user is given by --user NAME:PASSWORD";
    }

    // An empty name comes from a variable that a script has not set.
    private static string ParseFile(string option, string text) => text.Length > 0 ? text : throw new FormatException($"{option} needs a value");

    private static int? ParseNumber(string option, string? text, int least, int most) => text is null ? null
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number >= least && number <= most ? number
        : throw new FormatException($"{option} is a number from {least} to {most} and not {text}");
}
