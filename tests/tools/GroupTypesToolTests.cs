using Compat.Client.Admin;
using Compat.Tools.Groups;
using Compat.Wire;
using static Compat.Tools.Tests.GroupSetup;

namespace Compat.Tools.Tests;

/// <summary>kafka-groups, kafka-share-groups, kafka-streams-groups and kafka-streams-application-reset.</summary>
public sealed class GroupTypesToolTests(SharedKafka shared) : IAsyncDisposable
{
    private readonly GroupSetup _setup = new(shared.Kafka);

    [Fact]
    public async Task Groups_are_filtered_by_type_and_protocol()
    {
        string topic = await _setup.TopicAsync(), idle = await _setup.IdleGroupAsync(topic), connect = Names.Unique("g"), share = Names.Unique("g");
        await _setup.JoinClassicAsync(connect, topic, "connect");
        await _setup.JoinShareAsync(share, topic);

        Assert.Equal([$"{idle} Classic"], await List("--consumer"));
        Assert.Equal([$"{connect} Classic connect"], await List("--group-type", "Classic", "--protocol", "connect"));
        Assert.Equal([$"{share} Share share"], await List("--share"));
        Assert.Equal("--group-type must be a valid group type.", (await shared.RunAsync("groups", "--list", "--group-type", "modern")).FirstErrorLine);
        Assert.EndsWith($"GroupIdNotFoundException: Group {share} is not a consumer group.\n", (await shared.RunAsync("consumer-groups", "--describe", "--group", share)).Out);

        async Task<string[]> List(params string[] filter) =>
            Array.FindAll(Rows((await shared.RunAsync("groups", ["--list", .. filter])).Succeeded()), row => new[] { idle, connect, share }.Contains(row.Split(' ')[0]));
    }

    [Fact]
    public async Task A_share_group_is_reset_described_and_deleted()
    {
        string topic = await _setup.TopicAsync(), group = Names.Unique("g"), classic = await _setup.IdleGroupAsync(topic);

        (await Share("--reset-offsets", "--group", group, "--topic", $"{topic}:1", "--to-datetime", "2020-01-01T00:00:30.000", "--execute")).Succeeded();
        Assert.Equal(
            $"\nGROUP           TOPIC           PARTITION  START-OFFSET  LAG\n{group,-15} {topic,-15} 1          1             3\n", (await Share("--describe", "--group", group)).Succeeded());
        Assert.Contains($"{group} Empty", Rows((await Share("--list", "--state")).Succeeded()));
        Assert.Equal($"\nTOPIC           STATUS\n{topic,-15} Successful\n", (await Share("--delete-offsets", "--group", group, "--topic", topic)).Succeeded());
        Assert.Equal($"\nShare group '{group}' has no offset information.\n", (await Share("--describe", "--group", group)).Succeeded());
        Assert.Equal($"Deletion of requested share groups ('{group}') was successful.\n", (await Share("--delete", "--group", group)).Succeeded());
        Assert.EndsWith($"Group '{classic}' is not a share group.\n", (await Share("--delete", "--group", classic)).Succeeded());
        Assert.Equal([1L, 3], await _setup.OffsetsAsync(classic));
    }

    [Fact]
    public async Task A_share_group_with_members_is_not_reset()
    {
        string topic = await _setup.TopicAsync(), group = Names.Unique("g");
        await _setup.JoinShareAsync(group, topic);

        Assert.Equal($"{group} m /127.0.0.1 app 2 {topic}:0,1", Rows((await Share("--describe", "--group", group, "--members")).Succeeded())[1]);
        Assert.Equal($"{group} {shared.Address.Replace("localhost", "127.0.0.1")} (1) Stable 1", Rows((await Share("--describe", "--group", group, "--state")).Succeeded())[1]);
        Assert.Equal(
            new ToolResult(1, "", $"Share group '{group}' is not empty.\nStop the members of '{group}' first:\n  client app on 127.0.0.1 (member m)\n"),
            await Share("--reset-offsets", "--group", group, "--topic", topic, "--to-earliest", "--execute"));
        Assert.Equal("Option [reset-offsets] takes the option: [execute] or [dry-run]", (await Share("--reset-offsets", "--group", group, "--topic", topic, "--to-earliest")).FirstErrorLine);
    }

    [Fact]
    public async Task A_streams_group_is_described_reset_and_deleted_with_its_topics()
    {
        string topic = await _setup.TopicAsync(), group = await _setup.IdleGroupAsync(topic);
        await _setup.JoinStreamsAsync(group, topic);

        Assert.Equal(
            $"GROUP           TOPIC           PARTITION  OFFSET-LAG\n{group,-15} {topic,-15} 0          3\n{group,-15} {topic,-15} 1          1\n", (await Streams("--describe")).Succeeded());
        Assert.EndsWith(" ACTIVE: 0:[0,1]; TARGET-ACTIVE: 0:[0,1]; \n", (await Streams("--describe", "--members", "--verbose")).Succeeded());
        Assert.Equal(new ToolResult(1, $"\nError: No topology description is stored for streams group '{group}'.\n"), await Streams("--describe", "--topology"));
        Assert.EndsWith($"Streams group '{group}' is not EMPTY.\n", (await Streams("--delete", "--delete-all-internal-topics")).Succeeded());
        Assert.Contains("is still active", (await shared.RunAsync("streams-application-reset", "--application-id", group)).FirstErrorLine);
        Assert.Equal(2, shared.Kafka.PartitionsOf($"{group}-counts-changelog"));

        await _setup.LeaveStreamsAsync(group);
        Assert.Equal("", (await Streams("--describe")).Succeeded());
        (await Streams("--reset-offsets", "--all-input-topics", "--shift-by", "1", "--execute")).Succeeded();
        Assert.Equal([2L, 4], await _setup.OffsetsAsync(group));
        (await Streams("--delete-offsets", "--all-input-topics")).Succeeded();
        Assert.Empty(await _setup.OffsetsAsync(group));
        Assert.Equal($"Deletion of requested streams groups ('{group}') was successful.\n", (await Streams("--delete", "--delete-all-internal-topics")).Succeeded());
        await shared.Kafka.WaitUntilAsync(() => shared.Kafka.PartitionsOf($"{group}-counts-changelog") == 0);
        Assert.Equal((1, 2), ((await Streams("--describe")).ExitCode, shared.Kafka.PartitionsOf(topic)));

        Task<ToolResult> Streams(params string[] arguments) => shared.RunAsync("streams-groups", ["--group", group, .. arguments]);
    }

    [Fact]
    public void A_topology_has_the_layout_of_Kafka_Streams() => Assert.Equal(
        "Topologies:\n   Sub-topology: 0\n    Source: in (topics: [a])\n      --> count\n    Processor: count (stores: [s])\n      --> out\n      <-- in\n"
            + "    Sink: out (topic: b)\n      <-- count\n\n",
        StreamsDescriptions.TextOf(new()
        {
            Subtopologies =
            [
                new()
                {
                    SubtopologyId = "0",
                    Nodes =
                    [
                        new() { Name = "in", NodeType = 1, SourceTopics = ["a"], Successors = ["count"] },
                        new() { Name = "count", NodeType = 2, Stores = ["s"], Successors = ["out"] },
                        new() { Name = "out", NodeType = 3, SinkTopic = "b" },
                    ],
                },
            ],
        }));

    [Fact]
    public async Task An_application_is_reset_after_its_members_are_removed()
    {
        string topic = await _setup.TopicAsync(), group = Names.Unique("app");
        await _setup.Client.CommitOffsetsAsync(group, new Dictionary<TopicPartition, long> { [new(topic, 0)] = 1 });
        await shared.Kafka.CreateTopicAsync($"{group}-counts-changelog");
        await shared.Kafka.CreateTopicAsync($"{group}-output");
        await _setup.JoinClassicAsync(group, topic);
        string actions = $"Reset-offsets for input topics [{topic}]\nFollowing input topics offsets will be reset to (for consumer group {group})\n"
            + $"Topic: {topic} Partition: 0 Offset: 0\nTopic: {topic} Partition: 1 Offset: 0\nDone.\nDeleting inferred internal topics [{group}-counts-changelog]\nDone.\n";

        Assert.StartsWith($"ERROR: java.lang.IllegalStateException: Consumer group '{group}' is still active", (await Reset()).Error);
        Assert.EndsWith($"Streams Reset Tool----\n{actions}", (await Reset("--force", "--dry-run")).Succeeded());
        Assert.Equal([1L], await _setup.OffsetsAsync(group));
        Assert.Equal(1, (await Reset("--internal-topics", $"{group}-output")).ExitCode);
        Assert.Equal(actions, (await Reset()).Succeeded());
        Assert.Equal([0L, 0], await _setup.OffsetsAsync(group));
        await shared.Kafka.WaitUntilAsync(() => shared.Kafka.PartitionsOf($"{group}-counts-changelog") == 0);
        Assert.Equal(1, shared.Kafka.PartitionsOf($"{group}-output"));

        Task<ToolResult> Reset(params string[] arguments) => shared.RunAsync("streams-application-reset", ["--application-id", group, "--input-topics", topic, .. arguments]);
    }

    public ValueTask DisposeAsync() => _setup.DisposeAsync();

    private Task<ToolResult> Share(params string[] arguments) => shared.RunAsync("share-groups", arguments);
}
