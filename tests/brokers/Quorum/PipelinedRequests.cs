using Compat.Brokers.Tests.Data;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Quorum;

/// <summary>
/// Two requests in one write, to the active controller's broker and to another one if there is one, with a replica on each: the second sees what
/// the first did.
/// </summary>
public abstract class PipelinedRequests(int nodes) : IAsyncLifetime
{
    private const int Rounds = 5;
    private protected const int TimeoutMs = 20_000;
    private const sbyte Topic = 2;
    private const sbyte BrokerResource = 4;
    private const sbyte GroupResource = 32;

    private int _names;

    private protected QuorumCluster Cluster { get; } = new(nodes, "offsets.topic.num.partitions=6");

    public async ValueTask InitializeAsync()
    {
        await Cluster.StartAllAsync();
        await Cluster.LeaderAsync();
        await Eventually.True(
            () => Cluster.Running.Values.All(broker => Enumerable.Range(1, nodes).All(broker.Parts.Image.Cluster.IsActive)), () => "active brokers");
    }

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();

    [Fact]
    public Task Topics() => OnEachAsync(async (node, client) =>
    {
        string topic = NewTopic();
        MetadataResponse created = await AskTogetherAsync(client, Create(topic, node), 7, Describe(topic), 12);
        Assert.Equal((ErrorCode.None, 1), (created.Topics[0].ErrorCode, created.Topics[0].Partitions.Count));

        MetadataResponse extended = await AskTogetherAsync(
            client,
            new CreatePartitionsRequest { Topics = [new() { Name = topic, Count = 3, Assignments = null }], TimeoutMs = TimeoutMs },
            3,
            Describe(topic),
            12);
        Assert.Equal(3, extended.Topics[0].Partitions.Count);

        MetadataResponse deleted = await AskTogetherAsync(
            client, new DeleteTopicsRequest { Topics = [new() { Name = topic }], TimeoutMs = TimeoutMs }, 6, Describe(topic), 12);
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, deleted.Topics[0].ErrorCode);
    });

    [Fact]
    public Task Records() => OnEachAsync(async (node, client) =>
    {
        string topic = NewTopic();
        ProduceResponse first = await AskTogetherAsync(client, Create(topic, node), 7, Produce(topic), 9);
        Assert.Equal((ErrorCode.None, 0L), (first.Responses[0].PartitionResponses[0].ErrorCode, first.Responses[0].PartitionResponses[0].BaseOffset));

        for (int end = 2; end < 6; end++)
        {
            Assert.Equal(end, OffsetOf(await AskTogetherAsync(client, Produce(topic), 9, Offsets(topic, -1), 7)));
        }

        var delete = new DeleteRecordsRequest { Topics = [new() { Name = topic, Partitions = [new() { Offset = 3 }] }], TimeoutMs = TimeoutMs };
        Assert.Equal(3, OffsetOf(await AskTogetherAsync(client, delete, 2, Offsets(topic, -2), 7)));
    });

    [Fact]
    public Task Settings() => OnEachAsync(async (node, client) =>
    {
        string topic = NewTopic();
        await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(Create(topic, node), 7);
        foreach ((sbyte type, string name, string setting, int least) in new[]
        {
            (Topic, topic, "flush.ms", 100_000), (BrokerResource, $"{node}", "log.flush.interval.ms", 100_000),
            (GroupResource, $"g{_names++}", "consumer.heartbeat.interval.ms", 6000),
        })
        {
            string value = $"{least + _names++}";
            var change = new IncrementalAlterConfigsRequest
            {
                Resources = [new() { ResourceType = type, ResourceName = name, Configs = [new() { Name = setting, Value = value }] }],
            };
            Assert.Equal(value, ValueOf(await AskTogetherAsync(client, change, 1, DescribeConfig(type, name, setting), 4)));

            value = $"{least + _names++}";
            var replacement = new AlterConfigsRequest
            {
                Resources = [new() { ResourceType = type, ResourceName = name, Configs = [new() { Name = setting, Value = value }] }],
            };
            Assert.Equal(value, ValueOf(await AskTogetherAsync(client, replacement, 2, DescribeConfig(type, name, setting), 4)));
        }
    });

    [Fact]
    public Task Groups() => OnEachAsync(async (node, client) =>
    {
        string topic = NewTopic();
        await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(Create(topic, node), 7);
        string group = await FindGroupAsync(client, node);
        var commit = new OffsetCommitRequest
        {
            GroupId = group,
            Topics = [new() { Name = topic, Partitions = [new() { CommittedOffset = 7 }] }],
        };
        var fetch = new OffsetFetchRequest { GroupId = group, Topics = [new() { Name = topic, PartitionIndexes = [0] }] };
        Assert.Equal(7, (await AskTogetherAsync(client, commit, 7, fetch, 7)).Topics[0].Partitions[0].CommittedOffset);

        ListGroupsResponse left = await AskTogetherAsync(client, new DeleteGroupsRequest { GroupsNames = [group] }, 2, new ListGroupsRequest(), 4);
        Assert.DoesNotContain(left.Groups, listed => listed.GroupId == group);
    });

    [Fact]
    public async Task Features()
    {
        // As in Kafka, an update is refused until the other controllers have registered.
        await Eventually.True(() => nodes == 1 || Cluster.Running.Values.All(node => node.Parts.Image.Cluster.Controllers.Count == nodes), () => "registered controllers");
        short level = 25;
        await OnEachAsync(
            async (_, client) =>
            {
                var update = new UpdateFeaturesRequest
                {
                    FeatureUpdates = [new() { Feature = "metadata.version", MaxVersionLevel = ++level }],
                    TimeoutMs = TimeoutMs,
                };
                ApiVersionsResponse versions = await AskTogetherAsync(
                    client, update, 1, new ApiVersionsRequest { ClientSoftwareName = "test", ClientSoftwareVersion = "1" }, 3);
                Assert.Equal(level, versions.FinalizedFeatures.Single(feature => feature.Name == "metadata.version").MaxVersionLevel);
            },
            rounds: 2);
    }

    [Fact]
    public Task Producer_ids() => OnEachAsync(async (_, client) =>
    {
        var request = new InitProducerIdRequest { TransactionalId = null };
        (InitProducerIdResponse first, InitProducerIdResponse second) = await client.AskTogetherAsync(request, 4, request, 4);
        Assert.Equal((ErrorCode.None, ErrorCode.None, first.ProducerId + 1), (first.ErrorCode, second.ErrorCode, second.ProducerId));
    });

    [Fact]
    public Task Quotas_and_credentials() => OnEachAsync(async (_, client) =>
    {
        var quota = new AlterClientQuotasRequest
        {
            Entries = [new() { Entity = [new() { EntityType = "user", EntityName = "alice" }], Ops = [new() { Key = "producer_byte_rate", Value = 1000 }] }],
        };
        (AlterClientQuotasResponse changed, DescribeClientQuotasResponse quotas) =
            await client.AskTogetherAsync(quota, 1, new DescribeClientQuotasRequest(), 1);
        Assert.Equal((ErrorCode.None, 1000), (changed.Entries[0].ErrorCode, quotas.Entries![0].Values[0].Value));

        var credential = new AlterUserScramCredentialsRequest { Deletions = [new() { Name = "alice", Mechanism = 1 }] };
        (AlterUserScramCredentialsResponse unknown, DescribeUserScramCredentialsResponse users) =
            await client.AskTogetherAsync(credential, 0, new DescribeUserScramCredentialsRequest { Users = null }, 0);
        Assert.Equal((ErrorCode.ResourceNotFound, 0), (unknown.Results[0].ErrorCode, users.Results.Count));
    });

    [Fact]
    public Task What_follows_a_fetch_that_waits() => OnEachAsync(async (node, client) =>
    {
        string topic = NewTopic();
        using SocketClient other = await Cluster.ConnectAsync(node);
        await other.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(Create(topic, node), 7);
        var fetch = new FetchRequest
        {
            MaxWaitMs = TimeoutMs,
            MinBytes = 1,
            SessionEpoch = -1,
            Topics = [new() { Topic = topic, Partitions = [new() { PartitionMaxBytes = 1000 }] }],
        };
        Task<ListOffsetsResponse> end = AskTogetherAsync(client, fetch, 12, Offsets(topic, -1), 7);

        // Another client is answered meanwhile.
        await other.AskAsync<MetadataRequest, MetadataResponse>(Describe(topic), 12);
        await other.AskAsync<ProduceRequest, ProduceResponse>(Produce(topic), 9);
        Assert.Equal(1, OffsetOf(await end));
    });

    [Fact]
    public Task What_follows_a_member_that_waits() => OnEachAsync(
        async (node, client) =>
        {
            string topic = NewTopic();
            await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(Create(topic, node), 7);
            string group = await FindGroupAsync(client, node);
            using SocketClient other = await Cluster.ConnectAsync(node);
            JoinGroupResponse first = await other.AskAsync<JoinGroupRequest, JoinGroupResponse>(Join(group, ""), 3);
            await other.AskAsync<SyncGroupRequest, SyncGroupResponse>(
                new() { GroupId = group, MemberId = first.MemberId, GenerationId = first.GenerationId }, 2);

            // Who commits during the wait is seen by what follows it.
            var fetch = new OffsetFetchRequest { GroupId = group, Topics = [new() { Name = topic, PartitionIndexes = [0] }] };
            Task<OffsetFetchResponse> committed = AskTogetherAsync(client, Join(group, ""), 3, fetch, 7);
            await UntilRebalanceAsync(other, group, first);
            var commit = new OffsetCommitRequest
            {
                GroupId = group,
                GenerationIdOrMemberEpoch = first.GenerationId,
                MemberId = first.MemberId,
                Topics = [new() { Name = topic, Partitions = [new() { CommittedOffset = 7 }] }],
            };
            Assert.False((await other.AskAsync<OffsetCommitRequest, OffsetCommitResponse>(commit, 7)).HasError(ErrorCode.RebalanceInProgress));
            await other.AskAsync<JoinGroupRequest, JoinGroupResponse>(Join(group, first.MemberId), 3);
            Assert.Equal(7, (await committed).Topics[0].Partitions[0].CommittedOffset);
        },
        rounds: 2);

    [Fact]
    public Task A_member_that_leaves_while_it_waits_to_join() => OnEachAsync(
        async (node, client) =>
        {
            string group = await FindGroupAsync(client, node);
            using SocketClient other = await Cluster.ConnectAsync(node);
            JoinGroupResponse first = await other.AskAsync<JoinGroupRequest, JoinGroupResponse>(Join(group, ""), 3);
            await other.AskAsync<SyncGroupRequest, SyncGroupResponse>(
                new() { GroupId = group, MemberId = first.MemberId, GenerationId = first.GenerationId }, 2);
            string member = (await client.AskAsync<JoinGroupRequest, JoinGroupResponse>(Join(group, ""), 4)).MemberId;

            // Nobody else joins again, so in Kafka the answer takes as long as the rebalance may.
            (JoinGroupResponse joined, LeaveGroupResponse left) = await client.AskTogetherAsync(
                Join(group, member), 4, new LeaveGroupRequest { GroupId = group, MemberId = member }, 2);
            Assert.Equal((ErrorCode.UnknownMemberId, ErrorCode.None), (joined.ErrorCode, left.ErrorCode));
        },
        rounds: 2);

    [Fact]
    public Task Fetches_of_a_session() => OnEachAsync(async (node, client) =>
    {
        string topic = NewTopic();
        await AskTogetherAsync(client, Create(topic, node), 7, Produce(topic), 9);
        FetchResponse full = await client.AskAsync<FetchRequest, FetchResponse>(Fetch(0, 0, topic), 12);
        Assert.NotEqual(0, full.SessionId);
        FetchResponse next = await AskTogetherAsync(client, Fetch(full.SessionId, 1), 12, Fetch(full.SessionId, 2), 12);
        Assert.Equal((ErrorCode.None, full.SessionId), (next.ErrorCode, next.SessionId));
    });

    private protected async Task OnEachAsync(Func<int, SocketClient, Task> check, int rounds = Rounds)
    {
        int controller = await Cluster.LeaderAsync();
        foreach (int node in new[] { controller, (controller % nodes) + 1 }.Distinct())
        {
            using SocketClient client = await Cluster.ConnectAsync(node);
            for (int i = 0; i < rounds; i++)
            {
                await check(node, client);
            }
        }
    }

    private protected string NewTopic() => $"t{_names++}";

    /// <summary>A group that the node coordinates.</summary>
    private async Task<string> FindGroupAsync(SocketClient client, int node)
    {
        string? found = null;
        while (found is null)
        {
            string group = $"g{_names++}";
            FindCoordinatorResponse answer = await client.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new() { Key = group }, 3);
            found = answer is { ErrorCode: ErrorCode.None } && answer.NodeId == node && Cluster.Running[node].Parts.Groups.IsLoaded ? group : null;
        }

        return found;
    }

    /// <summary>The answer to the second of two requests that are sent together, of which the first succeeds.</summary>
    private protected static async Task<TSecond> AskTogetherAsync<TFirst, TSecond>(
        SocketClient client, IRequest<TFirst> first, short firstVersion, IRequest<TSecond> second, short secondVersion)
        where TFirst : IWireMessage<TFirst>, IResponse
        where TSecond : IWireMessage<TSecond>
    {
        (TFirst changed, TSecond seen) = await client.AskTogetherAsync(first, firstVersion, second, secondVersion);
        Assert.DoesNotContain(Enum.GetValues<ErrorCode>(), code => code != ErrorCode.None && changed.HasError(code));
        return seen;
    }

    private protected CreateTopicsRequest Create(string topic, int leader) => new()
    {
        Topics =
        [
            new()
            {
                Name = topic,
                NumPartitions = -1,
                ReplicationFactor = -1,
                Assignments = [new() { BrokerIds = [.. Enumerable.Range(leader - 1, nodes).Select(index => (index % nodes) + 1)] }],
            },
        ],
        TimeoutMs = TimeoutMs,
    };

    private protected static MetadataRequest Describe(string topic) => new() { Topics = [new() { Name = topic }], AllowAutoTopicCreation = false };

    private static JoinGroupRequest Join(string group, string member) => new()
    {
        GroupId = group,
        MemberId = member,
        ProtocolType = "consumer",
        SessionTimeoutMs = 30_000,
        RebalanceTimeoutMs = 120_000,
        Protocols = [new() { Name = "range", Metadata = "meta"u8.ToArray() }],
    };

    private static async Task UntilRebalanceAsync(SocketClient client, string group, JoinGroupResponse member)
    {
        var heartbeat = new HeartbeatRequest { GroupId = group, MemberId = member.MemberId, GenerationId = member.GenerationId };
        while ((await client.AskAsync<HeartbeatRequest, HeartbeatResponse>(heartbeat, 2)).ErrorCode != ErrorCode.RebalanceInProgress)
        {
            await Task.Yield();
        }
    }

    private static ProduceRequest Produce(string topic) => new()
    {
        Acks = -1,
        TimeoutMs = TimeoutMs,
        TopicData = [new() { Name = topic, PartitionData = [new() { Records = DataFixture.BatchAt(1_700_000_000_000, "value") }] }],
    };

    private static ListOffsetsRequest Offsets(string topic, long timestamp) =>
        new() { ReplicaId = -1, Topics = [new() { Name = topic, Partitions = [new() { Timestamp = timestamp }] }] };

    private static long OffsetOf(ListOffsetsResponse response) => response.Topics[0].Partitions[0].Offset;

    private static DescribeConfigsRequest DescribeConfig(sbyte type, string name, string setting) =>
        new() { Resources = [new() { ResourceType = type, ResourceName = name, ConfigurationKeys = [setting] }] };

    private static string? ValueOf(DescribeConfigsResponse response) => Assert.Single(response.Results[0].Configs).Value;

    private static FetchRequest Fetch(int session, int epoch, params string[] topics) => new()
    {
        MaxWaitMs = 1,
        MinBytes = 1,
        SessionId = session,
        SessionEpoch = epoch,
        Topics = [.. topics.Select(topic => new FetchRequest.FetchTopic { Topic = topic, Partitions = [new() { PartitionMaxBytes = 1000, FetchOffset = 1 }] })],
    };
}
