using System.Globalization;
using Compat.Brokers.Hosting;
using Compat.Tools.Redrive;

namespace Compat.Server;

/// <summary>What the process was started to do.</summary>
internal enum Command
{
    /// <summary>Be a broker.</summary>
    Run,

    /// <summary>Say whether a broker with this configuration is ready, as the exit code.</summary>
    CheckHealth,

    /// <summary>Print the version.</summary>
    PrintVersion,

    /// <summary>Print what the arguments are.</summary>
    PrintHelp,

    /// <summary>Send dead letters back.</summary>
    Redrive,
}

/// <summary>The arguments of the process.</summary>
/// <param name="Command">What to do.</param>
/// <param name="ConfigFile">--config: a file in the form of server.properties.</param>
/// <param name="Overrides">--override: settings that win over the file and the environment.</param>
/// <param name="Brokers">--brokers: how many brokers of one cluster run in this process.</param>
/// <param name="IsEphemeral">--ephemeral: keep the data in a temporary directory that is gone at exit.</param>
internal sealed record CommandLine(Command Command, string? ConfigFile, IReadOnlyList<string> Overrides, int Brokers, bool IsEphemeral)
{
    /// <summary>--port: the port of the first client listener; null leaves it to the settings.</summary>
    public int? Port { get; private init; }

    /// <summary>--secure: encrypt, and admit only the given users.</summary>
    public bool IsSecure { get; private init; }

    /// <summary>--user: users of --secure.</summary>
    public IReadOnlyList<(string Name, string Password)> Users { get; private init; } = [];

    /// <summary>--users-file: files with more users, where <c>-</c> is standard input.</summary>
    public IReadOnlyList<string> UserFiles { get; private init; } = [];

    /// <summary>What --help prints.</summary>
    public const string Help = """
        compat: a broker that speaks the Kafka protocol

          --port PORT            listen on PORT instead of 9092, with a data directory of its own unless log.dirs is set
          --config FILE          read settings from FILE, in the form of server.properties
          --override NAME=VALUE  set one setting; wins over the file and over KAFKA_* environment variables
          --brokers N            run a cluster of N brokers in this process: ports and node ids follow each other, and each
                                 broker has a directory of its own under the data directory
          --ephemeral            keep the data in a temporary directory that is removed at exit
          --secure               encrypt by TLS, with certificates that are made and kept, and admit only the given users
          --users-file FILE      users for --secure, one NAME:PASSWORD on each line; - is standard input, and the
                                 environment variable COMPAT_USERS takes the same text
          --user NAME:PASSWORD   a user for --secure; may be repeated, and may show in the process list
          --health               exit with 0 if the broker of this configuration is ready, with 1 if not
          --version              print the version
          --help                 print this

        compat redrive TOPIC sends dead letters of share groups back to where they came from; compat redrive --help says more.

        Without any of them it is a single node on localhost:9092 that creates topics on demand and keeps its data
        in $XDG_DATA_HOME/compat/data, which is ~/.local/share/compat/data if that is not set.
        """;

    /// <summary>What to send back; null if that is not asked for, or only for help with it.</summary>
    public RedriveOptions? Redrive { get; init; }

    /// <summary>Reads the arguments; the message of a <see cref="FormatException"/> says which is wrong.</summary>
    public static CommandLine Parse(IReadOnlyList<string> arguments)
    {
        if (arguments is [RedriveArguments.Command, ..])
        {
            return new CommandLine(Command.Redrive, null, [], 1, false) { Redrive = RedriveArguments.Parse([.. arguments.Skip(1)]) };
        }

        var command = Command.Run;
        string? configFile = null;
        var overrides = new List<string>();
        int brokers = 1;
        int? port = null;
        List<string> userFiles = [];
        bool isEphemeral = false;
        bool isSecure = false;
        List<(string Name, string Password)> users = [];
        for (int i = 0; i < arguments.Count; i++)
        {
            (string name, string? value) = Split(arguments[i]);
            switch (name)
            {
                case "--config":
                    configFile = ParseFile(name, value ?? Next(arguments, ref i));
                    break;
                case "--users-file":
                    userFiles.Add(ParseFile(name, value ?? Next(arguments, ref i)));
                    break;
                case "--port":
                    port = ParseNumber(name, value ?? Next(arguments, ref i), 0, ushort.MaxValue);
                    break;
                case "--override":
                    overrides.Add(value ?? Next(arguments, ref i));
                    break;
                case "--brokers":
                    brokers = ParseNumber(name, value ?? Next(arguments, ref i), 1, LocalCluster.MaxBrokers);
                    break;
                case "--ephemeral" when value is null:
                    isEphemeral = true;
                    break;
                case "--secure" when value is null:
                    isSecure = true;
                    break;
                case "--user":
                    users.Add(SecureUsers.Parse(value ?? Next(arguments, ref i), name));
                    break;
                case "--health" when value is null:
                    command = Command.CheckHealth;
                    break;
                case "--version" when value is null:
                    command = Command.PrintVersion;
                    break;
                case "--help" or "-h" when value is null:
                    command = Command.PrintHelp;
                    break;
                case var other when arguments.Contains("--secure") && arguments[i].Contains(':', StringComparison.Ordinal):
                    // Perhaps a user with a password, which is not repeated.
                    throw new FormatException($"{(other.StartsWith('-') ? $"{other}=..." : "NAME:PASSWORD")} is not an argument; a user is given by --user NAME:PASSWORD");
                default:
                    throw new FormatException($"{arguments[i]} is not an argument; --help lists them");
            }
        }

        return isSecure || users.Count + userFiles.Count == 0
            ? new CommandLine(command, configFile, overrides, brokers, isEphemeral) { Port = port, IsSecure = isSecure, Users = users, UserFiles = userFiles }
            : throw new FormatException($"{(users.Count > 0 ? "--user" : "--users-file")} needs --secure");
    }

    // An empty name comes from a variable that a script has not set.
    private static string ParseFile(string option, string text) => text.Length > 0 ? text : throw new FormatException($"{option} needs a value");

    private static int ParseNumber(string option, string text, int least, int most) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number >= least && number <= most
            ? number
            : throw new FormatException($"{option} is a number from {least} to {most} and not {text}");

    internal static (string Name, string? Value) Split(string argument)
    {
        int equals = argument.IndexOf('=', StringComparison.Ordinal);
        return equals < 0 ? (argument, null) : (argument[..equals], argument[(equals + 1)..]);
    }

    internal static string Next(IReadOnlyList<string> arguments, ref int i) =>
        i + 1 < arguments.Count ? arguments[++i] : throw new FormatException($"{arguments[i]} needs a value");
}
