using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Client.Producing;
using Compat.Client.Reading;
using Compat.Platform.Network;
using Compat.Testing;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Client.Tests.Clients;

namespace Compat.Client.Tests;

public class RoutingTests
{
    [Fact]
    public async Task Requests_follow_leaders_coordinators_and_the_controller_when_a_broker_stops()
    {
        await using TestKafka kafka = await StartAsync(brokers: 3, partitions: 3);
        await using KafkaClient client = kafka.Connect();
        TopicPartition[] partitions = [.. Enumerable.Range(0, 3).Select(index => new TopicPartition(Topic, index))];
        await Task.WhenAll(partitions.Select(each => client.WriteAsync(Numbers(each.Partition + 1), each.Partition)));
        await client.CommitOffsetsAsync("g", new Dictionary<TopicPartition, long> { [First] = 1 });
        Assert.Equal("g", Assert.Single(await client.ListGroupsAsync()).GroupId);
        await using PartitionReader reader = client.Reader();
        Assert.Equal(["0"], await reader.TakeAsync(1));
        KafkaBroker coordinator = kafka.Broker(await client.LocateAsync(Destination.Group("g")));
        await kafka.MoveLeaderAsync(Topic, 0, coordinator);

        await coordinator.StopAsync();

        Assert.Equal(1, (await client.CommittedOffsetsAsync("g"))[First]);
        await client.WriteAsync(["after"]);
        Assert.Equal(["after"], await reader.TakeAsync(1));
        var ends = await client.ListOffsetsAsync(partitions, OffsetRequests.Latest);
        Assert.Equal([2, 2, 3], partitions.Select(partition => ends[partition].OrThrow().Offset));
        await client.CreateTopicAsync("other", 1, 2);
    }

    [Fact]
    public async Task Routing_errors_are_retried_and_others_stay_in_the_response()
    {
        await using TestKafka kafka = await StartAsync();
        await using KafkaClient client = kafka.Connect();
        KafkaFault moved = kafka.Faults.On(Api.CreateTopics).Times(2).Answer(ErrorCode.NotController);
        await client.CreateTopicAsync("other");
        Assert.Equal(2, moved.Hits);
        Assert.Equal(ErrorCode.TopicAlreadyExists, (await Assert.ThrowsAsync<KafkaException>(() => client.CreateTopicAsync("other"))).Error);

        kafka.Faults.On(Api.ListOffsets).Times(2).Answer(ErrorCode.NotLeaderOrFollower);
        TopicPartition[] partitions = [First, new(Topic, 7), new("missing", 0)];
        var ends = await client.ListOffsetsAsync(partitions, OffsetRequests.Latest);
        Assert.Equal([ErrorCode.None, ErrorCode.UnknownTopicOrPartition, ErrorCode.UnknownTopicOrPartition], partitions.Select(partition => ends[partition].Error));
        Assert.Null(await client.FindTopicAsync("missing"));
        Assert.Equal(ErrorCode.BrokerNotAvailable, (await Assert.ThrowsAsync<KafkaException>(() => client.SendAsync(new Destination.Broker(9), new ListGroupsRequest()))).Error);
        Assert.Equal(1, await client.LocateAsync(Destination.Share("g", (await client.FindTopicAsync(Topic))!.Id, 0)));
    }

    [Fact]
    public async Task A_dead_bootstrap_server_is_skipped_and_metadata_and_the_connection_are_reused()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Settings = Pairs("advertised.listeners=PLAINTEXT://kafka:9092") });
        await kafka.CreateTopicAsync(Topic);
        using var dead = new ClosedPort();
        using var dialer = new AliasDialer(Settings($"x={kafka.BootstrapServers}").Addresses("x")![0]);
        await using KafkaClient client = Connect($"{dead.Address},kafka:9092", [], dialer);
        await client.ConnectAsync();
        int dials = dialer.Dials;
        await client.ListOffsetAsync(First, OffsetRequests.Latest);
        await client.ListOffsetAsync(First, OffsetRequests.Earliest);
        await kafka.WaitUntilAsync(() => kafka.Traffic.Count(request => request.Api == Api.ListOffsets) == 2);
        Assert.Equal(2, kafka.Traffic.Count(request => request.Api == Api.Metadata));
        Assert.Equal(dials, dialer.Dials);
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(KafkaRelease.V2_8, false)]
    [InlineData(null, true)]
    public async Task Everything_works_with_the_versions_of_old_releases(KafkaRelease? release, bool isKafka21)
    {
        await using TestKafka kafka = await StartAsync(release: release);
        using var dialer = new SocketChannelDialer(new(-1, -1, 0));
        IPeers peers = new PeerNetwork(dialer, new PeerOptions { ClientId = "c", Software = KafkaClient.SoftwareName, SoftwareVersion = "1" }, TimeProvider.System);
        await using var client = new KafkaClient(
            isKafka21 ? new Kafka21(peers) : peers, ClientOptions.From(Settings($"bootstrap.servers={kafka.BootstrapServers}")), TimeProvider.System, new Random(1));
        await using var producer = new Producer(client, new ProducerOptions { TransactionalId = "t" });
        await producer.SendAsync(["aborted"]);
        await producer.AbortAsync();
        await producer.InitializeAsync();
        await producer.SendAsync(["a", "b"]);
        await producer.CommitAsync();

        await using PartitionReader reader = client.Reader(OffsetRequests.Earliest, "isolation.level=read_committed");
        Assert.Equal(["a", "b"], await reader.TakeAsync(2));
        await client.WriteAsync(["c"]);
        Assert.Equal(["c"], await reader.TakeAsync(1));
        await client.CommitOffsetsAsync("g", new Dictionary<TopicPartition, long> { [First] = 3 });
        Assert.Equal(new(First, 3), Assert.Single(await client.CommittedOffsetsAsync("g")));
        Assert.Single(await client.ListGroupsAsync());
        await client.CreateTopicAsync("other", 1, 1);
        Assert.Equal(ErrorCode.None, Assert.Single(await client.DeleteTopicsAsync(["other"])).ErrorCode);
    }

    [Fact]
    public async Task A_request_that_the_broker_is_too_old_for_fails_at_once()
    {
        await using TestKafka kafka = await StartAsync(release: KafkaRelease.V2_8);
        await using KafkaClient client = kafka.Connect();
        Assert.Equal(ErrorCode.UnsupportedVersion, (await Assert.ThrowsAsync<KafkaException>(() => client.SendAsync(Destination.Any, new ListTransactionsRequest()))).Error);
        KafkaException field = await Assert.ThrowsAsync<KafkaException>(() => client.SendAsync(Destination.Any, new ListGroupsRequest { TypesFilter = ["share"] }));
        Assert.Contains("too old", field.Message);
        await client.ListGroupsAsync();
    }

    [Fact]
    public void The_cache_ignores_older_leader_epochs_and_has_a_limit()
    {
        var cache = new MetadataCache(TimeSpan.FromDays(1), TimeProvider.System);
        void Report(Uuid id, int leader, int epoch) =>
            cache.Update(new MetadataResponse { Topics = [new() { Name = Topic, TopicId = id, Partitions = [new() { LeaderId = leader, LeaderEpoch = epoch }] }] });
        Report(Uuid.One, leader: 1, epoch: 5);
        Report(Uuid.One, leader: 2, epoch: 4);
        Assert.Equal(1, cache.BrokerOf(new Destination.Leader(First)));
        Report(new Uuid(7, 7), leader: 3, epoch: 0);
        Assert.Equal(3, cache.BrokerOf(new Destination.Leader(First)));

        cache.Update(new MetadataResponse { Topics = [.. Numbers(MetadataCache.MaxEntries).Select(name => new MetadataResponse.MetadataResponseTopic { Name = name })] });
        Assert.Null(cache.Topic(Topic));
    }

    /// <summary>Connects the name "kafka" to a test's broker, and counts its connections.</summary>
    private sealed class AliasDialer((string Host, int Port) broker) : IChannelDialer, IDisposable
    {
        private readonly SocketChannelDialer _sockets = new(new SocketOptions(-1, -1, 0));

        public int Dials { get; private set; }

        public ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation)
        {
            Dials++;
            return host == "kafka" ? _sockets.DialAsync(broker.Host, broker.Port, cancellation) : _sockets.DialAsync(host, port, cancellation);
        }

        public void Dispose() => _sockets.Dispose();
    }

    /// <summary>Limits the client to the versions of Kafka 2.1, which is older than the releases that the test package imitates.</summary>
    private sealed class Kafka21(IPeers peers) : IPeers
    {
        public IPeerConnection Open(BrokerEndpoint endpoint, IPeerObserver? observer = null) => new Connection(peers.Open(endpoint, observer));

        private static short LatestOf(ApiKey key) => key switch
        {
            ApiKey.Fetch => 10,
            ApiKey.Produce or ApiKey.Metadata => 7,
            ApiKey.OffsetCommit => 6,
            ApiKey.OffsetFetch => 5,
            ApiKey.ListOffsets => 4,
            ApiKey.CreateTopics or ApiKey.DeleteTopics => 3,
            ApiKey.FindCoordinator or ApiKey.ListGroups => 2,
            ApiKey.InitProducerId or ApiKey.AddPartitionsToTxn or ApiKey.EndTxn => 1,
            _ => -1,
        };

        private sealed class Connection(IPeerConnection inner) : IPeerConnection
        {
            public BrokerEndpoint Endpoint => inner.Endpoint;

            public bool IsConnected => inner.IsConnected;

            public ValueTask<PeerResult<TResponse>> SendAsync<TResponse>(PeerRequest<TResponse> request, CancellationToken cancellation = default)
                where TResponse : class, IWireMessage<TResponse> =>
                inner.SendAsync(request with { MaxVersion = Math.Min(request.MaxVersion, LatestOf(request.Key)) }, cancellation);

            public ValueTask DisposeAsync() => inner.DisposeAsync();
        }
    }
}
