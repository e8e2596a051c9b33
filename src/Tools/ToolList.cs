using Compat.Schemas.Formats;
using Compat.Tools.Access;
using Compat.Tools.Configs;
using Compat.Tools.Consuming;
using Compat.Tools.Dumping;
using Compat.Tools.Evolution;
using Compat.Tools.Features;
using Compat.Tools.Framework;
using Compat.Tools.Groups;
using Compat.Tools.Looking;
using Compat.Tools.Maintenance;
using Compat.Tools.Nodes;
using Compat.Tools.Partitions;
using Compat.Tools.Producing;
using Compat.Tools.Pulling;
using Compat.Tools.Reading;
using Compat.Tools.Redrive;
using Compat.Tools.Shell;
using Compat.Tools.States;
using Compat.Tools.Storage;
using Compat.Tools.TestClusters;
using Compat.Tools.Topics;
using Compat.Tools.Tracing;
using Compat.Tools.Transactions;
using Compat.Tools.Versions;

namespace Compat.Tools;

/// <summary>A tool in the list. Its declaration is built only when it is needed.</summary>
/// <param name="Name">The name after <c>compat</c>, which is Kafka's without "kafka-".</param>
/// <param name="Declare">Builds the declaration.</param>
/// <param name="IsKafkaTool">Whether it can also be called as kafka-NAME.</param>
public sealed record Tool(string Name, Func<Command> Declare, bool IsKafkaTool = true)
{
    /// <summary>The name in messages.</summary>
    public string Program => IsKafkaTool ? $"kafka-{Name}" : $"compat {Name}";

    /// <summary>The help of the named subcommand, or of the tool if it has no such subcommand.</summary>
    public string DescribeUsage(string subcommand)
    {
        Command tool = Declare();
        return HelpText.Of($"compat {Name}", tool, tool.Subcommands.FirstOrDefault(each => each.Name == subcommand));
    }

    /// <summary>Runs the tool and returns its exit code.</summary>
    public Task<int> RunAsync(IReadOnlyList<string> arguments, ToolContext context) =>
        ToolRunner.RunAsync(Program, Declare(), arguments, context, IsKafkaTool);
}

/// <summary>The one list of tools. Dispatch, help, links and completion follow from it. scripts/release.cs reads the names from its lines.</summary>
public static class ToolList
{
    /// <summary>All tools.</summary>
    public static Tool[] All() =>
    [
        // Topics
        new("topics", TopicsTool.Declare),
        new("get-offsets", GetOffsetsTool.Declare),
        new("empty", EmptyTool.Declare, IsKafkaTool: false),

        // Brokers, scripts and shells
        new("broker-api-versions", BrokerApiVersionsTool.Declare),
        new("server-start", ServerStartTool.Declare),
        new("run-class", RunClassTool.Declare),
        new("run", TestClusterTools.DeclareRun, IsKafkaTool: false),
        new("test-server", TestClusterTools.DeclareTestServer, IsKafkaTool: false),
        new("links", LinksTool.Declare, IsKafkaTool: false),
        new("completion", CompletionTool.Declare, IsKafkaTool: false),

        // Consuming
        new("console-consumer", ConsoleConsumerTool.Declare),
        new("read", ReadTool.Declare, IsKafkaTool: false),
        new("trace", TraceTool.Declare, IsKafkaTool: false),
        new("pull", PullTool.Declare, IsKafkaTool: false),
        new("console-share-consumer", ConsoleShareConsumerTool.Declare),
        new("consumer-perf-test", ConsumerPerfTestTool.Declare),
        new("share-consumer-perf-test", ShareConsumerPerfTestTool.Declare),
        new("verifiable-consumer", VerifiableConsumerTool.Declare),
        new("verifiable-share-consumer", VerifiableShareConsumerTool.Declare),
        new("e2e-latency", EndToEndLatencyTool.Declare),

        // Applications
        new("check", CheckTool.Declare, IsKafkaTool: false),

        // Producing
        new("console-producer", ConsoleProducerTool.Declare),
        new("producer-perf-test", ProducerPerfTool.Declare),
        new("verifiable-producer", VerifiableProducerTool.Declare),
        new("send", SendTool.Declare, IsKafkaTool: false),

        // Records with schemas
        new("schema", SchemaTool.Declare, IsKafkaTool: false),
        new("avro-console-consumer", () => ConsoleConsumerTool.DeclareFor(SchemaType.Avro)),
        new("avro-console-producer", () => ConsoleProducerTool.DeclareFor(SchemaType.Avro)),
        new("json-schema-console-consumer", () => ConsoleConsumerTool.DeclareFor(SchemaType.Json)),
        new("json-schema-console-producer", () => ConsoleProducerTool.DeclareFor(SchemaType.Json)),
        new("protobuf-console-consumer", () => ConsoleConsumerTool.DeclareFor(SchemaType.Protobuf)),
        new("protobuf-console-producer", () => ConsoleProducerTool.DeclareFor(SchemaType.Protobuf)),

        // Groups and transactions
        new("consumer-groups", ConsumerGroupsTool.Declare),
        new("look", LookTool.Declare, IsKafkaTool: false),
        new("groups", GroupsTool.Declare),
        new("share-groups", ShareGroupsTool.Declare),
        new("redrive", RedriveTool.Declare, IsKafkaTool: false),
        new("streams-groups", StreamsGroupsTool.Declare),
        new("streams-application-reset", StreamsResetTool.Declare),
        new("transactions", TransactionsTool.Declare),

        // Administration
        new("apply", ApplyTool.Declare, IsKafkaTool: false),
        new("configs", ConfigsTool.Declare),
        new("acls", AclsTool.Declare),
        new("log-dirs", LogDirsTool.Declare),
        new("reassign-partitions", ReassignPartitionsTool.Declare),
        new("features", FeaturesTool.Declare),
        new("cluster", ClusterTool.Declare),
        new("delete-records", DeleteRecordsTool.Declare),
        new("leader-election", LeaderElectionTool.Declare),
        new("metadata-quorum", MetadataQuorumTool.Declare),
        new("delegation-tokens", DelegationTokensTool.Declare),
        new("client-metrics", ClientMetricsTool.Declare),

        // Data directories
        new("storage", StorageTool.Declare),
        new("save", StateTools.DeclareSave, IsKafkaTool: false),
        new("restore", StateTools.DeclareRestore, IsKafkaTool: false),
        new("dump-log", DumpLogTool.Declare),
    ];

    /// <summary>The tool with a name such as "topics"; null if there is none.</summary>
    public static Tool? Find(string name) => Array.Find(All(), tool => tool.Name == name);

    /// <summary>"topics" for kafka-topics, kafka-topics.sh, kafka-topics.exe and kafka-topics.bat; null for a name without that prefix.</summary>
    public static string? NameOfLink(string fileName)
    {
        const string Prefix = "kafka-";
        string name = fileName.ToLowerInvariant();
        return name.StartsWith(Prefix, StringComparison.Ordinal) ? name[Prefix.Length..(Path.GetExtension(name) is ".sh" or ".exe" or ".bat" ? name.LastIndexOf('.') : name.Length)] : null;
    }
}
