using Compat.Client.Cluster;
using Compat.Testing;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Tests;

public class ManyTopicsTests
{
    private const int Topics = 4_200;

    [Fact]
    [Trait("Needs", "Time")]
    public async Task Thousands_of_topics_are_described_and_assigned_to_one_consumer()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await using var setup = new GroupSetup(kafka);
        var request = new CreateTopicsRequest();
        for (int i = 0; i < Topics; i++)
        {
            request.Topics.Add(new() { Name = $"t{i}", NumPartitions = 1, ReplicationFactor = 1 });
        }

        CreateTopicsResponse created = await setup.Client.SendAsync(Destination.Controller, request);
        Assert.All(created.Topics, topic => Assert.Equal(ErrorCode.None, topic.ErrorCode));
        await RunAsync(kafka, $"send t{Topics - 1} last");

        string described = await RunAsync(kafka, "topics --describe");
        string consumed = await RunAsync(
            kafka, "console-consumer --include t.* --from-beginning --max-messages 1 --command-property group.protocol=consumer");

        Assert.Equal(Topics, described.Split('\n').Count(line => line.StartsWith("Topic: t")));
        Assert.Equal("last\n", consumed);
    }

    private static async Task<string> RunAsync(TestKafka kafka, string command)
    {
        string[] words = command.Split(' ');
        ToolResult result = await ToolCall.RunAsync(words[0], [.. words[1..], "-b", kafka.BootstrapServers]);
        Assert.True(result.ExitCode == 0, result.Error);
        return result.Out;
    }
}
