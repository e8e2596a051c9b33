using System.Text.RegularExpressions;
using Compat.Testing;
using Compat.Wire;

namespace Compat.Tools.Tests;

public sealed class ShareConsumerToolsTests(SharedKafka shared)
{
    [Theory]
    [InlineData("--enable-systest-events", "Delivery:1\tc\n")]
    [InlineData("--reject", "Delivery:1\tc\n")]
    [InlineData("--release", "Delivery:2\ta\n")]
    public async Task Only_released_records_are_delivered_again(string option, string expected)
    {
        (string topic, string group) = await PrepareAsync("a", "b");
        string[] arguments = ["--topic", topic, "--group", group, "--formatter-property", "print.delivery=true"];
        Assert.StartsWith("Delivery:1\ta\nDelivery:1\tb\n", (await shared.RunAsync("console-share-consumer", [.. arguments, option, "--max-messages", "2"])).Out);
        await shared.Kafka.Topic(topic).ProduceAsync(null, "c");

        ToolResult result = await shared.RunAsync("console-share-consumer", [.. arguments, "--max-messages", "1"]);

        Assert.Equal(new ToolResult(0, expected, "Processed a total of 1 messages\n"), result);
    }

    [Fact]
    public async Task A_fetch_is_retried_after_an_unknown_server_error_with_one_warning()
    {
        (string topic, string group) = await PrepareAsync("a");
        using KafkaFault fault = shared.Kafka.Faults.On(Api.ShareFetch, client: group).Times(2).Answer(ErrorCode.UnknownServerError);

        ToolResult result = await shared.RunAsync(
            "console-share-consumer", "--topic", topic, "--group", group, "--max-messages", "1", "--command-property", $"client.id={group}");

        Assert.Equal((0, "a\n", 2), (result.ExitCode, result.Out, fault.Hits));
        Assert.Single(Regex.Matches(result.Error, "A fetch failed and is retried"));
    }

    [Fact]
    public async Task Records_that_were_acquired_but_not_printed_return_to_the_group()
    {
        (string topic, string group) = await PrepareAsync("a", "b");
        string[] arguments = ["--topic", topic, "--group", group, "--formatter-property", "print.delivery=true", "--max-messages", "1"];

        Assert.Equal("Delivery:1\ta\n", (await shared.RunAsync("console-share-consumer", arguments)).Out);
        Assert.Equal("Delivery:2\tb\n", (await shared.RunAsync("console-share-consumer", arguments)).Out);
    }

    [Fact]
    public async Task The_verifiable_consumer_follows_its_pattern()
    {
        (string topic, string group) = await PrepareAsync("a", "b");

        ToolResult result = await shared.RunAsync("verifiable-share-consumer", "--topic", topic, "--group-id", group, "--max-messages", "3", "--ack-pattern", "accept,release");

        Assert.Equal(
            """
            {"name":"startup_complete"}
            {"name":"records_consumed","count":2,"partitions":[{"topic":"t","partition":0,"count":2,"offsets":[0,1]}]}
            {"name":"offsets_acknowledged","count":2,"partitions":[{"topic":"t","partition":0,"count":2,"offsets":[0,1]}],"success":true,"ackTypeCounts":{"ACCEPT":1,"RELEASE":1}}
            {"name":"records_consumed","count":1,"partitions":[{"topic":"t","partition":0,"count":1,"offsets":[1]}]}
            {"name":"offsets_acknowledged","count":1,"partitions":[{"topic":"t","partition":0,"count":1,"offsets":[1]}],"success":true,"ackTypeCounts":{"RELEASE":1}}
            {"name":"shutdown_complete"}
            {"name":"shutdown_requested"}

            """,
            Regex.Replace(result.Succeeded(), "\"timestamp\":\\d{13},", "").Replace(topic, "t"));
    }

    [Fact]
    public async Task The_benchmark_adds_up_its_members()
    {
        (string topic, string group) = await PrepareAsync("a", "b");

        ToolResult result = await shared.RunAsync(
            "share-consumer-perf-test", "--topic", topic, "--group", group, "--num-records", "2", "--threads", "2", "--show-consumer-stats", "--hide-header", "--date-format", "'x'",
            "--command-property", "fetch.max.wait.ms=20");

        Assert.Matches(@"\A(Share consumer (\d) having client id perf-share-consumer-client-\2 consumption metrics- x, .*\n){2}x, x, 0\.0000, [\d.]+, [\d.]+, 2, \d+\n\z", result.Succeeded());
    }

    [Theory]
    [InlineData("console-share-consumer", "--group g", "--topic is a required argument")]
    [InlineData("console-share-consumer", "--topic t --reject --release", "At most one of --reject and --release may be specified.")]
    [InlineData("console-share-consumer", "--topic t --command-property auto.offset.reset=earliest", "auto.offset.reset cannot be set when using a share group.")]
    [InlineData("share-consumer-perf-test", "--topic t --num-records 1 --threads 0", "--threads needs a number from 1 to 1000")]
    [InlineData("verifiable-share-consumer", "--topic t --group-id g --acknowledgement-mode never", "AcknowledgementMode.NEVER")]
    [InlineData("verifiable-share-consumer", "--topic t --group-id g --ack-pattern keep", "use accept, release or reject, not keep")]
    public async Task Wrong_use_fails(string tool, string arguments, string message)
    {
        ToolResult result = await shared.RunAsync(tool, arguments.Split(' '));

        Assert.Equal((1, ""), (result.ExitCode, result.Out));
        Assert.Contains(message, result.Error);
    }

    /// <summary>A topic with records, and a group that starts at the first of them.</summary>
    private async Task<(string Topic, string Group)> PrepareAsync(params string[] values)
    {
        (string topic, string group) = (await shared.CreateTopicAsync(), Names.Unique("group"));
        foreach (string value in values)
        {
            await shared.Kafka.Topic(topic).ProduceAsync(null, value);
        }

        ToolResult set = await shared.RunAsync("verifiable-share-consumer", "--topic", topic, "--group-id", group, "--max-messages", "0", "--offset-reset-strategy", "earliest");
        Assert.Contains("\"name\":\"offset_reset_strategy_set\",\"offsetResetStrategy\":\"earliest\"}", set.Succeeded());
        return (topic, group);
    }
}
