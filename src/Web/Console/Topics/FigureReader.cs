using Compat.Brokers.Peers;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;

namespace Compat.Web.Console.Topics;

/// <summary>Collects the figures of topics from their leaders, and answers the same question of other brokers.</summary>
internal sealed class FigureReader(LocalFigures local)
{
    private const string Route = "topic-figures";

    /// <summary>For more topics, the other brokers are asked for all, and the result is cached.</summary>
    private const int MaxNamedTopics = 1000;

    private const double CacheMsPerTopic = 0.5;

    private volatile Snapshot? _cached;

    public void Add(RouteTable routes) => routes.Get(Route, AnswerAsync).IsForBrokers = true;

    public async Task<ClusterFigures> ReadAsync(
        ConsoleCall call, IReadOnlyCollection<TopicImage> topics, FigureKind kind = FigureKind.Topics)
    {
        if (topics.Count <= MaxNamedTopics)
        {
            return await CollectAsync(call, topics, kind);
        }

        TopicsImage image = call.Image.Topics;
        TimeProvider time = call.Host.Time;
        var lifetime = TimeSpan.FromMilliseconds(image.Count * CacheMsPerTopic);
        if (_cached is { } cached && cached.Image == image && cached.Kind == kind && time.GetElapsedTime(cached.At) < lifetime)
        {
            return cached.Figures;
        }

        ClusterFigures figures = await CollectAsync(call, [.. image.ByName.Values], kind);
        if (!call.Aborted.IsCancellationRequested)
        {
            _cached = new Snapshot(figures, image, kind, time.GetTimestamp());
        }

        return figures;
    }

    private static async Task<LeaderFigures> AskAsync(
        ConsoleCall call, int brokerId, IReadOnlyCollection<TopicImage> topics, FigureKind kind)
    {
        (ForeignLeader? foreign, string? problem) = await call.Host.ProbeLeaderAsync(brokerId);
        if (problem is not null)
        {
            return new LeaderFigures([], [problem]);
        }

        if (foreign is not null)
        {
            return await ForeignFigures.ReadAsync(foreign, topics, kind, call.Aborted);
        }

        bool isAll = topics.Count > MaxNamedTopics;
        var request = new FiguresRequest(isAll ? [] : [.. topics.Select(topic => topic.Name)]);
        ReadOnlyMemory<byte> body = JsonReply.ToBytes(request, TopicPeerJson.Default.FiguresRequest);
        BrokerReply reply = await call.AskAsync(brokerId, $"{Route}?kind={(int)kind}&all={isAll}", body: body);
        if (!reply.IsSuccess)
        {
            return new LeaderFigures([], [reply.ToException().Message]);
        }

        return new LeaderFigures([.. reply.Read(TopicPeerJson.Default.DictionaryStringFigures).Select(row => (row.Key, row.Value))], []);
    }

    private async Task<ClusterFigures> CollectAsync(ConsoleCall call, IReadOnlyCollection<TopicImage> topics, FigureKind kind)
    {
        List<Task<LeaderFigures>> asked = [];
        foreach (BrokerRegistration broker in call.Image.Cluster.Brokers.Values)
        {
            if (broker.Id != call.Host.NodeId && topics.Any(topic => topic.Partitions.Any(partition => partition.Leader == broker.Id)))
            {
                asked.Add(AskAsync(call, broker.Id, topics, kind));
            }
        }

        var figures = new ClusterFigures(local.Measure(topics, kind));
        foreach (LeaderFigures part in await Task.WhenAll(asked))
        {
            figures.Add(part);
        }

        return figures;
    }

    private Task AnswerAsync(ConsoleCall call)
    {
        TopicsImage known = call.Image.Topics;
        List<TopicImage> topics = call.Flag("all") ? [.. known.ByName.Values] : [];
        foreach (string name in call.Read(TopicPeerJson.Default.FiguresRequest, UnknownMembers.Ignore).Topics ?? [])
        {
            if (known.TryGet(name, out TopicImage? topic))
            {
                topics.Add(topic);
            }
        }

        var kind = (FigureKind)(call.Number("kind", 0, (int)FigureKind.Chart) ?? 0);
        return call.ReplyAsync(local.Measure(topics, kind), TopicPeerJson.Default.DictionaryStringFigures);
    }

    private sealed record Snapshot(ClusterFigures Figures, TopicsImage Image, FigureKind Kind, long At);
}
