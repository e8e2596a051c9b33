using System.Numerics;
using Compat.Brokers.Clients;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Clients;
using Compat.Web.Console.Groups;
using Compat.Web.Console.Problems;
using Compat.Web.Console.Topics;
using Compat.Wire;

namespace Compat.Web.Console.Overview;

/// <summary><c>GET overview/flow</c>: notable topics with the producers and groups that the caller may describe.</summary>
internal sealed class FlowRoute(FigureReader figureReader, GroupIndexReader groupIndex)
{
    private const int DefaultRows = 8;
    private const int MaxRows = 40;

    /// <summary>A producer that has disconnected stays for this long after its last write.</summary>
    private const int RecentMs = 300_000;

    private const int WriteStepMs = 2000;

    /// <summary>The default of auto.commit.interval.ms, so that each step has about one commit.</summary>
    private const int CommitStepMs = 5000;

    private readonly RateMeter _writes = new(WriteStepMs);
    private readonly RateMeter _commits = new(CommitStepMs);

    public async Task AnswerAsync(ConsoleCall call)
    {
        int limit = call.Limit(DefaultRows, MaxRows);
        string filter = call.Query("q")?.Trim() ?? "";
        List<TopicImage> visible = TopicList.UserTopicsOf(call);
        Task<GroupIndex> readingGroups = groupIndex.ReadAsync(call);
        Task<ClusterClients> readingClients = ClusterClients.ReadAsync(call, new ClientQuery());
        ClusterFigures figures = await figureReader.ReadAsync(call, visible);
        GroupIndex index = await readingGroups;
        ClusterClients clients = await readingClients;

        ILookup<string, Writer> writers = FindWriters(clients).ToLookup(writer => writer.Topic.Name);
        List<Candidate> matching = visible
            .Select(topic => new Candidate(topic, figures[topic.Name], [.. writers[topic.Name]], index.ReadersOf(call, topic.Name)))
            .Where(candidate => Matches(candidate.Topic.Name)
                || candidate.Writers.Exists(writer => Matches(writer.Client.Name))
                || candidate.Readers.Exists(reader => Matches(reader.Group)))
            .ToList();
        List<Candidate> shown = [.. Rank(matching).Take(limit)];
        List<IGrouping<string, Writer>> producers = shown
            .SelectMany(candidate => candidate.Writers)
            .GroupBy(writer => writer.Client.Name)
            .OrderByDescending(producer => Matches(producer.Key))
            .ThenByDescending(producer => producer.Any(writer => writer.IsConnected))
            .ThenByDescending(producer => Magnitude(producer.Sum(writer => writer.Topic.Written)))
            .ThenBy(producer => producer.Key, StringComparer.Ordinal)
            .ToList();
        List<IGrouping<string, TopicReader>> groups = shown
            .SelectMany(candidate => candidate.Readers)
            .GroupBy(reader => reader.Group)
            .OrderByDescending(group => Matches(group.Key))
            .ThenByDescending(group => group.Any(IsGrowing))
            .ThenByDescending(group => group.First().Members > 0)
            .ThenBy(group => group.Key, StringComparer.Ordinal)
            .ToList();
        var reply = new FlowReply
        {
            Producers = [.. producers.Take(limit).Select(producer => DescribeProducer(producer, clients))],
            Topics = shown.ConvertAll(DescribeTopic),
            Groups = [.. groups.Take(limit).Select(group => DescribeGroup(group, index.ReadMs))],
            ProducerCount = producers.Count,
            TopicCount = matching.Count,
            GroupCount = groups.Count,
            Missing = ListMissing(call, figures, index, clients),
        };
        await call.ReplyAsync(reply, OverviewJson.Default.FlowReply);

        bool Matches(string name) => name.Contains(filter, StringComparison.OrdinalIgnoreCase);
    }

    private static IEnumerable<Writer> FindWriters(ClusterClients clients) => clients.Clients.SelectMany(client => client.Topics
        .Where(topic => topic.Written > 0 && (client.IsOpen || clients.Now - topic.LastWriteAt < RecentMs))
        .Select(topic => new Writer(client.Identity, client.IsOpen, topic)));

    /// <summary>Troubled topics come first, then busy ones, then those that were written last.</summary>
    private static IEnumerable<Candidate> Rank(List<Candidate> candidates) => candidates
        .OrderByDescending(candidate => candidate.Unavailable > 0 || candidate.Readers.Exists(IsGrowing))
        .ThenByDescending(candidate => Magnitude(candidate.Figures.Rate))
        .ThenByDescending(candidate => candidate.Figures.Rate > 0 ? 0 : candidate.Figures.NewestMs)
        .ThenBy(candidate => candidate.Topic.Name, StringComparer.Ordinal);

    /// <summary>Similar figures rank equally, so that the selection does not change with each poll.</summary>
    private static long Magnitude(double value) => value > 0 ? 1 + (BitOperations.Log2((ulong)value) / 2) : 0;

    // A group is not up to date while a partition has records but no committed offset.
    private static long? LagOf(TopicReader reader) =>
        reader is { Lag: 0, Accuracy: LagAccuracy.AtLeast } ? null : JsonNumbers.Known(reader.Lag);

    private static bool IsGrowing(TopicReader reader) => reader.Entry.IsGrowing && reader.Lag > 0;

    private static double? Round(double? rate) => rate is { } known ? Math.Round(known, 2) : null;

    private static FlowTopic DescribeTopic(Candidate candidate) =>
        new(candidate.Topic.Name, candidate.Figures.Partitions > 0 ? Round(candidate.Figures.Rate) : null, candidate.Unavailable);

    private static List<string> ListMissing(ConsoleCall call, ClusterFigures figures, GroupIndex index, ClusterClients clients)
    {
        List<string> missing = [.. figures.Missing];
        missing.AddRange(GroupList.DescribeMissing(index));
        missing.AddRange(clients.Unanswered
            .Where(silent => call.Image.Cluster.TryGetBroker(silent.Broker, out BrokerRegistration? broker) && !broker.Fenced)
            .Select(silent => $"The producers of broker {silent.Broker} are missing."));
        if (!call.Caller.MayCluster(AclOperation.Describe))
        {
            missing.Add("Seeing the producers of other users needs the right Describe on the cluster.");
        }

        return missing;
    }

    /// <summary>The clients with one client.id are one producer.</summary>
    private FlowProducer DescribeProducer(IGrouping<string, Writer> writers, ClusterClients clients)
    {
        List<FlowWrite> writes = [];
        foreach (IGrouping<string, Writer> topic in writers.GroupBy(writer => writer.Topic.Name))
        {
            double? rate = 0;
            foreach (Writer writer in topic)
            {
                rate += MeasureWrites(writer, clients);
            }

            writes.Add(new FlowWrite(topic.Key, Round(rate)));
        }

        ClientIdentity first = writers.First().Client;
        int count = writers.DistinctBy(writer => writer.Client.Id).Count();
        string link = count == 1 ? Problem.LinkTo("clients", first.Id) : $"clients?q={ConsoleCall.Escape(first.ClientId)}";
        return new FlowProducer(writers.Key, link, count, writers.Any(writer => writer.IsConnected), writes);
    }

    private double? MeasureWrites(Writer writer, ClusterClients clients)
    {
        // The sum jumps when a broker's part returns, so it is then another counter.
        string counter = $"{writer.Topic.Name} {writer.Client.Id} {clients.Unanswered.Count}";
        double? rate = _writes.Measure(counter, writer.Topic.Written, clients.Now);
        long silenceMs = clients.Now - writer.Topic.LastWriteAt;
        if (silenceMs > 2 * PartitionMeter.StepMs)
        {
            return 0;
        }

        // The samples have missed a recent write.
        return rate > 0 ? rate : null;
    }

    private FlowGroup DescribeGroup(IGrouping<string, TopicReader> readers, long readMs)
    {
        List<FlowRead> reads = [];
        foreach (TopicReader reader in readers)
        {
            // The first commit of a partition makes the sum jump, so it is then another counter.
            string counter = $"{reader.Topic} {reader.Offsets.Count} {Words.Clip(reader.Group)}";

            // A client can commit any offset, and Sum would throw at an overflow.
            long progress = reader.Offsets.Aggregate(0L, (sum, offset) => sum + offset.Offset + offset.Finished);
            double? rate = reader.Offsets.Count > 0 ? _commits.Measure(counter, progress, readMs) : null;
            reads.Add(new FlowRead(reader.Topic, Round(rate), LagOf(reader), reader.Accuracy, IsGrowing(reader)));
        }

        return new FlowGroup(readers.Key, readers.First().Members, reads);
    }

    private sealed record Writer(ClientIdentity Client, bool IsConnected, TopicReport Topic);

    private sealed record Candidate(TopicImage Topic, Figures Figures, List<Writer> Writers, List<TopicReader> Readers)
    {
        public int Unavailable => Math.Max(0, Topic.Partitions.Length - Figures.Partitions);
    }
}
