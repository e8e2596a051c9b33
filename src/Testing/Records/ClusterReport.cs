using System.Text;
using Compat.Platform.Processes;

namespace Compat.Testing.Records;

/// <summary>The state of a cluster, for a test that has failed. Every language gets the same report.</summary>
internal static class ClusterReport
{
    private const int MaxTopics = 20;
    private const int MaxGroups = 10;

    private static readonly TimeSpan GroupTimeout = TimeSpan.FromSeconds(5);

    public static async Task<string> CreateAsync(TestKafka kafka, IReadOnlyList<string>? loggedWarnings = null)
    {
        IReadOnlyList<KafkaRequest> traffic = kafka.Traffic;
        var text = new StringBuilder();
        text.AppendJoin("", kafka.Brokers.Select(broker => $"Broker {broker.Id} at {broker.Address} is {StateOf(broker)}.\n"));
        if (!kafka.Client.IsDisposed)
        {
            text.AppendJoin("", kafka.Warnings.Select(warning => $"Warning: {warning}\n"));
            AppendTopics(text, kafka);
            IEnumerable<string> groups = traffic.Select(request => request.Group).OfType<string>().Reverse().Distinct().Take(MaxGroups);
            text.AppendJoin("", await Task.WhenAll(groups.Select(group => DescribeGroupAsync(kafka, group))));
            text.Append(await TrailReport.CreateAsync(kafka, awaitedTopic: null, new WantedRecord()));
        }

        if (loggedWarnings is { Count: > 0 })
        {
            text.Append("The last warnings of the brokers:\n").AppendJoin("", loggedWarnings.Select(line => $"  {line}\n"));
        }

        text.Append(Report.RegistryFaults(kafka));
        return text.Append(Report.FailedRequests(traffic)).Append(Report.Requests(traffic)).ToString().TrimEnd();
    }

    // A coordinator that is paused during the query does not answer.
    private static async Task<string> DescribeGroupAsync(TestKafka kafka, string group)
    {
        try
        {
            return $"Group {group}: {await kafka.Group(group).DescribeAsync().WaitAsync(GroupTimeout, HostMachine.RunningTime)}";
        }
        catch (TimeoutException)
        {
            return $"Group {group}: Its coordinator does not answer.\n";
        }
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
