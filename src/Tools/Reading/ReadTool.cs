using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Consuming;
using Compat.Client.Reading;
using Compat.Operations.Findings;
using Compat.Operations.Pulling;
using Compat.Operations.Records;
using Compat.Operations.Values;
using Compat.Schemas.Formats;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Text.Times;
using Compat.Tools.Framework;
using Compat.Tools.Registry;
using Compat.Wire;

namespace Compat.Tools.Reading;

/// <summary>compat read: prints topics without a group, and never changes the cluster.</summary>
internal static class ReadTool
{
    private const string IsolationLevel = "isolation.level";

    public static Command Declare() => new(
        Dialect.Own,
        "Prints or searches the records of topics, up to their current end.\nEach line has the time in UTC, PARTITION@OFFSET, the key, the value and the headers, separated by tabs.\nWith several topics, the topic follows the time.",
        RunAsync)
    {
        Words = "TOPIC...",
        OnFailure = (run, error) => run.Fail($"compat read: {error.Message}"),
        Options =
        [
            TopicPattern.Declare("also read the topics"),
            Option.Value("last", "N", "only the newest N of the selected records").Short('n'),
            Option.Flag("follow", "wait for new records at the end").Short('f'),
            .. TimeOptions.Range("records"),
            .. SearchOptions.Declare("records"),
            Option.Value("partition", "N", "only this partition").Short('p'),
            Option.Value("offset", "N", "start at this offset; PARTITION@OFFSET also selects the partition").Short('o').Excludes("since"),
            Option.Value("max-messages", "N", "exit after this many records"),
            Option.Value(
                "format",
                "TEXT",
                @"a format such as '%k %s\n': %t topic, %p partition, %o offset, %k key, %s value, %K and %S their sizes, %h headers, %T timestamp, %d time").Excludes("output"),
            Option.Value("output", "FORMAT", "text (default), or json for one object per line").Suggests("text", "json"),
            RegistrySetup.RegistryOption("print keys and values that have a schema as JSON"),
            .. FormatOptions.Declare(),
            Option.Value("isolation-level", "LEVEL", "read_uncommitted also prints open and aborted transactions; default: read_committed").Suggests("read_committed", "read_uncommitted"),
            AllowOption.Declare(FindingKind.Partial, FindingKind.UnknownName),
            Option.Strict("exit with 1 if a record cannot be decoded, or lacks the schema id that others have"),
            .. Connection.OwnCommandOptions(),
        ],
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        string end = TimeOptions.EndOption(arguments);
        arguments.Exclude(end, "follow");
        List<string> names = [.. arguments.Words.Distinct()];
        Func<string, bool>? fitsPattern = TopicPattern.Of(arguments);
        UsageException.ThrowIf(names.Count == 0 && fitsPattern is null, "Name at least one topic, as in: compat read orders");
        Dictionary<string, string> properties = PropertiesOf(run);
        AllowedFindings allowed = AllowOption.Read(arguments);
        bool hidesUnasked = properties.TryAdd(IsolationLevel, "read_committed");
        var formats = FormatOptions.Of(arguments);
        long maxMessages = CountOf(arguments, "max-messages") ?? long.MaxValue;
        long? last = CountOf(arguments, "last");
        (int? partition, long? offset) = PlaceOf(arguments);
        Selection selection = SearchOptions.Of(arguments) with { Since = TimeOf(run, "since"), Before = TimeOf(run, end), FirstOffset = offset ?? 0 };

        var options = new ConsumerOptions(new ClientSettings(properties), run.Warn);
        bool isIncomplete = false;
        options.Reader = options.Reader with
        {
            OnReset = (lost, at) => ReportGap($"{lost} no longer has offset {at}: records were deleted before they were read"),
        };
        KafkaClient client = await run.ConnectAsync(properties, "the client settings cannot be used");
        await client.ConnectAsync(run.Interrupted);
        if (fitsPattern is not null)
        {
            names = [.. names.Union(await FindFittingAsync(run, client, fitsPattern))];
        }

        bool isAsked = arguments.Has("registry") || formats.NeedsSchema;
        RemoteSchemas? schemas = isAsked ? run.RegistryOfCommand(properties) : await run.FindBrokerSchemasAsync(client);
        Dictionary<string, ReadTopic> topics = names.ToDictionary(name => name, Open);
        var printer = new ReadPrinter(run.Out, topics, maxMessages);
        var watch = new LogWatch(client, run.Interrupted);
        List<TopicPartition> partitions = [];
        foreach (string name in names)
        {
            TopicMetadata topic = await NamedTopic.RequireAsync(client, name, run.Interrupted);
            watch.NoteTopic(topic);
            partitions.AddRange(NamedTopic.PartitionsOf(topic, partition));
            RequireSubject(schemas, name, isKey: true, formats.Key);
            RequireSubject(schemas, name, isKey: false, formats.Value);
        }

        partitions.RemoveAll(each => !selection.Includes(each.Partition));
        AvailableOffsets ends = await AvailableOffsets.ReadAsync(client, partitions, OffsetRequests.Latest, run.Interrupted);

        // If no partition is available, nothing is gained by leaving them out, so the command waits.
        HashSet<TopicPartition> skipped = ends.Offsets.Count > 0 ? [.. ends.Failures.Keys] : [];
        foreach (TopicPartition each in skipped)
        {
            isIncomplete = true;
            topics[each.Topic].Warn($"the records of partition {each.Partition} are missing: {ends.Failures[each].Message}");
        }

        Dictionary<string, long> delayed = await DelayedRecords.CountAsync(client, ends.Offsets, run.Interrupted);
        var ranges = new TopicRanges(client, options.Reader, watch, selection, topics, run.Interrupted);
        bool endsAtTransaction = options.Reader.ReadCommitted && !arguments.Has("follow");
        if (endsAtTransaction && selection.IsSearch)
        {
            await OpenTransactions.WaitAsync(client, ends.Offsets, run.Interrupted);
        }

        await ranges.SelectAsync([.. partitions.Except(skipped)]);
        string? blocked = endsAtTransaction ? OpenTransactions.DescribeHidden(ends.Offsets, ranges.EndOf) : null;
        if (blocked is not null)
        {
            Warn(blocked);
        }

        // Ctrl+C is the usual end of --follow.
        run.InterruptNotice = arguments.Has("follow") ? null : "compat read: interrupted, so the result is incomplete.";
        if (last is { } count)
        {
            await ranges.KeepLastAsync(count);
        }

        // Few records may match in a long range. But a search with a limit is expected to end at its first matches.
        bool mayBeFew = selection.Before is not null || (selection.IsSearch && !arguments.Has("max-messages"));
        printer.SortsByTime = ranges.AreMixed && (mayBeFew || ranges.Size <= ReadPrinter.MaxSorted);
        await PrintAsync(ranges, printer);
        if (hidesUnasked && ranges.HasAborted)
        {
            Warn("the records of aborted transactions are left out. --isolation-level read_uncommitted prints them.");
        }

        if (!ranges.HasMatch && last != 0)
        {
            SearchOptions.ExplainNoMatch(selection, line => run.Error.WriteLine(line));
        }

        if (selection.FindEmptyFilter() is { } empty)
        {
            Warn(empty);
        }

        if (!run.Out.IsClosed && await watch.FindChangeAsync() is { } change)
        {
            ReportGap(change);
        }

        foreach ((string name, long hidden) in delayed)
        {
            topics[name].Warn($"{hidden} delayed record(s) are not due yet; the topic has {DelayedRecords.Setting}.");
        }

        if (arguments.Has("follow"))
        {
            long startOfSkipped = (last ?? selection.Since ?? offset) is null ? OffsetRequests.Earliest : OffsetRequests.Latest;
            Subscription subscription = names is [var only] && fitsPattern is null
                ? new(only)
                : new(name => names.Contains(name) || fitsPattern?.Invoke(name) == true);
            var consumer = new Consumer(client, options, new SoleMember(client, options, subscription, partition))
            {
                StartOf = each => skipped.Contains(each) ? startOfSkipped : ranges.EndOf(each),
            };
            await FollowAsync(run, consumer, printer, VisitNew);
        }

        int exitCode = topics.Values.Select(topic => topic.ReportUndecoded()).DefaultIfEmpty().Max();
        if (!allowed.Contains(FindingKind.UnknownName) && selection.FindUnknownName() is { } unknown)
        {
            ReportGap(OutputWriter.Escape($"{unknown} {AllowedFindings.OptOut(FindingKind.UnknownName)}"));
        }

        bool mayMissMatches = topics.Values.Any(topic => topic.IsSearchIncomplete) || (blocked is not null && selection.IsSearch && !printer.IsDone);
        if (exitCode == 0 && !allowed.Contains(FindingKind.Partial) && mayMissMatches)
        {
            Warn($"the search has not seen the content of every record. {AllowedFindings.OptOut(FindingKind.Partial)}");
            exitCode = AllowOption.PartialExitCode;
        }

        return isIncomplete ? 1 : exitCode;

        ReadTopic Open(string name) => new(run, name, SchemasOf(name), isAsked, formats, isOneOfSeveral: names.Count > 1 || fitsPattern is not null);

        void VisitNew(FetchedRecords records)
        {
            // A topic that fits the pattern may have been created meanwhile.
            string name = records.Partition.Topic;
            topics[name] = topics.GetValueOrDefault(name) ?? Open(name);
            ranges.VisitNew(records, printer.Print);
        }

        // In other topics, a value that begins with zeros is more likely a number than a schema id.
        RemoteSchemas? SchemasOf(string topic) => isAsked || HasValueSubject(schemas, topic) ? schemas : null;

        void Warn(string text) => run.Error.WriteLine($"compat read: {OutputWriter.Escape(text)}");

        void ReportGap(string text)
        {
            isIncomplete = true;
            run.Error.WriteLine($"compat read: {text}");
        }
    }

    private static async Task<List<string>> FindFittingAsync(ToolRun run, KafkaClient client, Func<string, bool> fitsPattern)
    {
        List<TopicMetadata> all = await client.DescribeTopicsAsync(topics: null, run.Interrupted);
        List<string> fitting = [.. all.Select(topic => topic.Name).Where(fitsPattern).Order(StringComparer.Ordinal)];
        if (fitting.Count == 0 && !run.Arguments.Has("follow"))
        {
            throw new ToolException($"no topic fits the pattern {run.Arguments.Text(TopicPattern.Name)}")
            {
                Advice = "The pattern must fit the whole name, as 'orders.*' does. compat look lists the topics.",
            };
        }

        return fitting;
    }

    private static async Task PrintAsync(TopicRanges ranges, ReadPrinter printer)
    {
        try
        {
            await ranges.ScanAsync(printer.Print);
        }
        finally
        {
            // An interrupted search still shows what it has found.
            printer.Flush();
        }

        printer.SortsByTime = false;
    }

    private static (int? Partition, long? Offset) PlaceOf(ParsedArguments arguments)
    {
        int? chosen = arguments.Int("partition");
        if (arguments.Text("offset") is not { } text || text.Split('@') is not [var first, var second])
        {
            return (chosen, CountOf(arguments, "offset"));
        }

        if (JavaText.TryParse(first, 0, int.MaxValue) is not { } partition || JavaText.TryParse(second, min: 0) is not { } offset)
        {
            throw UsageException.BadValue("offset", "an offset or PARTITION@OFFSET, such as 4@100", text);
        }

        UsageException.ThrowIf(chosen is not null && chosen != partition, $"--offset {text} and --partition {chosen} name different partitions");
        return ((int)partition, offset);
    }

    private static bool HasValueSubject(RemoteSchemas? schemas, string topic)
    {
        try
        {
            return schemas?.FetchLatest(WireFormat.SubjectOf(topic, isKey: false)) is not null;
        }
        catch (Exception e) when (e is RegistryClientException or SchemaException)
        {
            // The user has not asked for the registry, and need not have the right to read it.
            return false;
        }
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

    private static async Task FollowAsync(ToolRun run, Consumer consumer, ReadPrinter printer, Action<FetchedRecords> visit)
    {
        try
        {
            while (!printer.IsDone)
            {
                visit(await consumer.ReadAsync(run.Interrupted));
                printer.Flush();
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
        properties["exclude.internal.topics"] = "false";
        (properties["auto.offset.reset"], properties["allow.auto.create.topics"]) = ("earliest", "false");
        return properties;
    }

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
        return TimeText.WrongUnitOf(ms) is { } unit && ms != long.MaxValue ? throw new UsageException($"--{option}: {unit}") : ms;
    }
}
