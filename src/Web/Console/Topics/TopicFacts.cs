using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Groups;
using Compat.Wire;

namespace Compat.Web.Console.Topics;

/// <summary>The members that a topic has in the list and on its own page.</summary>
internal static class TopicFacts
{
    private const int MaxReaders = 5;

    /// <summary>Kafka shows sizes to those who may describe the cluster. A reader of the topic could add them up.</summary>
    public static bool MaySeeSize(ConsoleCall call, string topic) => call.Caller.MayCluster(AclOperation.Describe) || call.Caller.MayTopic(AclOperation.Read, topic);

    public static ListedTopic Describe(ConsoleCall call, TopicImage topic, Figures figures, GroupIndex groups)
    {
        int unavailable = Math.Max(0, topic.Partitions.Length - figures.Partitions);
        List<TopicReader> readers = groups.ReadersOf(call, topic.Name);
        IEnumerable<TopicReader> slowest = readers.OrderByDescending(reader => reader.Lag ?? 0).Take(MaxReaders);
        return new ListedTopic(Summarize(figures, MaySeeSize(call, topic.Name)))
        {
            Name = topic.Name,
            Internal = TopicList.IsInternal(topic),
            Partitions = topic.Partitions.Length,
            ReplicationFactor = ReplicationFactorOf(topic),
            UnavailablePartitions = unavailable,
            UnderReplicatedPartitions = topic.Partitions.Count(partition => partition.Isr.Length < partition.Replicas.Length),
            Estimate = figures.IsEstimate || unavailable > 0,
            ReaderCount = readers.Count,
            Readers = [.. slowest.Select(reader => new ReaderLag(reader.Group, reader.Lag, reader.Accuracy == LagAccuracy.Exact ? null : reader.Accuracy))],
        };
    }

    public static FigureSummary Summarize(Figures figures, bool withSize)
    {
        bool isKnown = figures.Partitions > 0;
        return new FigureSummary
        {
            Records = isKnown ? figures.Records : null,
            Estimate = figures.IsEstimate,
            Size = isKnown && withSize ? figures.Bytes : null,
            Rate = Math.Round(figures.Rate, 2),
            Changed = figures.NewestMs > 0 ? figures.NewestMs : null,
        };
    }

    /// <summary>A reassignment adds replicas before it removes others.</summary>
    public static int ReplicationFactorOf(TopicImage topic) => topic.Partitions is [var first, ..] ? first.Replicas.Length - first.RemovingReplicas.Length : 0;
}
