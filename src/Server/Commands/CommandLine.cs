using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Hosting;
using Compat.Images.Commands;
using Compat.Platform.Network;
using Compat.Tools.Framework;

namespace Compat.Server.Commands;

/// <summary>
/// The arguments of the broker and of <c>compat status</c>. It copies <see cref="ClusterArguments"/>, so that a start without arguments
/// does not load the tools' assembly.
/// </summary>
internal sealed record CommandLine
{
    public int? Port { get; private init; }

    public string? ConfigFile { get; private init; }

    public IReadOnlyList<string> Overrides { get; private init; } = [];

    public int Brokers { get; private init; } = 1;

    public IReadOnlyList<string> From { get; private init; } = [];

    public bool IsDryRun { get; private init; }

    public bool IsEphemeral { get; private init; }

    public bool IsDurable { get; private init; }

    public bool SkipsFlushes { get; private init; }

    public bool IsSecure { get; private init; }

    public bool HasAwsIam { get; private init; }

    public IReadOnlyList<UsersFile> UserFiles { get; private init; } = [];

    public IReadOnlyList<(string Name, string Password)> Users { get; private init; } = [];

    public string? ClusterSecretFile { get; private init; }

    public string? CertificateFolder { get; private init; }

    public bool ChecksHealth { get; private init; }

    /// <summary>The brokers of <c>compat status -b</c>.</summary>
    public IReadOnlyList<ListenerEndpoint> Servers { get; private init; } = [];

    /// <summary>The start command of another image, which follows the options.</summary>
    public IReadOnlyList<string> ImageCommand { get; private init; } = [];

    /// <exception cref="FormatException">A user is malformed.</exception>
    public static CommandLine Of(ClusterArguments cluster) => new()
    {
        Port = cluster.Port,
        ConfigFile = cluster.ConfigFile,
        Overrides = cluster.Overrides,
        Brokers = cluster.Brokers,
        From = cluster.From,
        IsEphemeral = cluster.IsEphemeral,
        IsDurable = cluster.IsDurable,
        SkipsFlushes = cluster.SkipsFlushes,
        IsSecure = cluster.IsSecure,
        HasAwsIam = cluster.HasAwsIam,
        UserFiles = [.. cluster.UserFiles.Select(path => new UsersFile(path))],
        Users = [.. cluster.Users.Select(user => SecureUsers.Parse(user, "--user"))],
    };

    /// <summary>Reads the arguments. Returns null if they ask for help or the version, which it then writes to <paramref name="output"/>.</summary>
    /// <exception cref="FormatException">An argument is wrong.</exception>
    public static CommandLine? Parse(IReadOnlyList<string> arguments, TextWriter output)
    {
        if (arguments is ["help", "tools"])
        {
            ProgramHelp.WriteKafkaTools(output);
            return null;
        }

        bool isStatus = arguments is [BrokerCommands.Status, ..];
        try
        {
            return Parse(isStatus ? [.. arguments.Skip(1)] : arguments, isStatus, output);
        }
        catch (UsageException e)
        {
            string? better = e.Unknown is null ? null : Suggestions.Describe(e.Unknown, isSecure: arguments.Contains("--secure"));
            throw new FormatException(better ?? e.Message);
        }
    }

    private static CommandLine? Parse(IReadOnlyList<string> arguments, bool isStatus, TextWriter output)
    {
        Command command = isStatus ? BrokerCommands.DeclareStatus() : BrokerCommands.DeclareBroker();
        int own = StartCommand.IndexIn(arguments, command.TakesValue);
        ParsedArguments parsed = command.Parse([.. arguments.Take(own)]);
        if (parsed.Has("help") || StartCommand.AsksForHelp([.. arguments.Skip(own)]))
        {
            output.Write(isStatus ? command.Help($"compat {BrokerCommands.Status}") : ProgramHelp.Describe());
            return null;
        }

        CommandLine line = Of(new ClusterArguments(parsed)) with
        {
            IsDryRun = parsed.Has("dry-run"),
            ClusterSecretFile = SecurePathOf(parsed, "cluster-secret-file"),
            CertificateFolder = SecurePathOf(parsed, "certificates"),
            ChecksHealth = isStatus || parsed.Has("health"),
            Servers = isStatus ? ServersOf(parsed) : [],
            ImageCommand = [.. arguments.Skip(own)],
        };
        if (parsed.Has("version"))
        {
            output.WriteLine($"compat {Broker.Version}");
            return null;
        }

        return line;
    }

    private static string? SecurePathOf(ParsedArguments parsed, string option)
    {
        string? path = parsed.Text(option);
        UsageException.ThrowIf(path is "", $"--{option} needs a value");
        UsageException.ThrowIf(path is not null && !parsed.Has("secure"), $"--{option} needs --secure");
        return path;
    }

    private static ListenerEndpoint[] ServersOf(ParsedArguments parsed)
    {
        // An address replaces all options that describe the broker.
        parsed.Exclude(BrokerCommands.Servers, [.. parsed.Sequence]);
        IEnumerable<LocalAddress> addresses = (parsed.Text(BrokerCommands.Servers)?.Split(',') ?? []).Select(LocalAddress.Parse);
        return [.. addresses.Select(address => new ListenerEndpoint("PLAINTEXT", SecurityProtocol.Plaintext, address.Host, address.Port))];
    }
}
