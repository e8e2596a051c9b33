using System.Globalization;
using Compat.Brokers.Configuration;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Groups;
using Compat.Wire;

namespace Compat.Web.Console.Topics;

/// <summary><c>GET topics</c>. It filters and sorts first, and measures only the topics of the page unless the order needs all.</summary>
internal sealed class TopicList(FigureReader figureReader, GroupIndexReader groupIndex)
{
    private const int MaxStarred = 200;
    private const int MaxFilterLength = 1000;

    private readonly SortedTopics _topics = new();

    /// <summary>Whether the broker or the schema registry keeps its own state in a topic.</summary>
    public static bool IsInternal(TopicImage topic) => topic.IsInternal || topic.Name == SchemasTopic.Name;

    /// <summary>The topics that are not internal and that the caller may describe, in no order.</summary>
    public static List<TopicImage> UserTopicsOf(ConsoleCall call) =>
        [.. call.Image.Topics.ByName.Values.Where(topic => !IsInternal(topic) && call.Caller.MayTopic(AclOperation.Describe, topic.Name))];

    public async Task AnswerAsync(ConsoleCall call)
    {
        string sort = call.Query("sort") ?? "name";
        string column = sort.StartsWith('-') ? sort[1..] : sort;
        if (column is not ("name" or "partitions" or "records" or "size" or "rate" or "lag" or "changed"))
        {
            throw ConsoleException.BadRequest($"sort must be name, partitions, records, size, rate, lag or changed, with - in front for descending order, not {ConsoleException.Quote(sort)}.");
        }

        HashSet<string> starred = [.. call.Query("starred")?.Split(',') ?? []];
        if (starred.Count > MaxStarred)
        {
            throw ConsoleException.BadRequest($"starred may name at most {MaxStarred} topics.");
        }

        int limit = call.Limit(100);
        List<TopicImage> topics = Filter(call, out int visible, out int hidden);
        Task<GroupIndex> reading = groupIndex.ReadAsync(call);
        ClusterFigures? figures = column is "name" or "partitions" or "lag" ? null : await figureReader.ReadAsync(call, topics);
        GroupIndex groups = await reading;

        int sign = sort == column ? 1 : -1;
        List<Row> rows = Sort(topics.ConvertAll(topic => new Row(topic.Name, starred.Contains(topic.Name), KeyOf(topic)) { Topic = topic }), sign, byName: column == "name");
        int first = call.Query("after") is { } after && Row.Parse(after) is var last
            ? rows.Count(row => Compare(row, last) <= 0)
            : (int)Math.Min(call.Number("offset") ?? 0, rows.Count);
        List<Row> page = [.. rows.Skip(first).Take(limit)];
        ClusterFigures shown = figures ?? await figureReader.ReadAsync(call, page.ConvertAll(row => row.Topic!));
        var reply = new TopicListReply(
            Topics: page.ConvertAll(row => TopicFacts.Describe(call, row.Topic!, shown[row.Name], groups)),
            Offset: first,
            Total: rows.Count,
            Unfiltered: visible,
            HiddenInternal: hidden,
            After: first + page.Count < rows.Count ? page[^1].ToString() : null,
            MayCreate: call.Caller.CanCreateTopics,
            Missing: shown.Missing);
        await call.ReplyAsync(reply, TopicJson.Default.TopicListReply);

        int Compare(Row left, Row right)
        {
            if (left.IsStarred != right.IsStarred)
            {
                return left.IsStarred ? -1 : 1;
            }

            if (left.Key != right.Key)
            {
                return left.Key.CompareTo(right.Key) * sign;
            }

            return CompareNames(left.Name, right.Name) * (column == "name" ? sign : 1);
        }

        long KeyOf(TopicImage topic) => column switch
        {
            "partitions" => topic.Partitions.Length,
            "records" => figures![topic.Name].Records,
            "size" => TopicFacts.MaySeeSize(call, topic.Name) ? figures![topic.Name].Bytes : 0,
            "rate" => (long)(figures![topic.Name].Rate * 1000),
            "changed" => figures![topic.Name].NewestMs,
            "lag" => groups.ReadersOf(call, topic.Name).Aggregate(0L, (most, reader) => Math.Max(most, reader.Lag ?? 0)),
            _ => 0,
        };
    }

    /// <summary>The topics that the caller may describe, by name.</summary>
    private List<TopicImage> Filter(ConsoleCall call, out int visible, out int hidden)
    {
        string filter = call.Query("q") ?? "";
        if (filter.Length > MaxFilterLength)
        {
            throw ConsoleException.BadRequest($"q may have at most {MaxFilterLength} characters.");
        }

        string[] words = filter.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        bool withInternal = call.Flag("internal");
        List<TopicImage> topics = [];
        visible = 0;
        hidden = 0;
        foreach (TopicImage topic in _topics.Of(call.Image.Topics))
        {
            if (!call.Caller.MayTopic(AclOperation.Describe, topic.Name))
            {
                continue;
            }

            bool matches = true;
            foreach (string word in words)
            {
                matches = matches && topic.Name.Contains(word, StringComparison.OrdinalIgnoreCase);
            }

            bool isShown = withInternal || !IsInternal(topic);
            visible += isShown ? 1 : 0;
            hidden += matches && !isShown ? 1 : 0;
            if (matches && isShown)
            {
                topics.Add(topic);
            }
        }

        return topics;
    }

    /// <summary>The rows come in the order of their names, and each step is stable, so no names are compared.</summary>
    private static List<Row> Sort(List<Row> rows, int sign, bool byName)
    {
        if (!byName)
        {
            rows = [.. rows.OrderBy(row => row.Key * sign)];
        }
        else if (sign < 0)
        {
            rows.Reverse();
        }

        return rows.Exists(row => row.IsStarred) ? [.. rows.Where(row => row.IsStarred), .. rows.Where(row => !row.IsStarred)] : rows;
    }

    private static int CompareNames(string left, string right) =>
        string.Compare(left, right, StringComparison.OrdinalIgnoreCase) is not 0 and var order ? order : string.CompareOrdinal(left, right);

    /// <summary>A place in the order. As text it is the cursor, so a page continues correctly after its last topic was deleted.</summary>
    private sealed class Row(string name, bool isStarred, long key)
    {
        public string Name => name;

        public bool IsStarred => isStarred;

        public long Key => key;

        public TopicImage? Topic { get; init; }

        public static Row Parse(string cursor) =>
            cursor.Split('~') is [var star and ("0" or "1"), var number, var topic] && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out long parsed)
                ? new Row(topic, star == "1", parsed)
                : throw ConsoleException.BadRequest("after must be the member after of an earlier response.");

        public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{(isStarred ? 1 : 0)}~{key}~{name}");
    }

    /// <summary>The topics by name, sorted once for each change of the metadata.</summary>
    private sealed class SortedTopics
    {
        private readonly Lock _lock = new();
        private TopicsImage? _image;
        private TopicImage[] _sorted = [];

        public TopicImage[] Of(TopicsImage image)
        {
            lock (_lock)
            {
                _sorted = image == _image ? _sorted : [.. image.ByName.Values.OrderBy(topic => topic.Name, Comparer<string>.Create(CompareNames))];
                _image = image;
                return _sorted;
            }
        }
    }
}
