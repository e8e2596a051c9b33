using System.Net;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Quorum;

public sealed class CutOffBrokerTests : IAsyncDisposable
{
    private const string Topic = "__consumer_offsets";

    private readonly QuorumCluster _cluster = new(1, "controlled.shutdown.enable=false");
    private readonly HttpClient _http = new();
    private SocketClient? _heartbeats;

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        _heartbeats?.Dispose();
        return _cluster.DisposeAsync();
    }

    [Fact]
    public async Task A_broker_without_controller_and_follower_is_not_ready_and_refuses_clients_until_they_return()
    {
        await StartWithLeaderAsync();
        await Eventually.True(IsServingAsync);

        await _cluster.StopAsync(1);
        await Eventually.True(async () => await HeartbeatAsync() == ErrorCode.NotCoordinator);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, await ReadinessAsync());
        using SocketClient client = await _cluster.ConnectAsync(2);
        var fetch = new FetchRequest { Topics = [new() { Topic = Topic, Partitions = [new()] }] };
        FetchResponse fetched = await client.AskAsync<FetchRequest, FetchResponse>(fetch, 12);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, fetched.Responses[0].Partitions[0].ErrorCode);
        MetadataResponse metadata = await client.AskAsync<MetadataRequest, MetadataResponse>(new() { Topics = null }, 12);
        Assert.Equal(-1, metadata.Topics[0].Partitions[0].LeaderId);
        Assert.Null(await client.ReadFrameAsync());

        using SocketClient member = await _cluster.ConnectAsync(2);
        FindCoordinatorResponse found = await member.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new() { Key = "group" }, 3);
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, found.ErrorCode);
        Assert.Null(await member.ReadFrameAsync());

        await _cluster.StartAsync(1);
        await Eventually.True(IsServingAsync);
    }

    [Fact]
    public async Task A_suspended_leader_refuses_ListOffsets_and_ShareFetch()
    {
        await StartWithLeaderAsync();
        await Eventually.True(IsServingAsync);
        using SocketClient client = await _cluster.ConnectAsync(2);
        MetadataResponse metadata = await client.AskAsync<MetadataRequest, MetadataResponse>(new() { Topics = null }, 12);
        var list = new ListOffsetsRequest { ReplicaId = -1, Topics = [new() { Name = Topic, Partitions = [new() { Timestamp = -2 }] }] };
        var fetch = new ShareFetchRequest
        {
            GroupId = "shared",
            MemberId = "m",
            MaxBytes = 1000,
            MaxRecords = 1,
            Topics = [new() { TopicId = metadata.Topics[0].TopicId, Partitions = [new()] }],
        };

        await _cluster.StopAsync(1);
        await Eventually.True(async () => await HeartbeatAsync() == ErrorCode.NotCoordinator);

        ListOffsetsResponse listed = await client.AskAsync<ListOffsetsRequest, ListOffsetsResponse>(list, 7);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, listed.Topics[0].Partitions[0].ErrorCode);
        ShareFetchResponse fetched = await client.AskAsync<ShareFetchRequest, ShareFetchResponse>(fetch, 1);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, fetched.Responses[0].Partitions[0].ErrorCode);
    }

    [Fact]
    [Trait("Needs", "Time")]
    public async Task A_client_that_asks_for_suspended_leaders_can_still_use_a_healthy_partition()
    {
        await StartWithLeaderAsync();
        await CreateAsync("local", [2]);
        await Eventually.True(IsServingAsync);
        await _cluster.StopAsync(1);
        await Eventually.True(async () => await HeartbeatAsync() == ErrorCode.NotCoordinator);
        using SocketClient client = await _cluster.ConnectAsync(2);
        var fetch = new FetchRequest { Topics = [new() { Topic = "local", Partitions = [new()] }] };

        MetadataResponse metadata = await client.AskAsync<MetadataRequest, MetadataResponse>(new() { Topics = [new() { Name = Topic }] }, 12);
        FindCoordinatorResponse found = await client.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new() { Key = "group" }, 3);
        FetchResponse fetched = await client.AskAsync<FetchRequest, FetchResponse>(fetch, 12);

        Assert.Equal(-1, metadata.Topics[0].Partitions[0].LeaderId);
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, found.ErrorCode);
        Assert.Equal(ErrorCode.None, fetched.Responses[0].Partitions[0].ErrorCode);
    }

    private async Task StartWithLeaderAsync()
    {
        _cluster.Add(
            2,
            "process.roles=broker",
            "listeners=PLAINTEXT://localhost:0",
            "metrics.port=0",
            "metrics.host=127.0.0.1",
            "offsets.topic.num.partitions=1",
            "controlled.shutdown.enable=false",
            "broker.session.timeout.ms=3000");
        await _cluster.StartAllAsync();
        await CreateAsync(Topic, [2, 1]);
    }

    private async Task CreateAsync(string topic, List<int> replicas)
    {
        using SocketClient admin = await _cluster.ConnectAsync(2);
        var create = new CreateTopicsRequest
        {
            TimeoutMs = 30_000,
            Topics = [new() { Name = topic, NumPartitions = -1, ReplicationFactor = -1, Assignments = [new() { BrokerIds = replicas }] }],
        };
        Assert.Equal(ErrorCode.None, (await admin.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(create, 7)).Topics[0].ErrorCode);
    }

    private async Task<bool> IsServingAsync() =>
        await HeartbeatAsync() == ErrorCode.UnknownMemberId && await ReadinessAsync() == HttpStatusCode.OK;

    private async Task<ErrorCode> HeartbeatAsync()
    {
        _heartbeats ??= await _cluster.ConnectAsync(2);
        return (await _heartbeats.AskAsync<HeartbeatRequest, HeartbeatResponse>(new() { GroupId = "group", MemberId = "m" }, 4)).ErrorCode;
    }

    private async Task<HttpStatusCode> ReadinessAsync()
    {
        using HttpResponseMessage response = await _http.GetAsync($"http://127.0.0.1:{_cluster.Running[2].MetricsPort}/health/ready");
        return response.StatusCode;
    }
}
