using System.Globalization;
using Compat.Client.Cluster;
using Compat.Operations.Redrive;
using Compat.Platform.Processes;
using Compat.Text;
using Compat.Text.Times;
using Compat.Tools.Framework;

namespace Compat.Tools.Redrive;

/// <summary><c>compat redrive</c>.</summary>
internal static class RedriveTool
{
    private const string Description = "Sends the dead letters of share groups back to their topics, each once.";

    public static Command Declare() => new(Dialect.Broker, Description, RunAsync)
    {
        Words = "TOPIC",
        RunsWithoutArguments = true,
        FinishesAfterInterrupt = true,
        Options =
        [
            Connection.BootstrapServer().Default(Connection.DefaultServer),
            Connection.CommandConfig(),
            Option.Flag("dry-run", "list the dead letters and send nothing"),
            Option.Value("source", "TOPIC", "only records from this topic"),
            Option.Value("partition", "N", "only records from this partition of it"),
            Option.Value("offsets", "FIRST-LAST", "only records that had these offsets there"),
            Option.Value("group", "GROUP", "only dead letters of this share group"),
            Option.Value("reason", "TEXT", "only dead letters whose reason contains TEXT, such as \"rejected\""),
            .. TimeOptions.Range("dead letters"),
            Option.Value("limit", "N", "at most N"),
        ],
    };

    /// <summary>Runs the redrive and prints its report. Returns whether every selected dead letter was sent, or could be.</summary>
    internal static async Task<bool> SendAsync(
        KafkaClient client, RedriveOptions options, Action<string> print, CancellationToken cancellation)
    {
        await client.ConnectAsync(cancellation);
        RedriveResult result = await RedriveRun.RunAsync(client, options with { OnListed = List }, cancellation);
        string letters = $"{result.Count} dead letters of {options.Topic}";
        string summary = options.IsDryRun ? $"{letters} would be sent back" : $"sent back {letters}";
        if (result.Restamped > 0)
        {
            summary += $"; the timestamp of {result.Restamped} becomes the current time, because retention.ms would soon delete them";
        }

        print(summary);
        foreach ((string reason, int count) in result.Left)
        {
            print($"left {count}: {reason}");
        }

        return result.Left.Count == 0;

        void List(DeadLetter letter, string? problem) =>
            print(letter.Describe(options.Topic) + (problem is null ? "" : $" Cannot be sent: {problem}."));
    }

    private static async Task<int> RunAsync(ToolRun run)
    {
        RedriveOptions options = ReadOptions(run);
        await using KafkaClient client = CreateClient(run, options.Timeout);
        try
        {
            return await SendAsync(client, options, run.Out.WriteLine, run.Interrupted) ? 0 : 1;
        }
        catch (Exception e) when (e is KafkaException or RedriveException)
        {
            // The runner would translate the message into that of a Java client.
            throw new ToolException(e.Message);
        }
    }

    private static RedriveOptions ReadOptions(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        if (arguments.Words is not [{ Length: > 0 } topic])
        {
            throw new UsageException("needs the name of a dead-letter topic");
        }

        string offsets = arguments.Text("offsets") ?? $"0-{long.MaxValue}";
        long[] range = Array.ConvertAll(offsets.Split('-'), end => ParseNumber("offsets", end));
        if (range.Length > 2 || range[0] > range[^1])
        {
            throw UsageException.BadValue("offsets", "FIRST-LAST", offsets);
        }

        return new RedriveOptions
        {
            Topic = topic,
            IsDryRun = arguments.Has("dry-run"),
            SourceTopic = arguments.Text("source"),
            SourcePartition = arguments.Text("partition") is { } index ? (int)ParseNumber("partition", index, int.MaxValue) : null,
            FirstOffset = range[0],
            LastOffset = range[^1],
            Group = arguments.Text("group"),
            Reason = arguments.Text("reason"),
            SinceMs = TimeOf(run, "since") ?? long.MinValue,
            BeforeMs = TimeOf(run, TimeOptions.EndOption(arguments)) ?? long.MaxValue,
            Limit = arguments.Text("limit") is { } count ? ParseNumber("limit", count) : long.MaxValue,
        };
    }

    /// <summary>Only the command line selects the cluster. Scripts rely on the client id and on errors of one line.</summary>
    private static KafkaClient CreateClient(ToolRun run, TimeSpan timeout)
    {
        string given = run.Arguments.Has("bootstrap-server") ? run.Arguments.Text("bootstrap-server")! : run.DefaultServers();
        string servers = ClientSettings.WithDefaultHost(given);
        ClientSettings settings = ReadSettings(run);
        var options = new ClientOptions
        {
            BootstrapServers = Array.ConvertAll(servers.Split(','), ParseServer),
            ClientId = "compat-redrive",
            Timeout = timeout,
            FallsBackToBootstrap = settings.Choice(ClientOptions.FallbackSetting, "true", "false") != 1,
            OnWarning = run.Warn,
        };
        return KafkaClient.Create(settings, options, run.Context.Dialer, run.Context.Version, run.Time, run.Context.CreateRandom());
    }

    private static ClientSettings ReadSettings(ToolRun run)
    {
        Dictionary<string, string> properties = [];
        if (run.Arguments.Text("command-config") is { } file)
        {
            // This reader expands ~ and names the option in its errors.
            byte[] bytes = HostMachine.ReadFile("--command-config", run.Files.Exists(file) ? run.Files.FullPath(file) : file);
            try
            {
                foreach ((_, string name, string value) in JavaProperties.Read(SavedText.Decode(bytes)))
                {
                    properties[name] = value;
                }
            }
            catch (FormatException e)
            {
                throw new ToolException($@"{e.Message} of {file}; a backslash itself is written as \\");
            }
        }

        return new ClientSettings(ClientEnvironment.Apply(properties, run.Files, run.Context.Variable)) { Variable = run.Context.Variable };
    }

    private static (string Host, int Port) ParseServer(string text)
    {
        int colon = text.LastIndexOf(':');
        if (colon <= 0 || JavaText.TryParse(text[(colon + 1)..], 1, ushort.MaxValue) is not { } port)
        {
            throw UsageException.BadValue("bootstrap-server", "HOST:PORT", text);
        }

        return (text[..colon].Trim('[', ']'), (int)port);
    }

    private static long ParseNumber(string option, string text, long max = long.MaxValue)
    {
        if (!long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) || number > max)
        {
            throw UsageException.BadValue(option, "a number", text);
        }

        return number;
    }

    private static long? TimeOf(ToolRun run, string option)
    {
        if (run.Arguments.Text(option) is not { } text)
        {
            return null;
        }

        return new TimeText(run.Time.GetUtcNow().ToUnixTimeMilliseconds()).ParseStrictBound(text)
            ?? throw UsageException.BadValue(option, "a time such as 2026-05-01T12:00Z", text);
    }
}
