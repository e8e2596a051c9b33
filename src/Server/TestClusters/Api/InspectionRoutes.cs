using System.Text;
using Compat.Testing;
using Compat.Testing.Records;

namespace Compat.Server.TestClusters.Api;

/// <summary>What the brokers saw.</summary>
internal static class InspectionRoutes
{
    private const int MaxTopics = 20;
    private const int MaxGroups = 10;

    public static void Add(ControlRoutes routes)
    {
        routes.Query<EmptyRequest>("traffic", (cluster, _) => new TrafficReply([.. cluster.Kafka.Traffic.Select(RowOf)]));
        routes.Query<EmptyRequest>("report", (cluster, _) => ReportAsync(cluster));
    }

    private static RequestRow RowOf(KafkaRequest request) => new(
        ((Wire.ApiKey)(short)request.Api).ToString(),
        request.Version,
        request.Client,
        request.Broker,
        request.Topics,
        request.Group,
        request.Errors,
        request.IsAnswered,
        request.Fault,
        request.Time.ToUnixTimeMilliseconds(),
        request.Duration.TotalMilliseconds);

    private static async Task<Reply> ReportAsync(HostedCluster cluster)
    {
        TestKafka kafka = cluster.Kafka;
        IReadOnlyList<KafkaRequest> traffic = kafka.Traffic;
        var text = new StringBuilder();
        text.AppendJoin("", kafka.Brokers.Select(broker => $"Broker {broker.Id} at {broker.Address} is {StateOf(broker)}.\n"));
        text.AppendJoin("", kafka.Warnings.Select(warning => $"Warning: {warning}\n"));
        AppendTopics(text, kafka);
        foreach (string group in traffic.Select(request => request.Group).OfType<string>().Reverse().Distinct().Take(MaxGroups))
        {
            text.Append($"Group {group}: {await kafka.Group(group).DescribeAsync()}");
        }

        if (cluster.Warnings.Lines is { Count: > 0 } warnings)
        {
            text.Append("The last warnings of the brokers:\n").AppendJoin("", warnings.Select(line => $"  {line}\n"));
        }

        // Fetches and heartbeats soon push these out of the last requests.
        KafkaRequest[] failed = [.. traffic.Where(request => request.Errors.Count > 0 || request.Fault is not null)];
        if (failed.Length > 0)
        {
            text.Append(Report.Requests(failed, "with an error or a fault"));
        }

        return new ReportReply(text.Append(Report.Requests(traffic)).ToString().TrimEnd());
    }

    private static void AppendTopics(StringBuilder text, TestKafka kafka)
    {
        IEnumerable<string> all = kafka.Client.LatestImage?.Topics.ByName.Keys ?? [];
        string[] topics = [.. all.Where(name => !name.StartsWith("__", StringComparison.Ordinal)).Order(StringComparer.Ordinal)];
        foreach (string topic in topics.Take(MaxTopics))
        {
            string state = kafka.LogsOf(topic) is { } logs
                ? $"{Report.Count(logs.Count, "partition")}; the sum of the end offsets is {logs.Sum(log => log.HighWatermark)}"
                : "a partition without a running leader";
            text.Append($"Topic {topic} has {state}.\n");
        }

        if (topics.Length > MaxTopics)
        {
            text.Append($"These are {MaxTopics} of {topics.Length} topics.\n");
        }
    }

    private static string StateOf(KafkaBroker broker) => broker switch
    {
        { IsRunning: false } => "stopped",
        { IsPaused: true } => "paused",
        { IsIsolated: true } => "isolated",
        { Machine.Disk.IsBroken: true } => "running with a broken disk",
        { Machine.Disk.IsFull: true } => "running with a full disk",
        _ => "running",
    };
}
