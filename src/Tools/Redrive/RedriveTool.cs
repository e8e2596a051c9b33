using System.Globalization;
using Compat.Client.Cluster;
using Compat.Operations.Filtering;
using Compat.Operations.Findings;
using Compat.Operations.Pulling;
using Compat.Operations.Redrive;
using Compat.Operations.Sending;
using Compat.Platform.Processes;
using Compat.Schemas.Remote;
using Compat.Text;
using Compat.Text.Times;
using Compat.Tools.Framework;
using Compat.Tools.Producing;
using Compat.Tools.Reading;
using Compat.Tools.Registry;

namespace Compat.Tools.Redrive;

/// <summary><c>compat redrive</c>.</summary>
internal static class RedriveTool
{
    private const string Description = "Sends dead letters back to their topics, each once.";
    private const string Servers = "bootstrap.servers";

    public static Command Declare() => new(Dialect.Broker, Description, RunAsync)
    {
        Words = "TOPIC",
        RunsWithoutArguments = true,
        FinishesAfterInterrupt = true,
        InterruptNotice = "compat redrive: interrupted, so the result is incomplete.",
        Options =
        [
            Connection.BootstrapServer().Default(Connection.DefaultServer),
            Connection.CommandConfig(),
            Connection.CommandProperty(),
            Option.Flag("dry-run", "list the dead letters with their keys and values, and send nothing"),
            Option.Flag("again", "also send the selected dead letters that an earlier run sent back"),
            Option.Value("headers", "FRAMEWORK", $"the writer of the dead letters, {LetterFormat.Choices}; by default a share group")
                .Suggests([.. LetterFormat.All.Select(format => format.Name)]),
            Option.Value("to", "TOPIC", "send to this topic; without --headers, every record is sent as it is"),
            Option.Value("topic-from", "PLACE", "the place of the original topic in your own format: header.NAME, or a JSON field such as source.topic"),
            Option.Value("value-from", "PLACE", "the place of the original value"),
            Option.Value("value-as", "ENCODING", $"what that place holds: {LetterEnvelope.Encodings}; a JSON string needs it"),
            Option.Value("key-from", "PLACE", "the place of the original key"),
            Option.Value("key-as", "ENCODING", "what that place holds, as for --value-as"),
            Option.Value("headers-from", "FIELD", "the field with the original headers: an object, or a list of names and values"),
            Option.Value("headers-as", "ENCODING", "what the values of those headers hold, as for --value-as"),
            PartitionerOption.Declare(),
            Option.Flag("copies", "send Spring's dead letters, which may lack data, instead of the originals"),
            Option.Value("drop-header", "NAME", "remove this header, such as a count of attempts; NAME may end in *").Repeated(),
            AllowOption.Declare(FindingKind.AlteredData, FindingKind.Compacted, FindingKind.ExpiringProgress, FindingKind.Partial, FindingKind.UnknownName, FindingKind.WrongSerializer),
            Option.Flag("allow-compacted", "also send to compacted topics, where an old value replaces a newer one"),
            Option.Value("source", "TOPIC", "only records from this topic"),
            Option.Value("partition", "N", "only records from this partition of it"),
            Option.Value("offsets", "FIRST-LAST", "only records that had these offsets there"),
            Option.Value("group", "GROUP", "only dead letters of this share group or Spring consumer group"),
            Option.Value("reason", "TEXT", "only dead letters whose reason contains TEXT, such as \"rejected\""),
            .. TimeOptions.Range("dead letters"),
            .. SearchOptions.Declare("dead letters"),
            RegistrySetup.RegistryOption("read Avro and Protobuf for --key, --where, --dry-run and your own format"),
            .. FormatOptions.Declare(),
            Option.Value("limit", "N", "at most N"),
        ],
    };

    /// <summary>Runs the redrive and prints its report. Returns the exit code.</summary>
    internal static async Task<int> SendAsync(
        KafkaClient client, RedriveOptions options, Action<string> print, Action<string> note, RecordText? text, CancellationToken cancellation)
    {
        var content = new LetterPreview(text);
        await client.ConnectAsync(cancellation);
        RedriveResult result = await RunCountedAsync(client, options with { OnListed = List }, note, cancellation);

        // Scripts for share groups read the count from this line, which has always had the plural.
        string amount = options.IsForShareGroups ? $"{result.Count} dead letters" : WritePlan.Counted(result.Count, "dead letter");
        string letters = $"{amount} of {options.Topic}";
        string summary = options.IsDryRun ? $"{letters} would be sent back" : $"sent back {letters}";
        if (result.Restamped > 0)
        {
            summary += $"; the timestamp of {result.Restamped} becomes the current time, "
                + "because retention.ms would soon delete them or message.timestamp.before.max.ms refuses them";
        }

        print(summary);
        foreach ((string reason, int count) in result.Left)
        {
            print(OutputWriter.Escape($"left {count}: {reason}"));
        }

        // Scripts for share groups count the lines of standard output.
        Action<string> preview = options.IsForShareGroups ? note : print;
        foreach ((string topic, long count) in result.Destinations.Where(_ => options.IsDryRun))
        {
            preview($"{WritePlan.Counted(count, "record")} would go to {topic}; every group that reads it gets the records again");
        }

        if (options.IsDryRun)
        {
            options.Search?.Explain().ForEach(note);
        }

        foreach (string warning in result.Warnings)
        {
            note(warning);
        }

        if (result.IsPartial)
        {
            note($"The run has not seen every dead letter. {AllowedFindings.OptOut(FindingKind.Partial)}");
        }

        int exitCode = result.IsPartial ? AllowOption.PartialExitCode : 0;
        return result.Left.Count > 0 ? 1 : exitCode;

        void List(DeadLetter letter, string? problem)
        {
            (string? key, string? value) = content.Of(letter.Outgoing ?? letter.Record);
            string refusal = problem is null ? "" : $" Cannot be sent: {problem}.";
            print(OutputWriter.Escape($"{letter.Describe(options.Topic)}{refusal} | key {key ?? "(null)"} | value {value ?? "(null)"}"));
        }
    }

    /// <summary>Says how far a run has come if it fails or is interrupted.</summary>
    private static async Task<RedriveResult> RunCountedAsync(
        KafkaClient client, RedriveOptions options, Action<string> note, CancellationToken cancellation)
    {
        long sent = 0;
        try
        {
            return await RedriveRun.RunAsync(client, options with { OnSent = options.OnSent + (_ => sent++) }, cancellation);
        }
        catch (Exception e) when (sent > 0 || (cancellation.IsCancellationRequested && !options.IsDryRun))
        {
            // A commit that has failed may still have taken effect.
            string amount = (e is OperationCanceledException ? "" : "at least ") + WritePlan.Counted(sent, "dead letter");
            string next = options.SendsAgain ? "Another run with --again starts over, and repeats these too." : "The same command sends the rest.";
            note($"sent back {amount} of {options.Topic} before the run stopped. {next}");
            throw;
        }
    }

    private static async Task<int> RunAsync(ToolRun run)
    {
        RedriveOptions options = ReadOptions(run);
        if (options.FindConflict() is { } conflict)
        {
            throw new UsageException(conflict);
        }

        Dictionary<string, string> properties = ReadProperties(run);
        SelectCluster(run, properties);
        bool placesKeys = (options.To ?? options.Envelope.TopicFrom) is not null;
        PartitionerOption.WarnOfSetting(run, placesKeys ? properties.GetValueOrDefault("partitioner") : null);
        await using KafkaClient client = CreateClient(run, properties, options.Timeout);
        try
        {
            (options, RecordText? shown) = await AddDecodingAsync(run, client, properties, options);
            return await SendAsync(client, options, run.Out.WriteLine, text => Note(run, text), shown, run.Interrupted);
        }
        catch (Exception e) when (e is KafkaException or RedriveException or RegistryClientException)
        {
            // The runner would translate the message into that of a Java client.
            throw new ToolException(e.Message);
        }
    }

    private static void Note(ToolRun run, string text) => run.Error.WriteLine($"compat redrive: {OutputWriter.Escape(text)}");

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
            SendsAgain = arguments.Has("again"),
            Headers = arguments.Text("headers") is { } name ? ParseFormat(name) : null,
            To = arguments.Text("to"),
            Envelope = new LetterEnvelope
            {
                TopicFrom = arguments.Text("topic-from"),
                KeyFrom = arguments.Text("key-from"),
                KeyAs = ReadEncoding(arguments, "key-as"),
                ValueFrom = arguments.Text("value-from"),
                ValueAs = ReadEncoding(arguments, "value-as"),
                HeadersFrom = arguments.Text("headers-from"),
                HeadersAs = ReadEncoding(arguments, "headers-as"),
            },
            Partitioner = PartitionerOption.Read(arguments),
            SendsCopies = arguments.Has("copies"),
            DroppedHeaders = arguments.All("drop-header"),
            Allowed = AllowOption.Read(arguments, FindingKind.Compacted),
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

    private static PartEncoding? ReadEncoding(ParsedArguments arguments, string option) => arguments.Text(option) is { } name
        ? LetterEnvelope.FindEncoding(name) ?? throw UsageException.BadValue(option, LetterEnvelope.Encodings, name)
        : null;

    private static LetterFormat ParseFormat(string name) =>
        LetterFormat.Find(name) ?? throw UsageException.BadValue("headers", LetterFormat.Choices, name);

    /// <summary>Adds the search and the envelope's schemas. Returns the decoder of the preview, if there is a registry or a format.</summary>
    private static async Task<(RedriveOptions Options, RecordText? Shown)> AddDecodingAsync(
        ToolRun run, KafkaClient client, Dictionary<string, string> properties, RedriveOptions options)
    {
        Selection selection = SearchOptions.Of(run.Arguments);
        var formats = FormatOptions.Of(run.Arguments);
        if (!selection.IsSearch && !options.IsDryRun && !options.Envelope.IsUsed)
        {
            return (options, null);
        }

        RemoteSchemas? schemas = run.Arguments.Has("registry") || formats.NeedsSchema
            ? run.RegistryOfCommand(properties)
            : await run.FindBrokerSchemasAsync(client);
        bool decodesValues = schemas is not null || run.Arguments.Has("value-format");
        LetterSearch? search = selection.IsSearch ? new LetterSearch(selection, CreateText()) { LacksRegistry = !decodesValues } : null;
        return (options with { Search = search, Envelope = options.Envelope with { Schemas = schemas } }, decodesValues || run.Arguments.Has("key-format") ? CreateText() : null);

        RecordText CreateText() => new(schemas, options.Topic, formats.Key, formats.Value);
    }

    /// <summary>Client settings do not select the cluster, because existing scripts would then write to another one.</summary>
    private static void SelectCluster(ToolRun run, Dictionary<string, string> properties)
    {
        if (run.Arguments.Has("bootstrap-server"))
        {
            properties[Servers] = ClientSettings.WithDefaultHost(run.Arguments.Text("bootstrap-server")!);
            return;
        }

        string servers = ClientSettings.WithDefaultHost(run.DefaultServers());
        if (properties.GetValueOrDefault(Servers) is { } ignored && ignored != servers)
        {
            Note(run, $"The client setting {Servers} is ignored, and this run uses {servers}. For that cluster, add -b {ignored}.");
        }

        properties[Servers] = servers;
        if (run.Context.Variable(Connection.RegistryVariable) is { Length: > 0 } registry)
        {
            properties.TryAdd(RegistrySettings.UrlSetting, registry);
        }
    }

    /// <summary>Scripts rely on the client id and on errors of one line.</summary>
    private static KafkaClient CreateClient(ToolRun run, Dictionary<string, string> properties, TimeSpan timeout)
    {
        var settings = new ClientSettings(properties) { Variable = run.Context.Variable };
        var options = new ClientOptions
        {
            BootstrapServers = Array.ConvertAll(properties[Servers].Split(','), ParseServer),
            ClientId = "compat-redrive",
            Timeout = timeout,
            FallsBackToBootstrap = settings.Choice(ClientOptions.FallbackSetting, "true", "false") != 1,
            OnWarning = run.Warn,
        };
        return KafkaClient.Create(settings, options, run.Context.Dialer, run.Context.Version, run.Time, run.Context.CreateRandom());
    }

    private static Dictionary<string, string> ReadProperties(ToolRun run)
    {
        Dictionary<string, string> properties = [];
        if (run.Arguments.Text("command-config") is { } file)
        {
            // This reader expands ~ and names the option in its errors.
            byte[] bytes = HostMachine.ReadFile("--command-config", run.Files.Exists(file) ? run.Files.FullPath(file) : file);
            try
            {
                foreach ((_, string name, string value) in JavaProperties.Read(SavedText.DecodeProperties(bytes, file)))
                {
                    properties[name] = value;
                }
            }
            catch (FormatException e)
            {
                throw new ToolException($@"{e.Message} of {file}; a backslash itself is written as \\");
            }
        }

        properties.SetAll(run.Arguments.Properties("command-property"));
        return ClientEnvironment.Apply(properties, run.Files, run.Context.Variable);
    }

    private static (string Host, int Port) ParseServer(string text) =>
        ClientSettings.ParseAddress(text) is { Port: > 0 } address ? address : throw UsageException.BadValue("bootstrap-server", "HOST:PORT", text);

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
