using Compat.Client.Admin;
using Compat.Tools.Tests;
using Compat.Web.Tests.Console;
using Compat.Wire;

namespace Compat.Operations.Tests.EntryPoints;

public sealed class OffsetResetTests(SharedKafka shared) : IAsyncDisposable
{
    private readonly GroupSetup _setup = new(shared.Kafka);
    private readonly ConsoleHttp _http = new(shared.Kafka.ConsoleUrl);

    [Theory]
    [InlineData("--to-earliest", """{"to":"earliest"}""", 0, 0)]
    [InlineData("--to-latest", """{"to":"latest"}""", 4, 4)]
    [InlineData("--to-offset=2", """{"offset":2}""", 2, 2)]
    [InlineData("--to-offset=99", """{"offset":99}""", 4, 4)]
    [InlineData("--shift-by=-2", """{"count":-2}""", 0, 1)]
    [InlineData("--shift-by=9223372036854775807", """{"count":9223372036854775807}""", 4, 4)]
    [InlineData("--to-datetime=2020-01-01T00:01:00.001", """{"time":"2020-01-01T00:01:00.001"}""", 2, 2)]
    [InlineData("--to-datetime=1969-12-31T23:59:59.999", """{"time":"1969-12-31T23:59:59.999"}""", 0, 0)]
    [InlineData("--by-duration=PT2H", """{"time":"2h"}""", 4, 4)]
    public async Task Tools_and_console_reset_to_the_same_offsets(string option, string body, long first, long second)
    {
        string topic = await _setup.TopicAsync();
        string consumer = await _setup.IdleGroupAsync(topic);
        string application = await _setup.IdleGroupAsync(topic);
        string ofConsole = await _setup.IdleGroupAsync(topic);
        string streams = Names.Unique("app");
        await _setup.JoinStreamsAsync(streams, topic);
        await _setup.LeaveStreamsAsync(streams);
        await _setup.Client.CommitOffsetsAsync(streams, await _setup.Client.CommittedOffsetsAsync(consumer));

        await shared.RunAsync("consumer-groups", "--group", consumer, "--reset-offsets", "--all-topics", option, "--execute");
        await shared.RunAsync("streams-groups", "--group", streams, "--reset-offsets", "--all-input-topics", option, "--execute");
        await shared.RunAsync("streams-application-reset", "--application-id", application, "--input-topics", topic, option);
        await _http.JsonAsync("POST", $"groups/{ofConsole}/offsets", body);

        foreach (string group in new[] { consumer, streams, application, ofConsole })
        {
            Assert.Equal([first, second], await _setup.OffsetsAsync(group));
        }
    }

    [Theory]
    [InlineData("tool")]
    [InlineData("console")]
    public async Task The_topology_decides_which_topics_of_a_streams_group_are_reset(string entryPoint)
    {
        string group = Names.Unique("app");
        var input = new TopicPartition($"{group}-by-user-repartition", 0);
        var changelog = new TopicPartition($"{group}-counts-changelog", 0);
        await shared.Kafka.CreateTopicAsync(input.Topic);
        await _setup.JoinStreamsAsync(group, input.Topic);
        await _setup.LeaveStreamsAsync(group);
        await _setup.Client.CommitOffsetsAsync(group, new Dictionary<TopicPartition, long> { [input] = 7, [changelog] = 7 });

        if (entryPoint == "tool")
        {
            await shared.RunAsync("streams-groups", "--group", group, "--reset-offsets", "--all-input-topics", "--to-latest", "--execute");
        }
        else
        {
            await _http.JsonAsync("POST", $"groups/{group}/offsets", new { to = "latest" });
        }

        Dictionary<TopicPartition, long> offsets = await _setup.Client.CommittedOffsetsAsync(group);
        Assert.Equal((0L, 7L), (offsets[input], offsets[changelog]));
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return _setup.DisposeAsync();
    }
}
