namespace Compat.Tools.Tests;

public sealed class GetOffsetsToolTests(SharedKafka shared)
{
    [Theory]
    [InlineData("--topic T --partitions 2,10,1", "T:1:2 T:10:0 T:2:0")]
    [InlineData("--topic T --partitions 1 --time -2", "T:1:0")]
    [InlineData("--topic T --time max-timestamp", "T:1:1")]
    [InlineData("--topic T --time 4000000000000", "")]
    [InlineData("--topic-partitions T:-2,T:5,T:7-8,T:10-", "T:0:0 T:1:2 T:10:0 T:5:0 T:7:0")]
    public async Task Offsets_are_selected_and_sorted_as_text(string arguments, string expected)
    {
        string topic = await shared.CreateTopicAsync(partitions: 11);
        await shared.Kafka.Topic(topic).ProduceAsync(null, "a", headers: null, DateTimeOffset.UtcNow.AddMinutes(-1), partition: 1);
        await shared.Kafka.Topic(topic).ProduceAsync(null, "b", partition: 1);

        ToolResult result = await shared.RunAsync("get-offsets", arguments.Replace("T", topic).Split(' '));

        Assert.Equal(expected.Replace("T", topic), result.Succeeded().TrimEnd().Replace('\n', ' '));
    }

    [Theory]
    [InlineData("--topic absent", "Could not match any topic-partitions with the specified filters")]
    [InlineData("--partitions first", "--partitions expects a comma separated list of numeric partition ids, but received: first")]
    [InlineData("--topic-partitions orders:a", "org.apache.kafka.tools.TerseException: Invalid rule specification: orders:a")]
    [InlineData("--partitions 0 --topic-partitions orders", "--topic-partitions cannot be used with --topic or --partitions")]
    [InlineData("--broker-list x:1", "broker-list is not a recognized option")]
    [InlineData("--time noon", "Malformed time argument noon. Please use -1 or latest / -2 or earliest / -3 or max-timestamp / -4 or earliest-local / -5 or latest-tiered "
        + "/ -6 or earliest-pending-upload, or a specified long format timestamp")]
    public async Task Errors_have_Kafkas_first_line(string arguments, string message)
    {
        ToolResult result = await shared.RunAsync("get-offsets", arguments.Split(' '));

        Assert.Equal((1, "", $"Error occurred: {message}"), (result.ExitCode, result.Out, result.FirstErrorLine));
    }

    [Fact]
    public async Task A_partition_that_fails_changes_the_exit_code_only_in_strict_mode()
    {
        string topic = await shared.CreateTopicAsync();

        ToolResult lenient = await shared.RunAsync("get-offsets", "--topic", topic, "--time", "-9");
        ToolResult strict = await shared.RunAsync("get-offsets", "--topic", topic, "--time", "-9", "--strict");

        Assert.StartsWith($"Skip getting offsets for topic-partition {topic}-0 due to error: org.apache.kafka.common.errors.UnsupportedVersionException", lenient.Error);
        Assert.Equal((0, 1), (lenient.ExitCode, strict.ExitCode));
    }
}
