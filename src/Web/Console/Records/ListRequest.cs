using System.Globalization;
using Compat.Operations.Filtering;
using Compat.Replication.Metadata;
using Compat.Text.Times;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Scanning;

namespace Compat.Web.Console.Records;

/// <summary>The parameters of a list, an export or a stream of events.</summary>
internal sealed class ListRequest
{
    /// <summary>Larger numbers in <c>from</c> are milliseconds since 1970. This one is in 2001.</summary>
    private const long LeastTimeMs = 1_000_000_000_000;

    private readonly RecordFilter _filter;
    private readonly HashSet<int>? _partitions;

    public ListRequest(ConsoleCall call, TopicImage topic, LongCursors cursors)
    {
        Cursors = cursors;
        IsEvents = call.Accepts("text/event-stream");
        RowFormat format = IsEvents ? RowFormat.JsonLines : call.Query("format") switch
        {
            null => call.Accepts("application/x-ndjson") ? RowFormat.JsonLines : call.Accepts("text/csv") ? RowFormat.Csv : RowFormat.List,
            "json" => RowFormat.List,
            "ndjson" or "jsonl" => RowFormat.JsonLines,
            "csv" => RowFormat.Csv,
            var other => throw ConsoleException.BadRequest($"format must be json, ndjson or csv, not {ConsoleException.Quote(other)}."),
        };
        Follows = IsEvents || (format != RowFormat.List && call.Flag("follow"));
        try
        {
            _filter = new RecordFilter(call.Query("q") ?? "");
        }
        catch (FormatException e)
        {
            throw ConsoleException.BadRequest(e.Message);
        }

        foreach (string partition in string.Join(',', call.QueryAll("partition")).Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            (_partitions ??= []).Add(PartitionOf(topic, partition));
        }

        // A browser that reconnects repeats the address, so the header has priority.
        string? after = IsEvents && call.Http.Request.Headers["Last-Event-ID"].ToString() is { Length: > 0 } id ? id : call.Query("after");
        TimeText times = TimesOf(call);

        // A whole export is in the order that an import needs.
        bool isWhole = format != RowFormat.List && !Follows && call.Query("limit") is null;
        Start = after is null ? StartOf(call, topic, times, isWhole ? "oldest" : "newest") : Cursor.Parse(cursors, after, topic.Id, topic.Partitions.Length);
        Until = call.Query("until") is { } until ? Cursor.Parse(cursors, until, topic.Id, topic.Partitions.Length) : null;
        Query = new ScanQuery
        {
            Topic = topic.Name,
            Filter = call.Query("q") ?? "",
            Fields = FieldsOf(call),
            Zone = call.Query("zone") ?? "UTC",
            Format = format,
            Decoding = Decoding.Of(call),
            Times = TimeRange.Of(call),
            IsBackward = Start.IsBackward,
            StartMs = Start.StartMs,
            IsCommitted = call.Flag("committed"),
            IsLatest = call.Flag("latest"),
        };
        if (Follows && (Query.IsBackward || Query.IsLatest || Until is not null))
        {
            throw ConsoleException.BadRequest("A stream follows the topic forward and has no end. Leave out order=newest, latest and until, and use a cursor that leads to newer records.");
        }
    }

    public LongCursors Cursors { get; }

    public ScanQuery Query { get; }

    public Cursor Start { get; }

    public Cursor? Until { get; }

    public bool IsEvents { get; }

    /// <summary>Whether the response waits for new records.</summary>
    public bool Follows { get; }

    /// <summary>Whether it may read much more than it returns. A live poll reads only what is new.</summary>
    public bool IsSearch => (!_filter.IsEmpty || Query.IsLatest || Query.Times.IsLimited) && Until is null && !Follows;

    public static TimeText TimesOf(ConsoleCall call) => new(
        call.NowMs,
        call.Query("zone") is not { } zone ? null : TimeText.FindZone(zone)
            ?? throw new ConsoleException(400, "UNKNOWN_TIME_ZONE", $"This broker does not know the time zone {ConsoleException.Quote(zone)}. {ZoneAdvice}"));

    // Windows and small images have no database of these names.
    private static string ZoneAdvice => TimeText.FindZone("Europe/Berlin") is null
        ? "Its machine has no IANA time zone data. Use an offset such as +02:00."
        : "Use a name such as Europe/Berlin, or an offset such as +02:00.";

    public static string FieldsOf(ConsoleCall call) => call.Query("fields") is not { } fields ? ""
        : fields.AsSpan().Count(',') < RowWriter.MaxFields ? fields
        : throw ConsoleException.BadRequest($"fields may name at most {RowWriter.MaxFields} paths.");

    public static int PartitionOf(TopicImage topic, string text) => ConsoleCall.ParseNumber("A partition", text, 0, int.MaxValue) is var partition && partition < topic.Partitions.Length
        ? (int)partition
        : throw ConsoleException.Of(Wire.ErrorCode.UnknownTopicOrPartition, $"The topic {topic.Name} has no partition {partition}. Its last is {topic.Partitions.Length - 1}.");

    /// <summary>Reads <c>PARTITION:OFFSET</c>.</summary>
    public static int PlaceOf(TopicImage topic, string text, out long offset)
    {
        string[] parts = text.Split(':');
        offset = parts.Length == 2 ? ConsoleCall.ParseNumber("An offset", parts[1], 0, long.MaxValue / 2)
            : throw ConsoleException.BadRequest($"{ConsoleException.Quote(text)} must be a partition and an offset, such as 0:42.");
        return PartitionOf(topic, parts[0]);
    }

    public List<TermFacts> ExplainTerms() => _filter.Explain();

    public bool Selects(int partition) => (_partitions?.Contains(partition) ?? true) && _filter.Matches(partition);

    private Cursor StartOf(ConsoleCall call, TopicImage topic, TimeText times, string fallback)
    {
        string? order = call.Query("order");
        string from = call.Query("from") ?? (order is "newest" or "oldest" && !Follows ? order : fallback);
        bool isBackward = order switch
        {
            null => from == "newest" && !Follows,
            "newest" or "oldest" => order == "newest",
            _ => throw ConsoleException.BadRequest($"order must be newest or oldest, not {ConsoleException.Quote(order)}."),
        };
        long[] positions = new long[topic.Partitions.Length];
        long startMs = from == "oldest" ? long.MinValue : long.MaxValue;
        Array.Fill(positions, ScanRange.Unknown);
        if (long.TryParse(from, NumberStyles.None, CultureInfo.InvariantCulture, out long offset) && offset < LeastTimeMs)
        {
            Array.Fill(positions, offset + (isBackward ? 1 : 0));
        }
        else if (from.Contains(':') && from.All(letter => char.IsAsciiDigit(letter) || letter is ':' or ','))
        {
            Array.Fill(positions, Cursor.Excluded);
            foreach (string place in from.Split(',', StringSplitOptions.RemoveEmptyEntries))
            {
                positions[PlaceOf(topic, place, out offset)] = offset + (isBackward ? 1 : 0);
            }
        }
        else if (from is not ("newest" or "oldest"))
        {
            long ms = times.ParseBound(from) ?? throw ConsoleException.BadRequest(
                $"from must be newest, oldest, an offset, PARTITION:OFFSET or a time, not {ConsoleException.Quote(from)}. "
                + $"A time is {TimeText.Forms}.");
            startMs = Math.Min(ms, long.MaxValue - 1);
        }

        return new Cursor { IsBackward = isBackward, StartMs = startMs, Positions = positions };
    }
}
