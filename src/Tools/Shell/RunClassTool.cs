using Compat.Tools.Framework;

namespace Compat.Tools.Shell;

/// <summary>kafka-run-class, for the main classes of Kafka's tools under their old and new names.</summary>
internal static class RunClassTool
{
    public static Command Declare() => new(Dialect.Jopt, "Runs the tool that has the given Java main class in Kafka.", RunAsync)
    {
        Words = "CLASS [ARGUMENT...]",
        StopsAtFirstWord = true,
        FinishesAfterInterrupt = true,
        Options =
        [
            Option.Flag("daemon", "with kafka.Kafka, run in the background"),
            Option.Value("name", "NAME", "has no effect"),
            Option.Flag("loggc", "has no effect"),
        ],
    };

    private static Task<int> RunAsync(ToolRun run)
    {
        string className = run.Arguments.Words.FirstOrDefault() ?? throw new UsageException("USAGE: kafka-run-class [-daemon] [-name servicename] [-loggc] classname [opts]");
        bool isKafkas = className.StartsWith("kafka.", StringComparison.Ordinal) || className.StartsWith("org.apache.kafka.", StringComparison.Ordinal);
        Tool tool = (isKafkas && ToolOf(className.Split('.')[^1]) is { } name ? ToolList.Find(name) : null)
            ?? throw new UsageException($"Error: Could not find or load main class {className}") { Advice = "Compat runs no Java classes. compat --help lists its tools." };
        List<string> arguments = run.Arguments.Words[1..];
        if (run.Arguments.Has("daemon"))
        {
            arguments.Insert(0, tool.Name == "server-start" ? "-daemon" : throw new UsageException("-daemon works only with kafka.Kafka. End the command with & instead."));
        }

        // Scripts that name this old class also use the option's old name.
        if (className == "kafka.tools.GetOffsetShell")
        {
            arguments = arguments.ConvertAll(word => word.Split('=')[0] == "--broker-list" ? word.Replace("--broker-list", "--bootstrap-server", StringComparison.Ordinal) : word);
        }

        return tool.RunAsync(arguments, run.Context);
    }

    /// <summary>Classes have moved between packages, but few have changed their names.</summary>
    private static string? ToolOf(string simpleName) => simpleName switch
    {
        "Kafka" => "server-start",
        "TopicCommand" => "topics",
        "GetOffsetShell" => "get-offsets",
        "BrokerApiVersionsCommand" => "broker-api-versions",
        "ConsoleConsumer" => "console-consumer",
        "ConsoleShareConsumer" => "console-share-consumer",
        "ConsoleProducer" => "console-producer",
        "ProducerPerformance" => "producer-perf-test",
        "ConsumerPerformance" => "consumer-perf-test",
        "ShareConsumerPerformance" => "share-consumer-perf-test",
        "EndToEndLatency" => "e2e-latency",
        "VerifiableProducer" => "verifiable-producer",
        "VerifiableConsumer" => "verifiable-consumer",
        "VerifiableShareConsumer" => "verifiable-share-consumer",
        "ConsumerGroupCommand" => "consumer-groups",
        "ShareGroupCommand" => "share-groups",
        "StreamsGroupCommand" => "streams-groups",
        "GroupsCommand" => "groups",
        "StreamsResetter" => "streams-application-reset",
        "TransactionsCommand" => "transactions",
        "ConfigCommand" => "configs",
        "AclCommand" => "acls",
        "ClientMetricsCommand" => "client-metrics",
        "ClusterTool" => "cluster",
        "DelegationTokenCommand" => "delegation-tokens",
        "DeleteRecordsCommand" => "delete-records",
        "FeatureCommand" => "features",
        "LeaderElectionCommand" => "leader-election",
        "LogDirsCommand" => "log-dirs",
        "MetadataQuorumCommand" => "metadata-quorum",
        "ReassignPartitionsCommand" => "reassign-partitions",
        "StorageTool" => "storage",
        "DumpLogSegments" => "dump-log",
        _ => null,
    };
}
