using System.Text.Json;
using System.Text.RegularExpressions;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Testing;
using Compat.Tools.Framework;
using Compat.Tools.Topics;
using Compat.Wire.Messages;

namespace Compat.Tools.Tests;

public sealed class TopicsToolTests(SharedKafka shared)
{
    [Fact]
    public async Task Create_without_counts_names_the_options_that_a_broker_before_Kafka_2_4_needs()
    {
        using var call = new ToolCall();
        var topic = new CreateTopicsRequest.CreatableTopic { Name = Names.Unique("old"), NumPartitions = 1, ReplicationFactor = -1 };
        var settings = new ClientSettings(new Dictionary<string, string> { ["bootstrap.servers"] = shared.Address });
        var options = new PeerOptions { ClientId = "old", Software = "test", SoftwareVersion = "1" };

        await call.StartAsync(async context =>
        {
            var peers = new OldPeers(new PeerNetwork(context.Dialer, options, context.Time));
            await using var client = new KafkaClient(peers, ClientOptions.From(settings), context.Time, context.CreateRandom());
            ToolException refusal = await Assert.ThrowsAsync<ToolException>(() => TopicsTool.SendCreationAsync(client, topic));
            Assert.Contains("Add --partitions and --replication-factor", refusal.Message);

            topic.ReplicationFactor = 1;
            await TopicsTool.SendCreationAsync(client, topic);
            return 0;
        });

        Assert.Contains(topic.Name, (await shared.RunAsync("topics", "--list")).Succeeded());
    }

    [Fact]
    public async Task A_topic_is_created_described_extended_and_deleted()
    {
        string topic = Names.Unique("orders");

        Assert.Equal($"Created topic {topic}.\n", (await Run("--create", "--topic", topic, "--config", "retention.ms = 5000", "--config", "cleanup.policy=compact,delete")).Succeeded());
        Assert.Equal("", (await Run("--create", "--topic", topic, "--if-not-exists")).Succeeded());
        Assert.Equal("", (await Run("--alter", "--topic", topic, "--partitions", "2")).Succeeded());
        string described = (await Run("--describe", "--topic", topic, "--partition-size-limit-per-response", "1")).Succeeded();
        string id = Regex.Match(described, @"TopicId: (\S{22})").Groups[1].Value;

        Assert.Matches($"^Topic: {topic}\tTopicId: {id}\tPartitionCount: 2\tReplicationFactor: 1\tConfigs: cleanup.policy=compact,delete,.*retention.ms=5000\n", described);
        Assert.Equal(
            [.. Enumerable.Range(0, 2).Select(index => $"\tTopic: {topic}\tPartition: {index}\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: \tLastKnownElr: "), ""], described.Split('\n')[1..]);
        Assert.EndsWith("Elr: N/A\tLastKnownElr: N/A\n", (await Run("--describe", $"--topic-id={id}")).Succeeded());
        Assert.Equal("", (await Run("--delete", "--topic", topic)).Succeeded());
        Assert.Equal("\n", (await Run("--list", "--topic", topic)).Succeeded());
    }

    [Fact]
    public async Task A_list_is_sorted_and_its_pattern_matches_whole_names()
    {
        string prefix = Names.Unique("list");
        await Task.WhenAll(new[] { "b", "a", "ab" }.Select(name => shared.Kafka.CreateTopicAsync($"{prefix}-{name}")));

        Assert.Equal($"{prefix}-a\n{prefix}-b\n", (await Run("-list", "stray", "--topic", $"'{prefix}-b, {prefix}-a'")).Succeeded());
    }

    [Fact]
    public async Task Json_has_the_partitions_and_errors()
    {
        string topic = await shared.CreateTopicAsync(partitions: 2);

        JsonElement described = JsonElement.Parse((await Run("--describe", "--topic", topic, "--output", "json")).Succeeded())[0];
        ToolResult missing = await Run("--describe", "--topic", "absent", "--output", "json");

        Assert.Equal((topic, 1), (described.GetProperty("topic").GetString(), described.GetProperty("partitions")[1].GetProperty("isr")[0].GetInt32()));
        Assert.Equal((1, "Topic 'absent' does not exist as expected"), (missing.ExitCode, JsonElement.Parse(missing.Out).GetProperty("error").GetString()));
    }

    [Fact]
    public async Task Filters_select_the_partitions_of_a_stopped_broker()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        await Filter("--create", "--topic", "t", "--replica-assignment", "1:2,1:3", "--config", "min.insync.replicas=2");
        await kafka.Broker(3).StopAsync();

        const string Shrunk = "^\tTopic: t\tPartition: 1\tLeader: 1\tReplicas: 1,3\tIsr: 1\t.*\n$";
        await Shows("--under-replicated-partitions", Shrunk);
        await Shows("--under-min-isr-partitions", Shrunk);
        await Shows("--at-min-isr-partitions", "^\tTopic: t\tPartition: 0\t.*\n$");
        Assert.Equal("", await Filter("--describe", "--unavailable-partitions", "--topic", "t"));

        // Each call may ask another broker, whose metadata can be behind.
        Task Shows(string filter, string pattern) => Eventually.True(async () => Regex.IsMatch(await Filter("--describe", filter, "--topic", "t"), pattern));

        async Task<string> Filter(params string[] arguments) => (await ToolCall.RunAsync("topics", ["--bootstrap-server", kafka.Broker(1).Address, .. arguments])).Out;
    }

    [Theory]
    [InlineData("--delete --topic absent", "Topic 'absent' does not exist as expected")]
    [InlineData("--list --topic *", "* is an invalid regex.")]
    [InlineData("--create --topic x --partitions 1.5", "Cannot parse argument '1.5' of option partitions")]
    [InlineData("--create --topic x --partitions 0", "The partitions must be greater than 0")]
    [InlineData("--create --topic x --replication-factor 40000", "The replication factor must be between 1 and 32767 inclusive")]
    [InlineData("--create --topic x --replica-assignment 1:1", "Partition replica lists may not contain duplicate entries: 1")]
    [InlineData("--create --topic x --replica-assignment 1:2,1", "Partition 1 has different replication factor: [1]")]
    [InlineData("--create --topic x --config retention=1", "Unknown topic config name: retention")]
    [InlineData("--create --topic x --config retention.bytes=1G", "Invalid value 1G for configuration retention.bytes: Not a number of type LONG")]
    [InlineData("--describe --topic-id nonsense", "Input string `nonsense` decoded as 6 bytes, which is not equal to the expected 16 bytes of a base64-encoded UUID")]
    public async Task A_failure_is_one_line_on_stdout(string arguments, string message)
    {
        ToolResult result = await Run(arguments.Split(' '));

        Assert.Equal((1, $"Error while executing topic command : {message}\n"), (result.ExitCode, result.Out));
    }

    [Theory]
    [InlineData("--create --delete", "Command must include exactly one action: --list, --describe, --create, --alter or --delete")]
    [InlineData("--create", "Missing required argument \"[topic]\"")]
    [InlineData("--alter --topic x", "Missing required argument \"[partitions]\"")]
    [InlineData("--list --if-not-exists", "Option \"[if-not-exists]\" can't be used with option \"[list]\"")]
    [InlineData("--list --zookeeper x:2181", "zookeeper is not a recognized option")]
    public async Task Wrong_use_is_reported_on_stderr(string arguments, string message)
    {
        ToolResult result = await Run(arguments.Split(' '));

        Assert.Equal((1, "", message), (result.ExitCode, result.Out, result.FirstErrorLine));
    }

    private Task<ToolResult> Run(params string[] arguments) => shared.RunAsync("topics", arguments);
}
