using System.Text;
using Compat.Client.Cluster;
using Compat.Operations.Findings;
using Compat.Operations.Pulling;
using Compat.Operations.Tracing;
using Compat.Schemas.Remote;
using Compat.Tools.Framework;
using Compat.Tools.Reading;
using Compat.Tools.Registry;
using Compat.Wire;

namespace Compat.Tools.Tracing;

/// <summary>compat trace: prints the way of a record through all topics, and never changes the cluster.</summary>
internal static class TraceTool
{
    private const int MaxGaps = 20;

    private static readonly TimeSpan FollowInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongestTimeout = TimeSpan.FromHours(1);

    public static Command Declare() => new(
        Dialect.Own,
        "Prints the way of a record through all topics, in order of time.\nIt starts at a position, at the matches of a search, or at an id.\nIt follows traceparent, correlation headers and dead letters.",
        RunAsync)
    {
        Words = "[TOPIC PARTITION@OFFSET]",
        OnFailure = (run, error) => run.Fail($"compat trace: {error.Message}"),
        Options =
        [
            .. SearchOptions.Declare("first hops"),
            Option.Value("id", "ID", "start at the records with this trace id, traceparent or correlation id").Repeated(),
            Option.Flag("follow", "wait for further hops at the end").Short('f'),
            Option.Value("output", "FORMAT", "text (default), or json for one object per line").Suggests("text", "json"),
            TopicPattern.Declare("search only the topics"),
            Option.Value("since", "TIME", "skip older records: an age such as 90s or 7d, 2026-01-31T12:00, or milliseconds since 1970"),
            Option.Value("max-offsets", "N", $"search this many offsets at the end of each partition; default: {TailLimits.OfTrace.OffsetsPerPartition}"),
            Option.Value("max-bytes", "SIZE", $"stop after records of this size; default: {TailLimits.OfTrace.Bytes / TailLimits.Megabyte}MB"),
            Option.Value("timeout", "TIME", $"stop after this time; default: {TailLimits.OfTrace.Time.TotalSeconds}s"),
            RegistrySetup.RegistryOption("search and print keys and values that have a schema as JSON"),
            AllowOption.Declare(FindingKind.Partial, FindingKind.UnknownName),
            .. Connection.OwnCommandOptions(),
        ],
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        TraceQuery query = QueryOf(run);
        var printer = new HopPrinter(run);
        AllowedFindings allowed = AllowOption.Read(run.Arguments);
        bool follows = run.Arguments.Has("follow");
        Dictionary<string, string> properties = run.OwnCommandProperties();
        properties.TryAdd("client.id", "compat-trace");
        KafkaClient client = await run.ConnectAsync(properties, "the client settings cannot be used");
        await client.ConnectAsync(run.Interrupted);
        if (query.Start is { Partition: var start })
        {
            NamedTopic.PartitionsOf(await NamedTopic.RequireAsync(client, start.Topic, run.Interrupted), start.Partition);
        }

        // Ctrl+C is the usual end of --follow.
        run.InterruptNotice = follows ? null : "compat trace: interrupted, so the result is incomplete.";
        RemoteSchemas? schemas = run.Arguments.Has("registry") ? run.RegistryOfCommand(properties) : await run.FindBrokerSchemasAsync(client);
        var tracer = new Tracer(client, query with { Schemas = schemas });
        TraceResult result = await tracer.SearchAsync(run.Interrupted);
        foreach ((string topic, long count) in await DelayedRecords.CountAsync(client, tracer.Ends, run.Interrupted))
        {
            result.Gaps.Add($"{count} delayed record(s) of {topic} are not due yet");
        }

        Print(run, printer, result);
        if (result.Hops.Count == 0 && query.Start is { } missing)
        {
            throw new ToolException($"no committed record was found at {missing}") { Advice = "compat read prints the positions of records." };
        }

        Summarize(run, query, result);
        if (follows)
        {
            await FollowAsync(run, tracer, printer, result);
        }

        if (!allowed.Contains(FindingKind.UnknownName) && query.Selection.FindUnknownName() is { } unknown)
        {
            Warn(run, $"{unknown} {AllowedFindings.OptOut(FindingKind.UnknownName)}");
            return 1;
        }

        if ((result.Gaps.Count == 0 && !tracer.IsFull) || allowed.Contains(FindingKind.Partial))
        {
            return 0;
        }

        Warn(run, "--topics and --since narrow the search. --max-offsets, --max-bytes and --timeout extend it. " + AllowedFindings.OptOut(FindingKind.Partial));
        return AllowOption.PartialExitCode;
    }

    private static async Task FollowAsync(ToolRun run, Tracer tracer, HopPrinter printer, TraceResult previous)
    {
        while (!tracer.IsFull && !run.Out.IsClosed)
        {
            await Task.Delay(FollowInterval, run.Time, run.Interrupted);
            TraceResult result = await tracer.SearchAsync(run.Interrupted);
            Print(run, printer, result, previous);
            previous = result;
        }
    }

    /// <summary>A gap that lasts from one search to the next is printed once.</summary>
    private static void Print(ToolRun run, HopPrinter printer, TraceResult result, TraceResult? previous = null)
    {
        run.Interrupted.ThrowIfCancellationRequested();
        printer.Print(result.Hops);
        foreach (string gap in result.Gaps.List(MaxGaps).Except(previous?.Gaps.List(MaxGaps) ?? []))
        {
            Warn(run, $"the trace is incomplete: {gap}.");
        }
    }

    private static void Summarize(ToolRun run, TraceQuery query, TraceResult result)
    {
        if (result.Hops.Count == 0)
        {
            SearchOptions.ExplainNoMatch(query.Selection, line => run.Error.WriteLine(line));
        }

        Warn(run, $"{result.Hops.Count} hop(s) among {result.Records} record(s) of {result.Topics} topic(s).");
    }

    private static void Warn(ToolRun run, string text) => run.Error.WriteLine($"compat trace: {OutputWriter.Escape(text)}");

    private static TraceQuery QueryOf(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        Selection selection = SearchOptions.Of(arguments) with { Since = ReadTool.TimeOf(run, "since") };
        RecordPlace? start = StartOf(arguments.Words);
        List<byte[]> ids = [.. arguments.All("id").Select(Encoding.UTF8.GetBytes)];
        bool[] ways = [start is not null, selection.IsSearch, ids.Count > 0];
        UsageException.ThrowIf(
            ways.Count(isUsed => isUsed) != 1,
            "Name one start: a search such as --key 7, an id such as --id 4bf92f35, or a position such as orders 0@12");
        UsageException.ThrowIf(selection.FindEmptyFilter() is not null || ids.Exists(id => id.Length == 0), "A filter or an id is empty.");

        // A traceparent from a service's log has another parent id than any record.
        if (selection is { Keys: [], Filters: [], Headers: [(var name, { } value)] } && IdHeaders.IdOf(name, value) is { IsEmpty: false } id)
        {
            ids.Add(id.ToArray());
        }

        return new TraceQuery
        {
            Start = start,
            Selection = selection,
            Ids = ids,
            IsSearched = TopicPattern.Of(arguments) ?? (_ => true),
            Limits = LimitsOf(arguments),
        };
    }

    private static RecordPlace? StartOf(List<string> words)
    {
        if (words.Count == 0)
        {
            return null;
        }

        if (words is [var topic, var place] && place.Split('@') is [var first, var second]
            && JavaText.TryParse(first, 0, int.MaxValue) is { } partition && JavaText.TryParse(second, min: 0) is { } offset)
        {
            return new RecordPlace(new TopicPartition(topic, (int)partition), offset);
        }

        throw new UsageException("A position is TOPIC PARTITION@OFFSET, such as orders 0@12. For a key, write --key TEXT.");
    }

    private static TailLimits LimitsOf(ParsedArguments arguments)
    {
        TailLimits usual = TailLimits.OfTrace;
        return new TailLimits(
            ReadTool.CountOf(arguments, "max-offsets") ?? usual.OffsetsPerPartition,
            arguments.Has("max-bytes") ? SizeOption.Read(arguments, "max-bytes") : usual.Bytes,
            TimeOptions.SecondsOf(arguments, "timeout", LongestTimeout) is { } seconds ? TimeSpan.FromSeconds(seconds) : usual.Time);
    }
}
