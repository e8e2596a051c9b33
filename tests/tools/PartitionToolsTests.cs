using System.Text.Json;
using Compat.Testing;
using Compat.Tools.Partitions;
using Broker = Compat.Wire.Messages.DescribeClusterResponse.DescribeClusterBroker;

namespace Compat.Tools.Tests;

public sealed class PartitionToolsTests(SharedKafka shared)
{
    [Fact]
    public async Task Log_dirs_end_with_one_line_of_json()
    {
        string topic = await shared.CreateTopicAsync();

        Assert.Matches(
            "^Querying brokers for log directories information\nReceived log directory information from brokers 1\n"
                + $$"""{"brokers":\[{"broker":1,"logDirs":\[{"partitions":\[{"partition":"{{topic}}-0","size":0,"offsetLag":0,"isFuture":false}],"error":null,"logDir":".+"}]}],"version":1}\n$""",
            (await shared.RunAsync("log-dirs", "--describe", "--topic-list", topic)).Succeeded());
        Assert.Equal(
            new ToolResult(1, "", "ERROR: The given brokers do not exist from --broker-list: 5. Current existent brokers: 1\n"),
            await shared.RunAsync("log-dirs", "--describe", "--broker-list", "1,5"));
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData(" --strict", 1)]
    public async Task Deleting_records_reports_each_partition(string mode, int exitCode)
    {
        string topic = await shared.CreateTopicAsync(2);
        using var producer = new ToolCall { Input = "a\nb\n" };
        await producer.StartAsync("console-producer", "--bootstrap-server", shared.Address, "--topic", topic);
        int full = shared.Kafka.EndOf(topic, 0) > 0 ? 0 : 1;
        string offsets = $$"""{"partitions":[{"topic":"{{topic}}","partition":{{1 - full}},"offset":9},{"topic":"{{topic}}","partition":{{full}},"offset":-1}]}""";

        ToolResult result = await RunAsync(shared.Address, "delete-records", "--offset-json-file file" + mode, offsets);

        Assert.Equal(exitCode, result.ExitCode);
        Assert.StartsWith($"Executing records delete operation\nRecords delete operation completed:\npartition: {topic}-0\t", result.Out);
        Assert.Contains($"partition: {topic}-{full}\tlow_watermark: {shared.Kafka.EndOf(topic, full)}\n", result.Out);
        Assert.Contains($"partition: {topic}-{1 - full}\terror: org.apache.kafka.common.errors.OffsetOutOfRangeException: The requested offset is not within the range", result.Out);
    }

    [Theory]
    [InlineData("{}", "Missing partitions field")]
    [InlineData("[]", "Expected JSON object, received []")]
    [InlineData("""{"partitions":[{"topic":"\ud800","partition":0,"offset":1}]}""", "Expected `String` value, received \"\\ud800\"")]
    [InlineData("""{"partitions":""", "The input string is not a valid JSON")]
    [InlineData("""{"version":2,"partitions":[]}""", "Not supported version field value 2")]
    [InlineData("""{"partitions":[{"topic":"t","partition":0}]}""", "No such field exists: `offset`")]
    [InlineData("""{"partitions":[{"topic":"t","partition":"0","offset":1}]}""", "Expected `Int` value, received \"0\"")]
    [InlineData("""{"partitions":[{"topic":"t","partition":0,"offset":1},{"topic":"t","partition":0,"offset":2}]}""", "Offset json file contains duplicate topic partitions: t-0")]
    public async Task A_wrong_offset_file_is_refused(string file, string message)
    {
        ToolResult result = await RunAsync(shared.Address, "delete-records", "--offset-json-file file", file);

        Assert.Equal((1, "", message), (result.ExitCode, result.Out, result.FirstErrorLine));
    }

    [Theory]
    [InlineData("", "Partition reassignment list cannot be empty")]
    [InlineData("""{"topic":"t","partition":0,"replicas":[]}""", "Partition replica list cannot be empty")]
    [InlineData("""{"topic":"t","partition":0,"replicas":[1,1]}""", "Partition replica lists may not contain duplicate entries: t-0 contains multiple entries for 1")]
    [InlineData("""{"topic":"t","partition":0,"replicas":[1],"log_dirs":[]}""", "Size of replicas list [1] is different from size of log dirs list [] for partition t-0")]
    [InlineData("""{"topic":"t","partition":0,"replicas":[2]}""", "Unknown broker id 2")]
    [InlineData("""{"topic":"absent","partition":0,"replicas":[1]}""", "org.apache.kafka.common.errors.UnknownTopicOrPartitionException: Topic absent not found.")]
    public async Task A_wrong_plan_is_refused(string entry, string message) => Assert.Equal(
        new ToolResult(1, $"Error: {message}\n"), await RunAsync(shared.Address, "reassign-partitions", "--execute --reassignment-json-file file", $"{{\"partitions\":[{entry}]}}"));

    [Fact]
    public async Task A_reassignment_keeps_its_throttles_until_it_is_verified()
    {
        const string Plan = """{"partitions":[{"topic":"moving","partition":0,"replicas":[3,2]}]}""";
        await using TestKafka kafka = await TestKafka.StartAsync(3);
        (await Run("topics", "--create --topic moving --replica-assignment 1:2")).Succeeded();
        await kafka.WaitUntilAsync(async () => (await Run("log-dirs", "--describe")).Out.Split("moving-0").Length == 3);

        Assert.EndsWith(
            "The inter-broker throttle limit was set to 1024 B/s\nSuccessfully started partition reassignment for moving-0\n",
            (await Reassign("--execute --throttle 1024")).Succeeded());
        await kafka.WaitUntilAsync(async () => (await Reassign("--verify --preserve-throttles")).Out.Contains("moving-0 is completed."));
        Assert.Matches("follower.replication.throttled.replicas=0:3 .*\n  leader.replication.throttled.replicas=0:1,0:2 ", (await Run("configs", "--describe --topic moving")).Succeeded());
        Assert.Equal("No partition reassignments found.\n", (await Run("reassign-partitions", "--list")).Succeeded());
        Assert.Equal(
            "None of the specified partition reassignments are active.\nNone of the specified partition moves are active.",
            (await Reassign("--cancel --preserve-throttles")).Succeeded());
        Assert.Equal(
            "Status of partition reassignment:\nReassignment of partition moving-0 is completed.\n\n"
                + "Clearing broker-level throttles on brokers 1,2,3\nClearing topic-level throttles on topic moving\n",
            (await Reassign("--verify")).Succeeded());
        await kafka.WaitUntilAsync(async () => !(await Run("configs", "--describe --entity-type brokers")).Out.Contains("throttled"));

        // A new order of the replicas leaves the leader where it is.
        (await RunAsync(kafka.Controller.Address, "reassign-partitions", "--execute --reassignment-json-file file", Plan.Replace("3,2", "2,3"))).Succeeded();
        Assert.Equal(
            "Successfully completed leader election (PREFERRED) for partitions moving-0\n",
            (await Run("leader-election", "--election-type preferred --topic moving --partition 0")).Succeeded());

        Task<ToolResult> Run(string tool, string arguments) => RunAsync(kafka.Controller.Address, tool, arguments, Plan);

        Task<ToolResult> Reassign(string arguments) => Run("reassign-partitions", $"--reassignment-json-file file {arguments}");
    }

    [Fact]
    public async Task A_reassignment_in_progress_is_listed_protected_and_cancelled()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(2);
        (await Run("topics", "--create --topic slow --replica-assignment 1")).Succeeded();
        using (var producer = new ToolCall { Input = string.Concat(Enumerable.Repeat(new string('x', 500_000) + "\n", 10)) })
        {
            Assert.Equal(0, (await producer.StartAsync("console-producer", "--bootstrap-server", kafka.BootstrapServers, "--topic", "slow")).ExitCode);
        }

        (await Reassign("--execute --throttle 1")).Succeeded();

        Assert.Equal("Current partition reassignments:\nslow-0: replicas: 2,1. adding: 2. removing: 1.\n", (await Run("reassign-partitions", "--list")).Succeeded());
        Assert.Equal("Status of partition reassignment:\nReassignment of partition slow-0 is still in progress.\n\n", (await Reassign("--verify")).Succeeded());
        Assert.StartsWith("Cannot execute because there is an existing partition assignment.", (await Reassign("--execute")).Out);
        Assert.StartsWith("Successfully cancelled partition reassignment for: slow-0\n", (await Reassign("--cancel")).Succeeded());
        Assert.Equal("No partition reassignments found.\n", (await Run("reassign-partitions", "--list")).Succeeded());

        Task<ToolResult> Run(string tool, string arguments) => RunAsync(kafka.Controller.Address, tool, arguments, """{"partitions":[{"topic":"slow","partition":0,"replicas":[2]}]}""");

        Task<ToolResult> Reassign(string arguments) => Run("reassign-partitions", $"--reassignment-json-file file {arguments}");
    }

    [Fact]
    public async Task A_proposal_has_the_format_of_a_plan()
    {
        string topic = await shared.CreateTopicAsync();

        string[] lines = (await RunAsync(
            shared.Address, "reassign-partitions", "--generate --topics-to-move-json-file file --broker-list 1", $$"""{"topics":[{"topic":"{{topic}}"}]}""")).Succeeded().Split('\n');

        Assert.Equal(["", "Proposed partition reassignment configuration", $$"""{"version":1,"partitions":[{"topic":"{{topic}}","partition":0,"replicas":[1],"log_dirs":["any"]}]}"""], lines[2..5]);
        using var current = JsonDocument.Parse(lines[1]);
        Assert.NotEqual("any", current.RootElement.GetProperty("partitions")[0].GetProperty("log_dirs")[0].GetString());
    }

    [Fact]
    public void A_proposal_spreads_leaders_over_brokers_and_replicas_over_racks()
    {
        List<Broker> brokers = [.. Enumerable.Range(0, 6).Select(id => new Broker { BrokerId = id, Rack = $"rack{id / 2}" })];
        List<Assignment> current = [.. Enumerable.Range(0, 12).Select(index => Assignment.InAnyDirectory(new("t", index), [0, 1, 2]))];

        List<Assignment> proposed = ReplicaProposal.Of(current, brokers, usesRacks: true, new Random(1));

        Assert.All(proposed, each => Assert.Equal([0, 1, 2], each.Replicas.Select(id => id / 2).Order()));
        Assert.All(proposed.CountBy(each => each.Replicas[0]), leader => Assert.Equal(2, leader.Value));
        Assert.All(proposed.SelectMany(each => each.Replicas).CountBy(id => id), broker => Assert.Equal(6, broker.Value));
    }

    [Fact]
    public async Task An_election_reports_unchanged_and_failed_partitions()
    {
        string topic = await shared.CreateTopicAsync();
        string file = $$"""{"partitions":[{"topic":"{{topic}}","partition":0},{"topic":"{{topic}}","partition":7}]}""";

        Assert.Equal(
            new ToolResult(
                1,
                $"Valid replica already elected for partitions {topic}-0\nError completing leader election (PREFERRED) for partition: {topic}-7: "
                    + $"org.apache.kafka.common.errors.UnknownTopicOrPartitionException: No such partition as {topic}-7\n",
                "1 replica(s) could not be elected\n"),
            await RunAsync(shared.Address, "leader-election", "--election-type Preferred --path-to-json-file file", file));
    }

    [Theory]
    [InlineData("reassign-partitions", "--list --throttle 5", "Option \"[throttle]\" can't be used with action \"[list]\"")]
    [InlineData("reassign-partitions", "--execute", "Missing required argument \"[reassignment-json-file]\"")]
    [InlineData("leader-election", "--election-type preferred --topic t", "Missing required option(s): partition")]
    [InlineData("leader-election", "--election-type best --all-topic-partitions", "Cannot parse argument 'best' of option election-type")]
    public async Task Wrong_use_has_kafkas_message(string tool, string arguments, string message)
    {
        ToolResult result = await shared.RunAsync(tool, arguments.Split(' '));

        Assert.Equal((1, "", message), (result.ExitCode, result.Out, result.FirstErrorLine));
    }

    private static async Task<ToolResult> RunAsync(string servers, string tool, string arguments, string file)
    {
        using var call = new ToolCall { Files = { ["file"] = file } };
        return await call.StartAsync(tool, ["--bootstrap-server", servers, .. arguments.Split(' ')]);
    }
}
