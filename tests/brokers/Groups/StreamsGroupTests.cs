using Compat.Brokers.Tests.Coverage;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Groups;

/// <summary>The APIs of Kafka Streams applications whose tasks the broker assigns (KIP-1071), in every version.</summary>
public class StreamsGroupTests
{
    private const string Repartition = "app-by-value-repartition";
    private const string Changelog = "app-counts-changelog";

    [Theory]
    [EveryVersion(ApiKey.StreamsGroupHeartbeat)]
    public async Task A_member_has_its_tasks_with_the_first_answer_and_the_broker_has_made_the_internal_topics(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await client.FindAsync("g");
        StreamsGroupHeartbeatResponse joined = await AskAsync(client, version, Join());
        Assert.Equal((ErrorCode.None, null), (joined.ErrorCode, joined.ErrorMessage));
        Assert.Empty(joined.Status!);
        Assert.Equal([("0", 2), ("1", 2)], joined.ActiveTasks!.Select(tasks => (tasks.SubtopologyId, tasks.Partitions.Count)));
        Assert.Equal(version >= 1 ? 10_000 : -1, joined.AcceptableRecoveryLag);

        TopicsImage topics = broker.Parts.Image.Topics;
        Assert.Equal((2, 2), (topics.ByName.GetValueOrDefault(Repartition)!.Partitions.Length, topics.ByName.GetValueOrDefault(Changelog)!.Partitions.Length));
        Assert.Equal("compact", broker.Parts.Image.Configs.Of(ConfigResource.Topic(Changelog))["cleanup.policy"]);

        StreamsGroupHeartbeatResponse left = await AskAsync(client, version, new() { GroupId = "g", MemberId = "m", MemberEpoch = -1 });
        Assert.Equal((ErrorCode.None, -1), (left.ErrorCode, left.MemberEpoch));
    }

    [Theory]
    [EveryVersion(ApiKey.StreamsGroupTopologyDescriptionUpdate)]
    public async Task A_topology_description_is_refused_as_by_Kafka_without_a_plugin(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        StreamsGroupTopologyDescriptionUpdateResponse answer =
            await client.AskAsync<StreamsGroupTopologyDescriptionUpdateRequest, StreamsGroupTopologyDescriptionUpdateResponse>(new() { GroupId = "g", MemberId = "m" }, version);
        Assert.Equal((ErrorCode.UnsupportedVersion, "The broker has no streams group topology description plugin configured."), (answer.ErrorCode, answer.ErrorMessage));
    }

    [Fact]
    public async Task The_empty_group_id_is_invalid_for_every_describe_request_of_the_newer_protocols()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        Assert.Equal(ErrorCode.InvalidGroupId, (await broker.Parts.Groups.DescribeStreamsGroupsAsync([""]))[0].ErrorCode);
        Assert.Equal(ErrorCode.InvalidGroupId, (await broker.Parts.Groups.DescribeShareGroupsAsync([""]))[0].ErrorCode);
        Assert.Equal([ErrorCode.NotCoordinator, ErrorCode.InvalidGroupId], (await broker.Parts.Groups.DescribeConsumerGroupsAsync(["g", ""])).Select(group => group.ErrorCode));
    }

    [Theory]
    [EveryVersion(ApiKey.StreamsGroupDescribe)]
    public async Task A_streams_group_is_described_listed_and_deleted(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await client.FindAsync("g");
        await AskAsync(client, 1, Join());
        StreamsGroupDescribeResponse described = await client.AskAsync<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse>(
            new() { GroupIds = ["none", "g"], IncludeAuthorizedOperations = true }, version);
        Assert.Equal([ErrorCode.GroupIdNotFound, ErrorCode.None], described.Groups.Select(group => group.ErrorCode));
        StreamsGroupDescribeResponse.DescribedGroup group = described.Groups[1];
        Assert.Equal(("Stable", 2, "m"), (group.GroupState, group.Topology!.Subtopologies![1].StateChangelogTopics[0].Partitions, Assert.Single(group.Members).MemberId));

        ListGroupsResponse listed = await client.AskAsync<ListGroupsRequest, ListGroupsResponse>(new() { TypesFilter = ["Streams"] }, 5);
        Assert.Equal(("g", "streams", "streams", "Stable"), Assert.Single(listed.Groups) is var entry ? (entry.GroupId, entry.GroupType, entry.ProtocolType, entry.GroupState) : default);

        await AskAsync(client, 1, new() { GroupId = "g", MemberId = "m", MemberEpoch = -1 });
        DeleteGroupsResponse deleted = await client.AskAsync<DeleteGroupsRequest, DeleteGroupsResponse>(new() { GroupsNames = ["g"] }, 2);
        Assert.Equal(ErrorCode.None, Assert.Single(deleted.Results).ErrorCode);
    }

    [Fact]
    public async Task A_group_has_its_own_settings_at_the_next_heartbeat()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync("group.streams.min.heartbeat.interval.ms=100", "group.consumer.min.heartbeat.interval.ms=100");
        using TestClient client = await broker.ConnectAsync();
        await client.FindAsync("g");
        await SetAsync(client, "streams.heartbeat.interval.ms", "123");
        Assert.Equal(123, (await AskAsync(client, 1, Join())).HeartbeatIntervalMs);
        await SetAsync(client, "streams.heartbeat.interval.ms", "321");
        Assert.Equal(321, (await AskAsync(client, 1, Join())).HeartbeatIntervalMs);

        await SetAsync(client, "consumer.heartbeat.interval.ms", "222", "c");
        await client.FindAsync("c");
        ConsumerGroupHeartbeatResponse consumer = await client.AskAsync<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>(
            new() { GroupId = "c", MemberId = "m", RebalanceTimeoutMs = 1000, SubscribedTopicNames = [MemoryBroker.Topic], TopicPartitions = [] }, 1);
        Assert.Equal(222, consumer.HeartbeatIntervalMs);
    }

    private static async Task SetAsync(TestClient client, string name, string value, string group = "g")
    {
        IncrementalAlterConfigsResponse response = await client.AskAsync<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(
            new() { Resources = [new() { ResourceType = (sbyte)ConfigResourceType.Group, ResourceName = group, Configs = [new() { Name = name, Value = value }] }] }, 1);
        Assert.Equal(ErrorCode.None, response.Responses[0].ErrorCode);
    }

    private static Task<StreamsGroupHeartbeatResponse> AskAsync(TestClient client, short version, StreamsGroupHeartbeatRequest request) =>
        client.AskAsync<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>(request, version);

    private static StreamsGroupHeartbeatRequest Join() => new()
    {
        GroupId = "g",
        MemberId = "m",
        RebalanceTimeoutMs = 10_000,
        ActiveTasks = [],
        StandbyTasks = [],
        WarmupTasks = [],
        ProcessId = "p",
        ClientTags = [],
        Topology = new()
        {
            Subtopologies =
            [
                new() { SubtopologyId = "0", SourceTopics = [MemoryBroker.Topic], RepartitionSinkTopics = [Repartition] },
                new()
                {
                    SubtopologyId = "1",
                    RepartitionSourceTopics = [new() { Name = Repartition, ReplicationFactor = -1 }],
                    StateChangelogTopics = [new() { Name = Changelog, ReplicationFactor = -1, TopicConfigs = [new() { Key = "cleanup.policy", Value = "compact" }] }],
                },
            ],
        },
    };
}
