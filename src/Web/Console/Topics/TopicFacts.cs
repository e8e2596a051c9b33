using System.Text.Json;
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

    public static void Write(Utf8JsonWriter json, ConsoleCall call, TopicImage topic, Figures figures, GroupIndex groups)
    {
        int unavailable = Math.Max(0, topic.Partitions.Length - figures.Partitions);
        json.WriteString("name", topic.Name);
        json.WriteBoolean("internal", TopicList.IsInternal(topic));
        json.WriteNumber("partitions", topic.Partitions.Length);
        json.WriteNumber("replicationFactor", ReplicationFactorOf(topic));
        json.WriteNumber("unavailablePartitions", unavailable);
        json.WriteNumber("underReplicatedPartitions", topic.Partitions.Count(partition => partition.Isr.Length < partition.Replicas.Length));
        WriteFigures(json, figures, MaySeeSize(call, topic.Name), isPartial: unavailable > 0);

        List<TopicReader> readers = groups.ReadersOf(call, topic.Name);
        json.WriteNumber("readerCount", readers.Count);
        json.WriteObjects("readers", readers.OrderByDescending(reader => reader.Lag ?? 0).Take(MaxReaders), reader =>
        {
            json.WriteString("group", reader.Group);
            json.WriteNumberOrNull("lag", reader.Lag);
        });
    }

    /// <summary>Without any leader's report, the figures are null.</summary>
    public static void WriteFigures(Utf8JsonWriter json, Figures figures, bool withSize, bool isPartial)
    {
        bool isKnown = figures.Partitions > 0;
        json.WriteNumberOrNull("records", isKnown ? figures.Records : null);
        json.WriteBoolean("estimate", figures.IsEstimate || isPartial);
        json.WriteNumberOrNull("size", isKnown && withSize ? figures.Bytes : null);
        json.WriteNumber("rate", Math.Round(figures.Rate, 2));
        json.WriteNumberOrNull("changed", figures.NewestMs > 0 ? figures.NewestMs : null);
    }

    /// <summary>A reassignment adds replicas before it removes others.</summary>
    public static int ReplicationFactorOf(TopicImage topic) => topic.Partitions is [var first, ..] ? first.Replicas.Length - first.RemovingReplicas.Length : 0;
}
