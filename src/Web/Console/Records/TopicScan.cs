using Compat.Operations.Filtering;
using Compat.Operations.Records;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Scanning;
using Compat.Wire;

namespace Compat.Web.Console.Records;

/// <summary>Reads a topic in short rounds. In each, all leaders scan their partitions at once, and their rows are merged by time.</summary>
internal sealed class TopicScan(ConsoleCall call, ListRequest request, TopicImage initial)
{
    /// <summary>Short enough that no broker reads far beyond a page which another one has filled.</summary>
    private const int RoundMs = 200;

    // By partition; null for those that are not selected.
    private readonly List<ScanRange?> _ranges = [];
    private readonly ScanQuery _query = request.Query;

    /// <summary>The topic as of the last round. Partitions are added and leaders move while a stream runs.</summary>
    public TopicImage Topic { get; private set; } = initial;

    /// <summary>The terms of the search, with what all rounds have seen.</summary>
    public List<TermFacts> Terms { get; } = request.ExplainTerms();

    public IEnumerable<ScanRange> Ranges => _ranges.OfType<ScanRange>();

    /// <summary>Whether a partition that can be read has offsets left.</summary>
    public bool HasMore => Ranges.Any(IsOpen);

    public long Read => request.Start.Read + Ranges.Sum(range => range.IsResolved ? Math.Abs(range.Position - range.Start) : 0);

    /// <summary>The partitions that share each problem.</summary>
    public static List<MissingPartitions> MissingOf(IEnumerable<ScanRange> ranges) =>
    [
        .. ranges.Where(range => range.Problem is not null)
            .GroupBy(range => range.Problem!, range => range.Partition)
            .Select(alike => new MissingPartitions([.. alike], alike.Key)),
    ];

    /// <summary>A warning if an open transaction ends a partition's range early, or else null. It is known after the first round.</summary>
    public string? DescribeBlocked()
    {
        var blocked = Ranges
            .Where(range => range.Blocked is not null)
            .ToDictionary(range => new TopicPartition(_query.Topic, range.Partition), range => range.Blocked!.Value);
        return OpenTransactions.DescribeHidden(blocked.ToDictionary(each => each.Key, each => each.Value.To), partition => blocked[partition].From);
    }

    /// <summary>Reads one round. It may find no rows although offsets are left.</summary>
    public async Task<List<Row>> NextAsync(int maxRows, int maxBytes, long maxMs = RoundMs)
    {
        Topic = call.Topic(AclOperation.Read) is var current && current.Id == Topic.Id ? current
            : throw ConsoleException.Of(ErrorCode.UnknownTopicId, $"The topic {_query.Topic} was deleted and created again.");
        AddPartitions();
        (_query.MaxRows, _query.MaxBytes, _query.MaxMs) = (maxRows, maxBytes, (int)Math.Clamp(maxMs, 1, RoundMs));
        Dictionary<int, LeaderScan> leaders = [];
        foreach (ScanRange range in Ranges.Where(IsOpen))
        {
            int leader = Topic.Partitions[range.Partition].Leader;
            (leaders.GetValueOrDefault(leader) ?? (leaders[leader] = new LeaderScan(leader))).Ranges.Add(range);
        }

        await Task.WhenAll(leaders.Values.Select(leader => leader.AskAsync(call, _query)));
        List<Row> rows = [];
        RowSource.Merge(leaders.Values, _query, rows);
        foreach (LeaderScan leader in leaders.Values)
        {
            leader.GiveBack(_query, partition => _ranges[partition]!);
            NotePresence(leader.Presence);
        }

        return rows;
    }

    /// <summary>Lets the next round read up to the logs' new ends, and try the missing partitions again.</summary>
    public void Extend()
    {
        foreach (ScanRange range in Ranges)
        {
            (range.Bound, range.IsResolved, range.Problem) = (ScanRange.Unknown, false, null);
        }
    }

    /// <summary>The cursor that continues in the same direction.</summary>
    public Cursor After() => new()
    {
        IsBackward = _query.IsBackward,
        StartMs = _query.StartMs,
        Read = Read,
        Positions = Collect(range => range.Position),
        Tops = _query.IsLatest ? Collect(range => range.Top) : [],
    };

    /// <summary>The cursor that leads the other way from the start. A partition that a live poll has missed keeps the position of <c>until</c>.</summary>
    public Cursor Before() => new()
    {
        IsBackward = !_query.IsBackward,
        StartMs = _query.StartMs is long.MinValue or long.MaxValue ? _query.StartMs : _query.StartMs + (_query.IsBackward ? 1 : -1),
        Positions = Collect(range => range.IsResolved ? range.Start : range.Position != ScanRange.Unknown ? range.Position : range.Bound),
    };

    private static bool IsOpen(ScanRange range) => range.Problem is null && (!range.IsResolved || range.Left > 0);

    private static long At(long[] positions, int partition, long fallback) => partition < positions.Length ? positions[partition] : fallback;

    private void NotePresence(byte[]? reported)
    {
        for (int index = 0; index < Terms.Count; index++)
        {
            // Without a leader's report, no field is called absent.
            FieldPresence presence = reported is null ? FieldPresence.Present : (FieldPresence)reported.ElementAtOrDefault(index);
            if (presence > Terms[index].Presence)
            {
                Terms[index] = Terms[index] with { Presence = presence };
            }
        }
    }

    private long[] Collect(Func<ScanRange, long> positionOf)
    {
        long[] positions = new long[_ranges.Count];
        for (int partition = 0; partition < positions.Length; partition++)
        {
            positions[partition] = _ranges[partition] is { } range ? positionOf(range) : At(request.Start.Positions, partition, 0);
        }

        return positions;
    }

    private void AddPartitions()
    {
        for (int partition = _ranges.Count; partition < Topic.Partitions.Length; partition++)
        {
            long position = At(request.Start.Positions, partition, 0), bound = request.Until is { } until ? At(until.Positions, partition, 0) : ScanRange.Unknown;

            // A partition that was missing when "until" was made has no position in it. If that cursor meant now, the partition's old records are not new.
            bound = bound == ScanRange.Unknown && _query.IsBackward && request.Until is { StartMs: long.MaxValue } ? long.MaxValue / 2 : bound;
            _ranges.Add(position == Cursor.Excluded || bound == Cursor.Excluded || !request.Selects(partition) ? null : new ScanRange(partition)
            {
                Position = position,
                Bound = bound,
                Top = _query.IsLatest ? Math.Max(ScanRange.Unknown, At(request.Start.Tops, partition, ScanRange.Unknown)) : ScanRange.Unknown,
            });
        }
    }
}
