using System.Text.Json;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;

namespace Compat.Web.Console.Topics;

/// <summary>The figures of some topics, from all their leaders. They do not depend on the caller's rights.</summary>
internal sealed class ClusterFigures(Dictionary<string, Figures> figures, TopicsImage image)
{
    private const string Route = "topic-figures";

    /// <summary>For more topics, the other brokers are asked for all, and the result is kept for <see cref="KeptMsPerTopic"/> or until the topics change.</summary>
    private const int MaxNamedTopics = 1000;

    private const double KeptMsPerTopic = 0.5;

    private readonly Figures _none = new();
    private readonly TopicsImage _image = image;

    /// <summary>A sentence for each leader whose figures are missing or incomplete.</summary>
    public List<string> Missing { get; } = [];

    /// <summary>The figures of a topic or of a partition's number; zeros if no leader has reported it.</summary>
    public Figures this[string key] => figures.GetValueOrDefault(key) ?? _none;

    public static void Add(RouteTable routes) => routes.Get(Route, AnswerAsync).IsForBrokers = true;

    public static async Task<ClusterFigures> ReadAsync(ConsoleCall call, IReadOnlyCollection<TopicImage> topics, FigureKind kind = FigureKind.Topics)
    {
        TopicsImage image = call.Image.Topics;
        Kept? kept = null;
        if (topics.Count > MaxNamedTopics)
        {
            kept = call.State(static () => new Kept());
            if (kept.Figures is { } recent && recent._image == image && call.Host.Time.GetElapsedTime(kept.At).TotalMilliseconds < image.Count * KeptMsPerTopic)
            {
                return recent;
            }

            topics = [.. image.ByName.Values];
        }

        List<Task<LeaderFigures>> asked = [];
        foreach (BrokerRegistration broker in call.Image.Cluster.Brokers.Values)
        {
            if (broker.Id != call.Host.NodeId && topics.Any(topic => topic.Partitions.Any(partition => partition.Leader == broker.Id)))
            {
                asked.Add(AskAsync(call, broker.Id, topics, kind, isAll: kept is not null));
            }
        }

        Dictionary<string, Figures> sums = Local(call).Measure(topics, kind);
        ClusterFigures result = new(sums, image);
        foreach (LeaderFigures part in await Task.WhenAll(asked))
        {
            result.Missing.AddRange(part.Missing);
            foreach ((string key, Figures row) in part.Rows)
            {
                if (!sums.TryAdd(key, row))
                {
                    sums[key].Add(row);
                }
            }
        }

        if (kept is not null && !call.Aborted.IsCancellationRequested)
        {
            (kept.At, kept.Figures) = (call.Host.Time.GetTimestamp(), result);
        }

        return result;
    }

    private static async Task<LeaderFigures> AskAsync(
        ConsoleCall call, int brokerId, IReadOnlyCollection<TopicImage> topics, FigureKind kind, bool isAll)
    {
        if (await call.Host.FindForeignLeaderAsync(brokerId) is { } foreign)
        {
            return await ForeignFigures.ReadAsync(foreign, topics, kind, call.Aborted);
        }

        BrokerReply reply = await call.AskAsync(brokerId, $"{Route}?kind={(int)kind}&all={isAll}", body: Names(isAll ? [] : topics));
        if (!reply.IsSuccess)
        {
            return new LeaderFigures([], [reply.ToException().Message]);
        }

        return new LeaderFigures([.. reply.Json.EnumerateObject().Select(row => (row.Name, Figures.Read(row.Value)))], []);
    }

    private static LocalFigures Local(ConsoleCall call) => call.State(() => new LocalFigures(call.Host));

    private static ReadOnlyMemory<byte> Names(IReadOnlyCollection<TopicImage> topics) => JsonReply.ToBytes(json => json.WriteTexts("topics", topics.Select(topic => topic.Name)));

    private static Task AnswerAsync(ConsoleCall call)
    {
        TopicsImage known = call.Image.Topics;
        List<TopicImage> topics = call.Flag("all") ? [.. known.ByName.Values] : [];
        foreach (JsonElement name in call.Json.Items("topics"))
        {
            if (known.TryGet(name.ToString(), out TopicImage? topic))
            {
                topics.Add(topic);
            }
        }

        Dictionary<string, Figures> all = Local(call).Measure(topics, (FigureKind)(call.Number("kind", 0, (int)FigureKind.Chart) ?? 0));
        return call.ReplyAsync(json =>
        {
            foreach ((string key, Figures each) in all)
            {
                each.Write(json, key);
            }
        });
    }

    private sealed class Kept
    {
        public ClusterFigures? Figures { get; set; }

        public long At { get; set; }
    }
}
