using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;
using LogDirectory = Compat.Wire.Messages.DescribeLogDirsResponse.DescribeLogDirsResult;

namespace Compat.Tools.Partitions;

/// <summary>kafka-log-dirs.</summary>
internal static class LogDirsTool
{
    public static Command Declare() => new(Dialect.Jopt, "Prints the log directories of brokers with the size of each replica.", RunAsync)
    {
        Options =
        [
            Connection.BootstrapServer().Required(),
            Connection.CommandConfig(),
            Option.Flag("describe", "print the directories as one line of JSON").Required(),
            Option.Value("topic-list", "TOPIC", "only these topics, separated by commas"),
            Option.Value("broker-list", "IDS", "only the brokers with these ids, separated by commas"),
            Option.Output(),
        ],
        OnFailure = AdminCalls.Report,
    };

    /// <summary>The directories of a broker, with all their replicas.</summary>
    public static async Task<List<LogDirectory>> DescribeAsync(ToolRun run, KafkaClient client, int broker)
    {
        run.Call = "describeLogDirs";
        DescribeLogDirsResponse response = await client.SendAsync(new Destination.Broker(broker), new DescribeLogDirsRequest { Topics = null });

        // Before version 3, a broker refuses the request with an empty list.
        ToolException.ThrowIfError(response is { ErrorCode: ErrorCode.None, Results: [] } ? ErrorCode.ClusterAuthorizationFailed : response.ErrorCode);
        return response.Results;
    }

    private static async Task<int> RunAsync(ToolRun run)
    {
        string[] topics = SettingText.ListOf(run.Arguments.Text("topic-list"));
        List<int> wanted = [.. SettingText.ListOf(run.Arguments.Text("broker-list")).Select(JavaText.ParseInt).Distinct().Order()];
        KafkaClient client = await run.ConnectAsync();
        List<int> brokers = (await run.DescribeNodesAsync(client)).Brokers.ConvertAll(broker => broker.BrokerId);
        if (wanted.Except(brokers).ToList() is [_, ..] unknown)
        {
            throw new ToolException($"ERROR: The given brokers do not exist from --broker-list: {string.Join(',', unknown)}. Current existent brokers: {string.Join(',', brokers)}");
        }

        brokers = wanted.Count > 0 ? wanted : brokers;
        run.Out.WriteLine("Querying brokers for log directories information");
        List<Dictionary<string, object?>> described = [];
        foreach (int broker in brokers)
        {
            described.Add(new() { ["broker"] = broker, ["logDirs"] = (await DescribeAsync(run, client, broker)).ConvertAll(directory => ToJson(directory, topics)) });
        }

        run.Out.WriteLine($"Received log directory information from brokers {string.Join(',', brokers)}");
        if (run.IsJson)
        {
            described.ForEach(broker => run.Print(text: null, broker));
        }
        else
        {
            run.Out.WriteLine(Table.ToJson(new() { ["brokers"] = described, ["version"] = 1 }));
        }

        return 0;
    }

    private static Dictionary<string, object?> ToJson(LogDirectory directory, string[] topics) => new()
    {
        ["partitions"] =
            from topic in directory.Topics.OrderBy(topic => topic.Name, StringComparer.Ordinal)
            where topics.Length == 0 || topics.Contains(topic.Name)
            from replica in topic.Partitions.OrderBy(replica => replica.PartitionIndex)
            select new Dictionary<string, object?>
            {
                ["partition"] = $"{topic.Name}-{replica.PartitionIndex}",
                ["size"] = replica.PartitionSize,
                ["offsetLag"] = replica.OffsetLag,
                ["isFuture"] = replica.IsFutureKey,
            },
        ["error"] = directory.ErrorCode == ErrorCode.None ? null : JavaText.ExceptionOf(directory.ErrorCode),
        ["logDir"] = directory.LogDir,
    };
}
