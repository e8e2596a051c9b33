using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Consuming;
using Compat.Client.Reading;
using Compat.Operations.Values;
using Compat.Schemas.Formats;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Text.Times;
using Compat.Tools.Formatting;
using Compat.Tools.Framework;
using Compat.Tools.Registry;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Tools.Reading;

/// <summary>compat read: prints a topic without a group, and never changes the cluster.</summary>
internal static class ReadTool
{
    private const string IsolationLevel = "isolation.level";

    public static Command Declare() => new(
        Dialect.Own,
        "Prints the records of a topic, up to its current end.\nEach line has the time in UTC, PARTITION@OFFSET, the key, the value and the headers, separated by tabs.",
        RunAsync)
    {
        Words = "TOPIC",
        OnFailure = (run, error) => run.Fail($"compat read: {error.Message}"),
        Options =
        [
            Option.Value("last", "N", "only the newest N records").Short('n'),
            Option.Flag("follow", "wait for new records at the end").Short('f'),
            .. TimeOptions.Range("records"),
            Option.Value("partition", "N", "only this partition").Short('p'),
            Option.Value("offset", "N", "start at this offset").Short('o').Excludes("since"),
            Option.Value("max-messages", "N", "exit after this many records"),
            Option.Value(
                "format",
                "TEXT",
                @"a format such as '%k %s\n': %t topic, %p partition, %o offset, %k key, %s value, %K and %S their sizes, %h headers, %T timestamp, %d time").Excludes("output"),
            Option.Value("output", "FORMAT", "text (default), or json for one object per line").Suggests("text", "json"),
            RegistrySetup.RegistryOption("print keys and values that have a schema as JSON"),
            .. FormatOptions.Declare(),
            Option.Value("isolation-level", "LEVEL", "read_committed hides open and aborted transactions; default: read_uncommitted").Suggests("read_committed", "read_uncommitted"),
            Option.Strict("exit with 1 if a record cannot be decoded, or lacks the schema id that others have"),
            .. Connection.OwnCommandOptions(),
        ],
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        string end = TimeOptions.EndOption(arguments);
        arguments.Exclude(end, "follow");
        string name = arguments.Words is [var word] ? word : throw new UsageException("Name exactly one topic, as in: compat read orders");
        Dictionary<string, string> properties = PropertiesOf(run);
        UncommittedRecords? uncommitted = properties.ContainsKey(IsolationLevel) ? null : new(text => run.Error.WriteLine($"compat read: {text}"));
        properties.TryAdd(IsolationLevel, "read_uncommitted");
        var formats = FormatOptions.Of(arguments);
        RemoteSchemas? schemas = arguments.Has("registry") || formats.NeedsSchema ? run.RegistryOfCommand(properties) : null;
        var decoder = new LenientDecoder(schemas, name, formats, run.Error);
        var printer = new ReadPrinter(run.Out, FormatterOf(run, decoder), CountOf(arguments, "max-messages") ?? long.MaxValue);
        (long? since, long? until) = (TimeOf(run, "since"), TimeOf(run, end));
        (long? last, long? offset, int? partition) = (CountOf(arguments, "last"), CountOf(arguments, "offset"), arguments.Int("partition"));

        var options = new ConsumerOptions(new ClientSettings(properties), run.Warn);
        bool isIncomplete = false;
        options.Reader = options.Reader with
        {
            OnReset = (lost, at) => ReportGap($"{lost} no longer has offset {at}: records were deleted before they were read"),
        };
        KafkaClient client = await run.ConnectAsync(properties, "the client settings cannot be used");
        await client.ConnectAsync(run.Interrupted);
        var watch = new LogWatch(client, run.Interrupted);
        List<TopicPartition> partitions = await PartitionsAsync(client, watch, name, partition);
        RequireSubject(schemas, name, isKey: true, formats.Key);
        RequireSubject(schemas, name, isKey: false, formats.Value);
        AvailableOffsets ends = await AvailableOffsets.ReadAsync(client, partitions, OffsetRequests.Latest, run.Interrupted);

        // If no partition is available, nothing is gained by leaving them out, so the command waits.
        HashSet<TopicPartition> skipped = ends.Offsets.Count > 0 ? [.. ends.Failures.Keys] : [];
        foreach (TopicPartition each in skipped)
        {
            ReportGap($"the records of partition {each.Partition} are missing: {ends.Failures[each].Message}");
        }

        Dictionary<string, long> delayed = await DelayedRecords.CountAsync(client, ends.Offsets, run.Interrupted);
        var ranges = new TopicRanges(client, options.Reader, watch, run.Interrupted);
        await ranges.SelectAsync([.. partitions.Except(skipped)], since, until, offset);
        if (last is { } count)
        {
            await ranges.KeepLastAsync(count);
        }

        printer.SortsByTime = ranges.AreFewAndMixed;
        await ranges.ScanAsync(printer.Print, uncommitted);
        printer.Flush();
        uncommitted?.WarnOfUnfinished();
        printer.SortsByTime = false;
        if (!run.Out.IsClosed && await watch.FindChangeAsync() is { } change)
        {
            ReportGap(change);
        }

        if (delayed.TryGetValue(name, out long hidden))
        {
            run.Error.WriteLine($"compat read: {hidden} delayed record(s) are not due yet; the topic has {DelayedRecords.Setting}.");
        }

        if (arguments.Has("follow"))
        {
            long startOfSkipped = (last ?? since ?? offset) is null ? OffsetRequests.Earliest : OffsetRequests.Latest;
            var consumer = new Consumer(client, options, new SoleMember(client, options, new Subscription(name), partition))
            {
                StartOf = each => skipped.Contains(each) ? startOfSkipped : ranges.EndOf(each),
            };
            await FollowAsync(run, consumer, printer, uncommitted);
        }

        int exitCode = ReportUndecoded(run, decoder);
        return isIncomplete ? 1 : exitCode;

        void ReportGap(string text)
        {
            isIncomplete = true;
            run.Error.WriteLine($"compat read: {text}");
        }
    }

    private static int ReportUndecoded(ToolRun run, LenientDecoder decoder)
    {
        if (decoder.MissingIdAt is { } place)
        {
            run.Error.WriteLine($"compat read: the value of {place} has no schema id, but others have one. Consumers may fail on it.");
        }

        if (decoder is not { Undecoded: > 0 })
        {
            return decoder.MissingIdAt is null ? 0 : run.LenientExitCode;
        }

        run.Error.WriteLine($"compat read: {decoder.Undecoded} key(s) and value(s) were not decoded.");
        return decoder.RegistryHasFailed ? 1 : run.LenientExitCode;
    }

    /// <summary>Without its subject, the format unprefixed can decode no record at all.</summary>
    private static void RequireSubject(RemoteSchemas? schemas, string topic, bool isKey, PayloadFormat format)
    {
        if (format != PayloadFormat.Unprefixed)
        {
            return;
        }

        try
        {
            TopicFormat.Decide(schemas, topic, isKey, new FormatChoice(format));
        }
        catch (Exception e) when (e is SchemaException or RegistryClientException)
        {
            throw new ToolException(e.Message);
        }
    }

    private static async Task FollowAsync(ToolRun run, Consumer consumer, ReadPrinter printer, UncommittedRecords? uncommitted)
    {
        try
        {
            while (!printer.IsDone)
            {
                FetchedRecords records = await consumer.ReadAsync(run.Interrupted);
                foreach (Record record in records)
                {
                    printer.Print(record, records);
                }

                printer.Flush();
                uncommitted?.Observe(records, end: long.MaxValue);
                uncommitted?.WarnOfUnfinished();
            }
        }
        finally
        {
            await consumer.CloseAsync(TimeSpan.FromSeconds(1));
        }
    }

    private static Dictionary<string, string> PropertiesOf(ToolRun run)
    {
        Dictionary<string, string> properties = run.OwnCommandProperties();
        properties.TryAdd("client.id", "compat-read");
        if (run.Arguments.Text("isolation-level") is { } level)
        {
            properties[IsolationLevel] = level;
        }

        // A settings file may belong to an application, whose group this command must not touch.
        properties.Remove("group.id");
        (properties["auto.offset.reset"], properties["allow.auto.create.topics"]) = ("earliest", "false");
        return properties;
    }

    private static async Task<List<TopicPartition>> PartitionsAsync(KafkaClient client, LogWatch watch, string name, int? partition)
    {
        TopicMetadata topic = await client.FindTopicAsync(name) ?? throw new ToolException($"topic {name} does not exist") { Advice = "compat look lists the topics." };
        watch.NoteTopic(topic);
        return partition is not { } only ? topic.TopicPartitions()
            : topic.Has(only) ? [new TopicPartition(name, only)]
            : throw new ToolException($"topic {name} has no partition {only}; its last one is {topic.Partitions.Count - 1}");
    }

    private static RecordFormatter FormatterOf(ToolRun run, LenientDecoder decoder) => (run.Arguments.Text("format"), run.Arguments.Text("output")) switch
    {
        ({ } format, _) => new TemplateFormatter(format, decoder),
        (_, "json") => new JsonFormatter(decoder),
        (_, null or "text") => new ReadableFormatter(run.UsesColor, decoder),
        (_, var other) => throw UsageException.BadValue("output", "text or json", other),
    };

    internal static long? CountOf(ParsedArguments arguments, string option) =>
        arguments.Text(option) is not { } text ? null
        : JavaText.TryParse(text, min: 0) ?? throw UsageException.BadValue(option, "a whole number from 0 on", text);

    internal static long? TimeOf(ToolRun run, string option)
    {
        if (run.Arguments.Text(option) is not { } text)
        {
            return null;
        }

        long ms = new TimeText(run.Time.GetUtcNow().ToUnixTimeMilliseconds()).ParseBound(text) ?? throw UsageException.BadValue(
            option, "an age such as 15m, a time such as 2026-01-31T12:00, or milliseconds since 1970", text);
        if (TimeText.WrongUnitOf(ms) is { } warning)
        {
            run.Error.WriteLine($"--{option}: {warning}");
        }

        return ms;
    }
}
