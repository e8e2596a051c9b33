namespace Compat.Tools.Tests;

public sealed class EmptyToolTests(SharedKafka shared)
{
    [Theory]
    [InlineData("--strict", "Deleted the records at 2 offsets in 2 partitions", "")]
    [InlineData("--partition=0", "Deleted the records at 1 offset in 1 partition", "b")]
    [InlineData("--dry-run", "Would delete the records at 2 offsets", "ab")]
    public async Task Only_the_selected_partitions_are_emptied(string option, string message, string left)
    {
        string topic = await shared.CreateTopicAsync(partitions: 2);
        await shared.Kafka.Topic(topic).ProduceAsync(null, "a", partition: 0);
        await shared.Kafka.Topic(topic).ProduceAsync(null, "b", partition: 1);

        Assert.StartsWith(message, (await shared.RunAsync("empty", topic, option)).Succeeded());
        Assert.Equal(left, (await shared.RunAsync("read", topic, "--format", "%s")).Succeeded());
    }

    [Fact]
    public async Task A_dry_run_refuses_a_compacted_topic()
    {
        string topic = Names.Unique("topic");
        await shared.Kafka.CreateTopicAsync(topic, settings: new Dictionary<string, string> { ["cleanup.policy"] = "compact" });

        ToolResult result = await shared.RunAsync("empty", topic, "--dry-run");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("is only compacted", result.Error);
    }
}
