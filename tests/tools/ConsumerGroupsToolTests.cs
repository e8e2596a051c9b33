using System.Text.Json;
using Compat.Testing;
using static Compat.Tools.Tests.GroupSetup;

namespace Compat.Tools.Tests;

public sealed class ConsumerGroupsToolTests(SharedKafka shared) : IAsyncDisposable
{
    private const string Failed = "\nError: Executing consumer group command failed due to ";

    private readonly GroupSetup _setup = new(shared.Kafka);

    [Fact]
    public async Task A_group_without_members_is_listed_described_and_deleted()
    {
        string topic = await _setup.TopicAsync(), group = await _setup.IdleGroupAsync(topic);

        Assert.Contains(group, (await Run("--list")).Succeeded().Split('\n'));
        Assert.Contains($"{group} Classic Empty", Rows((await Run("--list", "--state", "empty", "--type")).Succeeded()));
        Assert.DoesNotContain($"{group} Empty", Rows((await Run("--list", "--state", "Stable")).Succeeded()));
        Assert.Equal(
            new ToolResult(
                0,
                "\nGROUP           TOPIC           PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG             CONSUMER-ID     HOST            CLIENT-ID\n"
                + $"{group,-15} {topic,-15} 0          1               4               3               -               -               -\n"
                + $"{group,-15} {topic,-15} 1          3               4               1               -               -               -\n",
                $"\nConsumer group '{group}' has no active members.\n"),
            await Run("--describe", "--group", group));
        Assert.Equal("\nGROUP           CONSUMER-ID     HOST            CLIENT-ID       #PARTITIONS     \n", (await Run("--describe", "--group", group, "--members")).Out);
        Assert.Equal($"Deletion of requested consumer groups ('{group}') was successful.\n", (await Run("--delete", "--group", group)).Succeeded());

        ToolResult missing = await Run("--describe", "--group", group);
        Assert.Equal((0, $"{Failed}org.apache.kafka.common.errors.GroupIdNotFoundException: Group {group} not found.\n"), (missing.ExitCode, missing.Out));
        Assert.Equal(1, (await Run("--describe", "--group", group, "--strict")).ExitCode);
    }

    [Fact]
    public async Task Members_of_both_protocols_are_described()
    {
        string topic = await _setup.TopicAsync(), classic = await _setup.IdleGroupAsync(topic), modern = Names.Unique("g");
        string member = await _setup.JoinClassicAsync(classic, topic);
        await _setup.JoinConsumerAsync(modern, topic);

        Assert.Equal([$"{classic} {topic} 1 3 4 1 {member} /127.0.0.1 app", $"{classic} {topic} 0 1 4 3 - - -"], await Describe(classic));
        Assert.Equal([$"{classic} {member} one /127.0.0.1 app 1 - {topic}:1 - -"], await Describe(classic, "--members", "--verbose"));
        Assert.Equal([$"{classic} {shared.Address.Replace("localhost", "127.0.0.1")} (1) range Stable 1"], await Describe(classic, "--state"));
        Assert.Equal([$"{modern} {topic} 0 - - 4 - m /127.0.0.1 app", $"{modern} {topic} 1 - - 4 - m /127.0.0.1 app"], await Describe(modern, "--verbose"));
        Assert.Matches($@"^{modern} m /127.0.0.1 app 2 (\d+) {topic}:0,1 \1 {topic}:0,1$", Assert.Single(await Describe(modern, "--members", "--verbose")));

        using var json = JsonDocument.Parse((await Run("--describe", "--group", classic, "--output", "json")).Succeeded());
        Assert.Equal([1, 3], json.RootElement.EnumerateArray().Select(row => row.GetProperty("lag").GetInt32()));

        async Task<string[]> Describe(string group, params string[] options) => Rows((await Run(["--describe", "--group", group, .. options])).Succeeded())[1..];
    }

    [Fact]
    public async Task A_group_with_members_is_neither_reset_nor_deleted()
    {
        string topic = await _setup.TopicAsync(), group = await _setup.IdleGroupAsync(topic), idle = await _setup.IdleGroupAsync(topic);
        string member = await _setup.JoinClassicAsync(group, topic);

        Assert.Equal(
            new ToolResult(
                0,
                $"\nError: Assignments can only be reset if the group '{group}' is inactive, but the current state is Stable.\n\nGROUP           TOPIC           PARTITION  NEW-OFFSET\n",
                $"Stop the members of '{group}' first:\n  client app on 127.0.0.1 (member {member})\n"),
            await Run("--reset-offsets", "--group", group, "--all-topics", "--to-latest", "--execute"));
        Assert.Contains("GroupSubscribedToTopicException", (await Run("--delete-offsets", "--group", group, "--topic", topic)).Out);
        Assert.Equal(
            new ToolResult(
                1,
                $"\nError: Deletion of some consumer groups failed:\n* Group '{group}' could not be deleted due to: org.apache.kafka.common.errors.GroupNotEmptyException: "
                + $"The group is not empty.\n\nThese consumer groups were deleted successfully: '{idle}'\n"),
            await Run("--delete", "--group", group, "--group", idle, "--strict"));
        Assert.Equal([1L, 3], await _setup.OffsetsAsync(group));
    }

    [Theory]
    [InlineData("--to-earliest", 0, 0, "")]
    [InlineData("--to-latest", 4, 4, "")]
    [InlineData("--to-current", 1, 3, "")]
    [InlineData("--to-offset 2", 2, 2, "")]
    [InlineData("--to-offset 50", 4, 4, "New offset (50) is higher than latest offset")]
    [InlineData("--shift-by -2", 0, 1, "New offset (-1) is lower than earliest offset")]
    [InlineData("--shift-by 9223372036854775807", 4, 4, "is higher than latest offset")]
    [InlineData("--to-datetime 2020-01-01T00:01:30.000", 2, 2, "")]
    [InlineData("--to-datetime 2020-01-01T01:02:30.000+01:00", 3, 3, "")]
    [InlineData("--to-datetime 2019-12-31T23:00:00.001-01", 1, 1, "")]
    [InlineData("--to-datetime 2020-01-01T05:31:30.000000+0530", 2, 2, "")]
    [InlineData("--by-duration PT5M", 4, 4, "Falling back to latest known offset.")]
    [InlineData("--by-duration P90000DT1H2M3.5S", 0, 0, "")]
    public async Task A_reset_changes_offsets_only_with_execute(string scenario, long first, long second, string warning)
    {
        string topic = await _setup.TopicAsync(), group = await _setup.IdleGroupAsync(topic);
        string[] reset = ["--reset-offsets", "--group", group, "--topic", topic, .. scenario.Split(' ')];

        ToolResult preview = await Run(reset);
        Assert.StartsWith("WARN: No action will be performed as the --execute option is missing.", preview.Error);
        Assert.Equal([1L, 3], await _setup.OffsetsAsync(group));

        ToolResult result = await Run([.. reset, "--execute"]);
        Assert.Equal(preview.Out, result.Out);
        Assert.Equal([$"{group} {topic} 0 {first}", $"{group} {topic} 1 {second}"], Rows(result.Out)[^2..]);
        Assert.Contains(warning, result.Out + result.Error);
        Assert.Equal([first, second], await _setup.OffsetsAsync(group));
    }

    [Theory]
    [InlineData("2020-01-01T00:00:10.654321Z")]
    [InlineData("2020-01-01T00:00:10.000321Z")]
    [InlineData("2020-01-01T00:00:10.654321987")]
    [InlineData("2020-02-31T00:00:00.000")]
    [InlineData("2020-01-01T25:00:00.000")]
    [InlineData("2020-01-01T00:00:60.000")]
    [InlineData("2020-01-01T00:00:00.000+25:00")]
    [InlineData("2020-01-01T00:00:00.000+01:60")]
    [InlineData("20-01-01T00:00:00.000")]
    public async Task A_reset_to_an_invalid_time_changes_no_offset(string time)
    {
        string topic = await _setup.TopicAsync();
        string group = await _setup.IdleGroupAsync(topic);

        ToolResult result = await Run("--reset-offsets", "--group", group, "--topic", topic, "--to-datetime", time, "--execute");

        Assert.Contains($"java.text.ParseException: Unparseable date: \"{time}", result.Error);
        Assert.Equal([1L, 3], await _setup.OffsetsAsync(group));
    }

    [Fact]
    public async Task A_streams_reset_with_a_wrong_internal_topic_changes_no_offset()
    {
        string topic = await _setup.TopicAsync();
        string group = await _setup.IdleGroupAsync(topic);

        ToolResult result = await shared.RunAsync(
            "streams-application-reset", "--application-id", group, "--input-topics", topic, "--internal-topics", "misspelt");

        Assert.Contains("Invalid topic specified in the --internal-topics option", result.Error);
        Assert.Equal([1L, 3], await _setup.OffsetsAsync(group));
    }

    [Fact]
    public async Task An_export_restores_the_offsets_of_several_groups()
    {
        string topic = await _setup.TopicAsync(), one = await _setup.IdleGroupAsync(topic, "a \"b\", c"), other = await _setup.IdleGroupAsync(topic);
        string[] reset = ["--reset-offsets", "--group", one, "--group", other];
        string export = (await Run([.. reset, "--all-topics", "--to-current", "--export", "--dry-run"])).Succeeded();
        (await Run([.. reset, "--topic", $"{topic}:1", "--to-earliest", "--execute"])).Succeeded();

        Assert.EndsWith($"\",{topic},1,3\n{other},{topic},0,1\n{other},{topic},1,3\n\n", export);
        Assert.Equal([1L, 0], await _setup.OffsetsAsync(one));
        (await RunWithFile(export, reset)).Succeeded();
        Assert.Equal([1L, 3], await _setup.OffsetsAsync(one));
        Assert.Equal([1L, 3], await _setup.OffsetsAsync(other));
    }

    [Theory]
    [InlineData("\uFEFF\"T\", 0, 2,\r\n,,,\r\nT,1,2", null)]
    [InlineData("T,0,2\nT,1", "Line 2 of plan.csv must be TOPIC,PARTITION,OFFSET.")]
    [InlineData("T,0,2\nT,1,-1", "Invalid negative offset")]
    [InlineData("T;0;2", "invalid topic")]
    [InlineData("T,0,2\nT,7,2", "-7\" do not exist")]
    [InlineData("T,0,2\nnowhere,0,2", "This server does not host this topic-partition.")]
    [InlineData("", "No reset plan for group")]
    public async Task A_file_is_applied_completely_or_not_at_all(string text, string? error)
    {
        string topic = await _setup.TopicAsync(), group = await _setup.IdleGroupAsync(topic);

        ToolResult result = await RunWithFile(text.Replace("T", topic), "--reset-offsets", "--group", group, "--strict");

        Assert.Equal(error is null ? 0 : 1, result.ExitCode);
        Assert.Contains(error ?? "NEW-OFFSET", result.Out + result.Error);
        Assert.Equal(error is null ? [2L, 2] : [1L, 3], await _setup.OffsetsAsync(group));
    }

    [Fact]
    public async Task Offsets_are_deleted_by_partition()
    {
        string topic = await _setup.TopicAsync(), group = await _setup.IdleGroupAsync(topic);

        Assert.Equal(
            $"Request succeeded for deleting offsets from group {group}.\n\nTOPIC           PARTITION  STATUS         \n"
            + "nowhere         -          Error: org.apache.kafka.common.errors.UnknownTopicOrPartitionException: This server does not host this topic-partition.\n"
            + $"{topic,-15} 0          Successful     \n",
            (await Run("--delete-offsets", "--group", group, "--topic", $"{topic}:0", "--topic", "nowhere")).Succeeded());
        Assert.Equal([3L], await _setup.OffsetsAsync(group));
        Assert.StartsWith("\nError: The group id does not exist.\n", (await Run("--delete-offsets", "--group", "nobody", "--topic", topic)).Succeeded());
    }

    [Fact]
    public async Task All_groups_of_three_brokers_are_described_without_a_lookup_for_each()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(3);
        await using var setup = new GroupSetup(kafka);
        string topic = await setup.TopicAsync();
        string[] groups = await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => setup.IdleGroupAsync(topic)));
        int lookups = Lookups();

        ToolResult result = await ToolCall.RunAsync("consumer-groups", "-b", kafka.Brokers[0].Address, "--describe", "--all-groups");

        Assert.Equal(groups.Order(StringComparer.Ordinal).Select(group => $"{group} {topic} 1 3 4 1 - - -"), Rows(result.Out).Where(row => row.Contains($"{topic} 1 ")));
        Assert.Equal((true, lookups), (lookups > 0, Lookups()));

        int Lookups() => kafka.Traffic.Count(request => request.ToString()!.Contains("FindCoordinator"));
    }

    [Theory]
    [InlineData("pay(ments)?", "valid")]
    [InlineData("[a-", "invalid: missing closing ]")]
    [InlineData("(?=x)y", "invalid: invalid or unsupported Perl syntax")]
    public async Task A_pattern_is_validated_without_a_server(string pattern, string verdict) =>
        Assert.Equal($"The regular expression `{pattern}` is {verdict}.\n", (await ToolCall.RunAsync("consumer-groups", "--validate-regex", pattern)).Succeeded());

    [Theory]
    [InlineData("--to-datetime 2026-01-01T00:02:30", "java.text.ParseException: Unparseable date: \"2026-01-01T00:02:30Z\"")]
    [InlineData("--to-datetime 2026-01-01", "java.text.ParseException: Error parsing timestamp. It does not contain a 'T' according to ISO8601 format")]
    [InlineData("--by-duration 5m", "Text cannot be parsed to a Duration")]
    [InlineData("--by-duration PT", "Text cannot be parsed to a Duration")]
    [InlineData("--to-offset first", "Cannot parse argument 'first' of option to-offset")]
    [InlineData("--from-file absent.csv", "java.io.IOException: Unable to read file absent.csv")]
    [InlineData("--to-latest --command-config absent", "java.nio.file.NoSuchFileException: absent")]
    [InlineData("--to-latest", "This server does not host this topic-partition.")]
    public async Task A_failed_reset_exits_with_0(string options, string message)
    {
        ToolResult result = await Run(["--reset-offsets", "--group", "g", "--topic", "nowhere", "--dry-run", .. options.Split(' ')]);

        Assert.Equal((0, $"{Failed}{message}\n"), (result.ExitCode, result.Out));
    }

    [Theory]
    [InlineData("--describe", "Option [describe] takes one of these options: [all-groups], [group]")]
    [InlineData("--list --delete --all-groups", "Command must include exactly one action: --list, --describe, --delete, --reset-offsets, --delete-offsets, --validate-regex")]
    [InlineData("--describe --group g --all-groups", "Option \"[group]\" can't be used with option \"[all-groups]\"")]
    [InlineData("--describe --group g --state Stable", "Option [describe] does not take a value for [state]")]
    [InlineData("--list --offsets", "Option(s) [offsets] are unavailable given other options on the command line")]
    [InlineData("--list --type share", "Invalid types list 'share'. Valid types are: Consumer, Classic")]
    [InlineData("--delete --group g --topic t", "The consumer does not support topic-specific offset deletion from a consumer group.")]
    [InlineData("--reset-offsets --group g --to-latest --execute", "One of the reset scopes should be defined: --all-topics, --topic.")]
    [InlineData("--reset-offsets --group g --all-topics --to-latest --to-offset 1 --execute", "Option \"[to-offset]\" can't be used with option \"[to-latest]\"")]
    [InlineData("--reset-offsets --group g --topic t:x --to-latest --execute", "Invalid partition 'x' specified in topic arg 't:x''")]
    public async Task Wrong_use_exits_with_1(string options, string message)
    {
        ToolResult result = await Run(options.Split(' '));

        Assert.Equal((1, ""), (result.ExitCode, result.Out));
        Assert.EndsWith(message, result.FirstErrorLine);
    }

    public ValueTask DisposeAsync() => _setup.DisposeAsync();

    private Task<ToolResult> Run(params string[] arguments) => shared.RunAsync("consumer-groups", arguments);

    private async Task<ToolResult> RunWithFile(string text, params string[] arguments)
    {
        using var call = new ToolCall { Files = { ["plan.csv"] = text } };
        return await call.StartAsync("consumer-groups", ["--bootstrap-server", shared.Address, "--from-file", "plan.csv", "--execute", .. arguments]);
    }
}
