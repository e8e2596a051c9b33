using System.Text.Json;
using System.Text.RegularExpressions;
using Compat.Client.Admin;
using Compat.Wire;
using static Compat.Tools.Tests.GroupSetup;

namespace Compat.Tools.Tests;

public sealed class LookToolTests(SharedKafka shared) : IAsyncDisposable
{
    private readonly GroupSetup _setup = new(shared.Kafka);

    [Fact]
    public async Task The_overview_has_brokers_topics_and_groups_of_every_type()
    {
        string topic = await _setup.TopicAsync(), idle = await _setup.IdleGroupAsync(topic), share = Names.Unique("g"), streams = await _setup.IdleGroupAsync(topic);
        await shared.RunAsync("share-groups", "--reset-offsets", "--group", share, "--topic", topic, "--to-offset", "1", "--execute");
        await _setup.JoinStreamsAsync(streams, topic);

        string[] rows = Rows((await shared.RunAsync("look")).Out);

        Assert.StartsWith($"1 {shared.Address.Replace("localhost", "127.0.0.1")} ", rows[1]);
        Assert.Contains($"{topic} 2 1 8 ok", rows);
        Assert.Contains($"{idle} classic Empty 0 4 {topic}", rows);
        Assert.Contains($"{share} share Empty 0 6 {topic}", rows);
        Assert.Contains($"{streams} streams Stable 1 4 {topic}", rows);
        Assert.DoesNotContain(rows, row => row.StartsWith("__consumer_offsets", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_name_selects_a_topic_or_a_group()
    {
        string topic = await _setup.TopicAsync(), group = await _setup.IdleGroupAsync(topic);
        string member = await _setup.JoinClassicAsync(group, topic);

        Assert.Equal(
            [$"{topic} 0 1 1 1 0 4 4 ok", $"{topic} 1 1 1 1 0 4 4 ok", "GROUP TYPE STATE MEMBERS LAG TOPICS", $"{group} classic Stable 1 4 {topic}"], Rows((await shared.RunAsync("look", topic)).Out)[3..7]);
        Assert.Equal(
            [$"{member} app 127.0.0.1 {topic}:1", "TOPIC PARTITION OFFSET END LAG", $"{topic} 0 1 4 3", $"{topic} 1 3 4 1"], Rows((await shared.RunAsync("look", group)).Succeeded())[3..7]);
        using var json = JsonDocument.Parse((await shared.RunAsync("look", group, "--output", "json")).Succeeded());
        Assert.Equal(["group", "member", "offset", "offset"], json.RootElement.EnumerateArray().Take(4).Select(row => row.GetProperty("kind").GetString()));
        Assert.Equal(4, json.RootElement[0].GetProperty("lag").GetInt32());
        Assert.Equal(new ToolResult(1, "", "compat look: no topic or group is named not-here\n"), await shared.RunAsync("look", "not-here"));
    }

    [Fact]
    public async Task A_crash_loop_appears_with_its_group_and_not_with_another()
    {
        string topic = await _setup.TopicAsync();
        string group = await _setup.IdleGroupAsync(topic);
        string other = await _setup.IdleGroupAsync(topic);

        // A record is named for a skip only if no other one waits.
        await _setup.Client.CommitOffsetsAsync(group, new Dictionary<TopicPartition, long> { [new(topic, 1)] = 4 });
        await shared.Kafka.Topic(topic).ProduceAsync(null, "v", partition: 1);
        for (int start = 0; start < 4; start++)
        {
            await _setup.JoinClassicAsync(group, topic);
        }

        string text = "";
        await shared.Kafka.WaitUntilAsync(async () =>
        {
            text = (await shared.RunAsync("look", group)).Succeeded();
            return text.Contains("OUTAGE", StringComparison.Ordinal);
        });

        Assert.Matches($"OUTAGE: {group}: app stopped 3 times .* {topic} 1@4", text);
        string skip = $"--group {group} --reset-offsets --topic {topic}:1 --to-offset 5 --execute";
        Assert.Contains($"run: compat consumer-groups --bootstrap-server {shared.Address} {skip}\n", text);
        Assert.DoesNotContain("OUTAGE", (await shared.RunAsync("look", other)).Succeeded());
        using var json = JsonDocument.Parse((await shared.RunAsync("look", topic, "--output", "json")).Succeeded());
        Assert.Equal("crash-loop", json.RootElement.EnumerateArray().Last().GetProperty("code").GetString());
    }

    [Fact]
    public async Task A_terminal_gets_colours_but_no_control_characters_from_names()
    {
        string group = await _setup.IdleGroupAsync(await _setup.TopicAsync(), "\e[2J");
        using ToolCall coloured = new() { IsTerminal = true }, plain = new() { IsTerminal = true, Variables = { ["NO_COLOR"] = "1" } };

        string text = (await coloured.StartAsync("look", "-b", shared.Address, group)).Succeeded();

        Assert.Contains("\e[36m\\x1B[2J", text);
        Assert.Equal((await plain.StartAsync("look", "-b", shared.Address, group)).Succeeded(), Regex.Replace(text, "\e\\[[0-9]+m", ""));
    }

    public ValueTask DisposeAsync() => _setup.DisposeAsync();
}
