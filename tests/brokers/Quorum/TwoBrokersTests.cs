using Compat.Brokers.Tests.Data;
using Compat.Brokers.Tests.Transport;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Quorum;

/// <summary>A topic whose leader is broker 2 and whose follower is broker 1, the only controller.</summary>
[Trait("Needs", "Time")]
public sealed class TwoBrokersTests : IAsyncLifetime
{
    private const string Topic = "orders";

    private readonly QuorumCluster _cluster = new(voters: 1, "offsets.topic.num.partitions=2", "offsets.topic.replication.factor=1");
    private readonly FaultyStorage _leaderDisk = new(new MemoryStorage(TimeProvider.System));

    public async ValueTask InitializeAsync()
    {
        _cluster.Add(2, _leaderDisk, "process.roles=broker", "listeners=PLAINTEXT://localhost:0");
        await _cluster.StartAllAsync();
        await CreateAsync(Topic);
        await Eventually.True(() => _cluster.Running.Values.All(broker => broker.Parts.Partitions.TryGet(Topic, 0, out _)));
    }

    public ValueTask DisposeAsync()
    {
        _leaderDisk.Heal();
        return _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(1, ErrorCode.UnknownLeaderEpoch)]
    [InlineData(0, ErrorCode.NotLeaderOrFollower)]
    public async Task A_follower_checks_the_epoch_before_its_role(int ahead, ErrorCode expected)
    {
        using SocketClient client = await _cluster.ConnectAsync(1);
        int epoch = Registration(Topic).LeaderEpoch + ahead;

        ListOffsetsResponse listed = await client.AskAsync<ListOffsetsRequest, ListOffsetsResponse>(
            new() { ReplicaId = -1, Topics = [new() { Name = Topic, Partitions = [new() { CurrentLeaderEpoch = epoch, Timestamp = -2 }] }] }, 7);
        OffsetForLeaderEpochResponse ended = await client.AskAsync<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse>(
            new() { Topics = [new() { Topic = Topic, Partitions = [new() { CurrentLeaderEpoch = epoch }] }] }, 4);

        Assert.Equal((expected, expected), (listed.Topics[0].Partitions[0].ErrorCode, ended.Topics[0].Partitions[0].ErrorCode));
    }

    [Theory]
    [InlineData(0, ErrorCode.ReplicaNotAvailable, new[] { 1 })]
    [InlineData(1, ErrorCode.None, new[] { 2, 1 })]
    public async Task Only_version_0_of_Metadata_omits_a_stopped_replica(short version, ErrorCode expected, int[] replicas)
    {
        await _cluster.StopAsync(2);
        await Eventually.True(() => _cluster.Running[1].Parts.Image.Cluster.Brokers[2].Fenced);
        using SocketClient client = await _cluster.ConnectAsync(1);

        MetadataResponse response = await client.AskAsync<MetadataRequest, MetadataResponse>(new() { Topics = [new() { Name = Topic }] }, version);

        Assert.Equal(expected, response.Topics[0].Partitions[0].ErrorCode);
        Assert.Equal(replicas, response.Topics[0].Partitions[0].ReplicaNodes);
    }

    [Fact]
    public async Task A_leader_that_cannot_append_hands_over_although_its_metadata_log_has_space()
    {
        Fill(Topic);
        using SocketClient client = await _cluster.ConnectAsync(2);

        await Eventually.True(async () =>
        {
            ProduceResponse produced = await client.AskAsync<ProduceRequest, ProduceResponse>(
                new() { Acks = 1, TopicData = [new() { Name = Topic, PartitionData = [new() { Records = DataFixture.BatchAt(1_700_000_000_000, "a") }] }] }, 9);
            Assert.NotEqual(ErrorCode.None, produced.Responses[0].PartitionResponses[0].ErrorCode);
            return Registration(Topic).Leader == 1;
        });
        Assert.True(_cluster.Running[1].Parts.Image.Cluster.IsActive(2));
    }

    [Fact]
    public async Task A_leader_that_cannot_create_a_log_hands_over()
    {
        Fill("later");

        await CreateAsync("later");

        await Eventually.True(() => Registration("later").Leader == 1);
    }

    [Fact]
    public async Task A_consumer_of_librdkafka_is_disconnected_where_others_get_NotCoordinator()
    {
        using SocketClient client = await _cluster.ConnectAsync(1);
        int coordinator = -1;
        await Eventually.True(async () =>
            (coordinator = (await client.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new() { Key = "g" }, 3)).NodeId) > 0);
        using SocketClient other = await _cluster.ConnectAsync(3 - coordinator);
        var fetch = new OffsetFetchRequest { RequireStable = true, Groups = [new() { GroupId = "g", Topics = null }] };
        await Eventually.True(async () => (await other.AskAsync<OffsetFetchRequest, OffsetFetchResponse>(fetch, 8)).HasError(ErrorCode.NotCoordinator));

        await other.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new() { ClientSoftwareName = "librdkafka", ClientSoftwareVersion = "2" }, 3);
        await other.SendAsync(TestClient.Encode(ApiKey.OffsetFetch, 8, 99, body => body.Write(fetch, 8)));

        Assert.Null(await other.ReadFrameAsync());
    }

    private void Fill(string topic) => _leaderDisk.Fault = (operation, path) =>
        operation == StorageOperation.Write && path.Contains($"{topic}-0", StringComparison.Ordinal) ? new StorageFullException("No space left on device") : null;

    private PartitionRegistration Registration(string topic) => _cluster.Running[1].Parts.Image.Topics.Partition(new TopicPartition(topic, 0))!;

    private async Task CreateAsync(string topic)
    {
        using SocketClient client = await _cluster.ConnectAsync(1);
        await Eventually.True(() => _cluster.Running[1].Parts.Image.Cluster.IsActive(2));
        CreateTopicsResponse created = await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(
            new() { TimeoutMs = 20_000, Topics = [new() { Name = topic, NumPartitions = -1, ReplicationFactor = -1, Assignments = [new() { BrokerIds = [2, 1] }] }] }, 7);
        Assert.Equal(ErrorCode.None, created.Topics[0].ErrorCode);
    }
}
