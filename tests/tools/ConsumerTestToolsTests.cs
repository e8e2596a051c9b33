using System.Text.RegularExpressions;
using Compat.Tools.Consuming;

namespace Compat.Tools.Tests;

/// <summary>kafka-consumer-perf-test, kafka-verifiable-consumer and kafka-e2e-latency.</summary>
public sealed class ConsumerTestToolsTests(SharedKafka shared)
{
    [Fact]
    public async Task The_benchmark_counts_keys_and_values_and_commits()
    {
        (string topic, string group) = (await shared.CreateTopicAsync(), Names.Unique("group"));
        await shared.Kafka.Topic(topic).ProduceBytesAsync(new byte[1 << 16], new byte[1 << 16]);

        ToolResult result = await shared.RunAsync("consumer-perf-test", "--topic", topic, "--group", group, "--num-records", "1", "--print-metrics");

        Assert.Matches(@"\Astart\.time, end\.time, .*, fetch\.nMsg\.sec\n(\d{4}-\d\d-\d\d \d\d:\d\d:\d\d:\d{3}, ){2}0\.1250, [\d.]+, 1, [\d.]+, \d+, \d+, [\d.]+, [\d.]+\n\nMetric Name", result.Succeeded());
        Assert.Contains("records-consumed-total:{client-id=perf-consumer-client} : 1.000\n", result.Out);
        Assert.Equal(1, await shared.Kafka.Group(group).CommittedAsync(topic));
    }

    [Fact]
    public async Task The_benchmark_warns_about_missing_records()
    {
        ToolResult result = await shared.RunAsync("consumer-perf-test", "--topic", await shared.CreateTopicAsync(), "--messages", "1", "--timeout", "20", "--hide-header");

        Assert.Equal((0, "Warning: --messages is deprecated. Use --num-records instead."), (result.ExitCode, result.FirstErrorLine));
        Assert.Matches(@"\AWARNING: Exiting before consuming the expected number of records: timeout \(20 ms\) exceeded\..*\n.*, 0\.0000, 0\.0000, 0, 0\.0000, ", result.Out);
    }

    [Theory]
    [InlineData("yyyy-MM-dd HH:mm:ss:SSS", "2026-01-02 15:04:05:006")]
    [InlineData("yy'T'h a 'o''clock' XXX Z", "26T3 PM o'clock +01:00 +0100")]
    [InlineData("EEE, d MMM", "Fri, 2 Jan")]
    public void Dates_follow_Javas_patterns(string pattern, string expected) =>
        Assert.Equal(expected, JavaDateFormat.Format(pattern, new DateTimeOffset(2026, 1, 2, 15, 4, 5, 6, TimeSpan.FromHours(1))));

    [Theory]
    [InlineData("classic")]
    [InlineData("consumer")]
    public async Task The_verifiable_consumer_reports_each_step(string protocol)
    {
        string topic = await shared.CreateTopicAsync();
        await shared.Kafka.Topic(topic).ProduceAsync("k", "v");
        await shared.Kafka.Topic(topic).ProduceAsync("k", "beyond the limit");

        ToolResult result = await shared.RunAsync(
            "verifiable-consumer", "--topic", topic, "--group-id", Names.Unique("group"), "--max-messages", "1", "--verbose", "--group-protocol", protocol);

        Assert.Equal(
            """
            {"name":"startup_complete"}
            {"name":"partitions_assigned","partitions":[{"topic":"t","partition":0}]}
            {"name":"record_data","key":"k","value":"v","topic":"t","partition":0,"offset":0}
            {"name":"records_consumed","count":2,"partitions":[{"topic":"t","partition":0,"count":1,"minOffset":0,"maxOffset":0}]}
            {"name":"offsets_committed","offsets":[{"topic":"t","partition":0,"offset":1}],"success":true}
            {"name":"partitions_revoked","partitions":[{"topic":"t","partition":0}]}
            {"name":"shutdown_complete"}
            {"name":"shutdown_requested"}

            """,
            Regex.Replace(result.Succeeded(), "\"timestamp\":\\d{13},", "").Replace(topic, "t"));
    }

    [Fact]
    public async Task The_latency_test_creates_its_topic_and_accepts_both_forms()
    {
        const string Report = @"0\t[\d.]+\nAvg latency: \d+\.\d{4} ms\nPercentiles: 50th = \d+, 99th = \d+, 99\.9th = \d+\n\z";
        string topic = Names.Unique("topic");

        ToolResult named = await shared.RunAsync(
            "e2e-latency", "--topic", topic, "--num-records", "2", "--producer-acks", "1", "--record-size", "10", "--record-key-size", "3", "--num-headers", "1");
        ToolResult positional = await ToolCall.RunAsync("e2e-latency", shared.Address, topic, "3", "all", "10");

        Assert.Matches($@"\ATopic ""{topic}"" does not exist\..*\n{Report}", named.Succeeded());
        Assert.Matches($@"\A{Report}", positional.Out);
        Assert.Equal(5, shared.Kafka.EndOf(topic));
    }

    [Theory]
    [InlineData("consumer-perf-test", "--topic t", "Exactly one of the following arguments is required: [messages], [num-records]")]
    [InlineData("consumer-perf-test", "--topic t --messages 1 --num-records 1", "Exactly one of the following arguments is required: [messages], [num-records]")]
    [InlineData("consumer-perf-test", "--num-records 1", "Exactly one of the following arguments is required: [topic], [include]")]
    [InlineData("consumer-perf-test", "--topic t --num-records 1 --date-format q", "Illegal pattern character 'q'")]
    [InlineData("verifiable-consumer", "--topic t", "verifiable-consumer: error: argument --group-id is required")]
    [InlineData("verifiable-consumer", "--topic t --group-id g --assignment-strategy Own", "Invalid value Own for configuration partition.assignment.strategy")]
    [InlineData("e2e-latency", "--topic t --num-records 1 --producer-acks 0 --record-size 1", "Invalid value for --producer-acks.")]
    [InlineData("e2e-latency", "--topic t --num-records 0 --producer-acks 1 --record-size 1", "Value for --num-records must be a positive integer.")]
    [InlineData("e2e-latency", "--topic t --num-records 1 --producer-acks 1", "Missing required argument \"[record-size]\"")]
    public async Task Wrong_use_fails(string tool, string arguments, string message)
    {
        ToolResult result = await shared.RunAsync(tool, arguments.Split(' '));

        Assert.Equal((1, ""), (result.ExitCode, result.Out));
        Assert.Contains(message, result.Error);
    }
}
