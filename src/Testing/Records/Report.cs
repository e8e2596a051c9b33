using System.Text;
using Compat.Brokers.Clients;
using Compat.Brokers.Faults;
using Compat.Replication.Metadata;

namespace Compat.Testing.Records;

/// <summary>Builds the messages of failed assertions.</summary>
internal static class Report
{
    public const int MaxLines = 10;

    private const string StepOfEveryJoin = "MEMBER_ID_REQUIRED";

    /// <summary>A number of things, in words.</summary>
    public static string Count(int count, string what) => count == 1 ? $"1 {what}" : $"{count} {what}s";

    /// <summary>Describes a topic's records.</summary>
    /// <param name="topics">All topics; null while no broker is running.</param>
    /// <param name="range">The part of the topic.</param>
    /// <param name="nearest">Its records, the most interesting first.</param>
    /// <param name="count">How many it has.</param>
    public static string Topic(TopicsImage? topics, TopicRange range, IEnumerable<KafkaRecord> nearest, int count) => topics switch
    {
        _ when count > 0 => $"{range} has {Count(count, "record")}{Some(count)}:\n{Lines(nearest)}",
        null => "No broker is running, or all are paused.\n",
        _ when topics.TryGet(range.Topic, out TopicImage? _) => $"{range} has no record that a consumer can read.\n",
        _ => $"There is no topic {range.Topic}{Others(topics)}.\n",
    };

    /// <summary>Why there is no such partition.</summary>
    public static string NoPartition(TopicsImage topics, string topic, int partition) => topics.TryGet(topic, out TopicImage? image)
        ? $"There is no partition {topic}-{partition}: {topic} has {Count(image.Partitions.Length, "partition")}, and the first is 0."
        : $"There is no topic {topic}{Others(topics)}.";

    /// <summary>The last matching requests, or those of all clients if none matches. Other failures and faults follow them.</summary>
    public static string Requests(TestKafka kafka, Func<KafkaRequest, bool> isOfInterest)
    {
        IReadOnlyList<KafkaRequest> traffic = kafka.Traffic;
        KafkaRequest[] found = [.. traffic.Where(isOfInterest)];
        IReadOnlyList<KafkaRequest> listed = found.Length > 0 ? found : traffic;
        string whose = found.Length > 0 ? "about it" : "of clients, none of them about it";
        return Requests(listed, whose) + FailedRequests(traffic.Except(listed.TakeLast(MaxLines))) + RegistryFaults(kafka);
    }

    /// <summary>The last request of each kind of error or fault. Fetches, heartbeats and retries would soon push it out of a list.</summary>
    public static string FailedRequests(IEnumerable<KafkaRequest> traffic)
    {
        KafkaRequest[] failed =
        [
            .. traffic.Where(request => request.Errors.Any(error => error != StepOfEveryJoin) || request.Fault is not null)
                .Reverse()
                .DistinctBy(request => (request.Api, string.Join(',', request.Topics), request.Group, string.Join(',', request.Errors), request.Fault))
                .Reverse(),
        ];
        return failed.Length == 0 ? "" : Requests(failed, "with an error or a fault");
    }

    /// <summary>The last faults that have hit the schema registry, whose requests are not in the traffic.</summary>
    public static string RegistryFaults(TestKafka kafka)
    {
        IReadOnlyList<Fault> faults = kafka.TrafficLog.RegistryFaults.WithHits;
        IEnumerable<string> lines = faults.TakeLast(MaxLines)
            .Select(fault => $"The fault that {FaultText.Describe(fault)} has hit {Count(fault.Hits, "request")}.");
        return faults.Count == 0 ? "" : $"The last faults in the schema registry:\n{Lines(lines)}";
    }

    /// <summary>The last requests of all clients.</summary>
    public static string Requests(IReadOnlyList<KafkaRequest> traffic, string whose = "of clients") =>
        traffic.Count == 0 ? "No client has sent a request.\n" : $"The last requests {whose}:\n{Lines(traffic.TakeLast(MaxLines))}";

    // The other topics are listed, because a similar name reveals a typo.
    private static string Others(TopicsImage topics)
    {
        string[] others = [.. topics.ByName.Keys.Where(topic => !topic.StartsWith("__", StringComparison.Ordinal)).Order(StringComparer.Ordinal).Take(MaxLines)];
        return others.Length == 0 ? "" : $", but {string.Join(", ", others)}";
    }

    private static string Some(int count) => count > MaxLines ? $"; the nearest {MaxLines} are" : "";

    private static string Lines<T>(IEnumerable<T> items)
    {
        var text = new StringBuilder();
        foreach (T item in items.Take(MaxLines))
        {
            text.Append("  ").Append(item).Append('\n');
        }

        return text.ToString();
    }
}
