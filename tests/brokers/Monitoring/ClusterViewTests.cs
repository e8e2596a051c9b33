using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Compat.Brokers.Hosting;
using Compat.Brokers.Tests.Quorum;
using Compat.Brokers.Views;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Platform.Network;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Monitoring;

/// <summary>Three brokers. Broker 3 has the only replica of the topic, so the other two have to ask it for the lag.</summary>
public sealed class ClusterViewTests : IAsyncLifetime
{
    private const string Topic = "orders";
    private const int Leader = 3;

    private static readonly TopicPartition Partition = new(Topic, 0);

    private readonly QuorumCluster _cluster = new(
        3,
        "metrics.port=0",
        "metrics.host=127.0.0.1",
        "offsets.topic.num.partitions=3",
        "transaction.state.log.num.partitions=1",
        "share.coordinator.state.topic.num.partitions=1",
        "group.initial.rebalance.delay.ms=0",
        "broker.session.timeout.ms=60000");

    private readonly SocketChannelDialer _dialer = new(new SocketOptions(-1, -1, 0));
    private readonly HttpClient _http = new();
    private KafkaClient _client = null!;

    public async ValueTask InitializeAsync()
    {
        await _cluster.StartAllAsync();
        await Eventually.True(() => _cluster.Running.Values.All(broker => broker.Parts.Image.Cluster.Brokers.Values.Count(each => !each.Fenced) == 3), "three brokers");
        var options = new ClientOptions { ClientId = "app", BootstrapServers = [("localhost", _cluster.Running[1].Listeners[0].Port)] };
        _client = KafkaClient.Create(new ClientSettings(new Dictionary<string, string>()), options, _dialer, "1", SteadyClock.Shared, new Random(1));
        await _client.SendAsync(Destination.Controller, new CreateTopicsRequest
        {
            TimeoutMs = 30_000,
            Topics = [new() { Name = Topic, NumPartitions = -1, ReplicationFactor = -1, Assignments = [new() { PartitionIndex = 0, BrokerIds = [Leader] }] }],
        });
        await Eventually.True(() => _cluster.Running.Values.All(broker => broker.Parts.Image.Topics.TryGet(Topic, out _)), "the topic");
        using RecordBatchBuilder batch = new();
        Array.ForEach(["a", "b", "c"], value => batch.Append(1, null, Encoding.UTF8.GetBytes(value)));
        var produce = new ProduceRequest { Acks = 1, TimeoutMs = 30_000, TopicData = [new() { Name = Topic, PartitionData = [new() { Records = batch.Build() }] }] };
        await _client.SendAsync(new Destination.Leader(Partition), _client.Request(produce, maxVersion: 12));
    }

    [Fact]
    public async Task Every_broker_shows_all_groups_transactions_and_clients()
    {
        string[] ids = ["classic", "consumer", "share", "streams"];
        foreach (string group in ids.Where(id => id != "share"))
        {
            await _client.CommitOffsetsAsync(group, new Dictionary<TopicPartition, long> { [Partition] = 1 });
        }

        await _client.SendAsync(Destination.Group("share"), new AlterShareGroupOffsetsRequest
        {
            GroupId = "share",
            Topics = [new() { TopicName = Topic, Partitions = [new() { StartOffset = 1 }] }],
        });
        await JoinAllAsync();
        await _client.SendAsync(Destination.Transaction("payments"), new InitProducerIdRequest { TransactionalId = "payments", TransactionTimeoutMs = 60_000 });

        foreach (Broker broker in _cluster.Running.Values)
        {
            ClusterOverview cluster = await ReadAsync(broker, cluster => cluster.Unanswered.Count == 0 && cluster.Groups.All(group => group.Offsets is [{ Lag: not null }]));
            Assert.Equal(ids, cluster.Groups.Select(group => group.Id));
            Assert.Equal(ids, cluster.Groups.Select(group => group.Type));
            foreach (GroupView group in cluster.Groups)
            {
                Assert.Equal(await _client.LocateAsync(Destination.Group(group.Id)), group.Coordinator);
                Assert.Equal("app", Assert.Single(group.Members).ClientId);
                Assert.Equal([new OffsetView(Partition, 1, 2)], group.Offsets.Select(offset => offset with { LeaderEpoch = null }));
            }

            Assert.Equal(("payments", "Empty"), (Assert.Single(cluster.Transactions).Id, cluster.Transactions[0].State));
            Assert.Contains(cluster.Clients, client => client is { ClientId: "app", Broker: Leader });
        }

        string page = "";
        await Eventually.True(async () => (page = await GetAsync(1, "/groups")).EndsWith("\"unanswered\":[]}", StringComparison.Ordinal) && page.Split("\"lag\"").Length == 5, "a complete page");
        using JsonDocument document = JsonDocument.Parse(page);
        int coordinator = await _client.LocateAsync(Destination.Group("share"));
        Assert.Equal(
            $$"""{"id":"share","type":"share","state":"Stable","coordinator":{{coordinator}},"members":1,"offsets":[{"topic":"orders","partition":0,"offset":1,"lag":2}]}""",
            document.RootElement.GetProperty("groups")[2].GetRawText());
        Assert.All(["app", "payments", "127.0.0.1"], secret => Assert.DoesNotContain(secret, page, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Every_broker_shows_a_producer_that_is_in_no_group()
    {
        foreach (Broker broker in _cluster.Running.Values)
        {
            ClusterOverview cluster = await ReadAsync(broker, cluster => cluster.Unanswered.Count == 0);
            ClientView producer = cluster.Clients.First(client => client is { ClientId: "app", Broker: Leader });
            Assert.Equal((KafkaClient.SoftwareName, "1", "User:ANONYMOUS"), (producer.SoftwareName, producer.SoftwareVersion, producer.Principal));
            Assert.True(IPAddress.IsLoopback(IPAddress.Parse(producer.Host)));
            Assert.Contains(_cluster.Running[Leader].Server.Connections.Connections, connection => connection.Info.RemoteEndPoint.Port == producer.Port);
        }
    }

    [Fact]
    public async Task The_coordinator_alone_reports_a_remote_partition_s_lag_and_does_not_wait_for_a_leader_that_hangs()
    {
        // These ids fall into the three partitions of the offsets topic.
        string group = "";
        int coordinator = Leader;
        foreach (string id in (string[])["a", "b", "c"])
        {
            await _client.CommitOffsetsAsync(id, new Dictionary<TopicPartition, long> { [Partition] = 1 });
            (group, coordinator) = coordinator == Leader ? (id, await _client.LocateAsync(Destination.Group(id))) : (group, coordinator);
        }

        string labels = $"{{consumergroup=\"{group}\",topic=\"orders\",partition=\"0\"}}";
        await Eventually.True(async () => Exposition.Parse(await GetAsync(coordinator, "/metrics")).GetValueOrDefault("kafka_consumergroup_lag" + labels) == 2, "the lag");
        foreach (int other in _cluster.Running.Keys.Where(id => id != coordinator))
        {
            Assert.DoesNotContain(labels, await GetAsync(other, "/metrics"), StringComparison.Ordinal);
        }

        // The leader stays registered, and its port accepts connections without answering.
        int port = _cluster.Running[Leader].Listeners[0].Port;
        await _cluster.Running[Leader].Server.StopAsync(TimeSpan.Zero);
        using var silent = new TcpListener(IPAddress.Loopback, port);
        silent.Start();

        Dictionary<string, double> samples = Exposition.Parse(await GetAsync(coordinator, "/metrics").WaitAsync(Eventually.Patience / 2));
        Assert.Equal(1, samples["kafka_consumergroup_current_offset" + labels]);
        Assert.DoesNotContain("kafka_consumergroup_lag" + labels, samples.Keys);
        ClusterOverview cluster = await ReadAsync(_cluster.Running[coordinator], cluster => cluster.Unanswered is [{ Id: Leader }]);
        Assert.Contains("no answer", cluster.Unanswered[0].Reason, StringComparison.Ordinal);

        // An offset that the leader cannot confirm carries its epoch, so that consumers check it.
        Assert.Equal([new OffsetView(Partition, 1, null) { LeaderEpoch = 0 }], cluster.Groups.Single(each => each.Id == group).Offsets);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _client.DisposeAsync();
        _dialer.Dispose();
        await Task.WhenAll(_cluster.Running.Values.Select(broker => broker.EndAsync(isWholeCluster: true).AsTask()));
    }

    /// <summary>Reads until the overview is as expected, because a busy machine makes healthy brokers miss the deadline.</summary>
    private static async Task<ClusterOverview> ReadAsync(Broker broker, Func<ClusterOverview, bool> isExpected)
    {
        ClusterOverview? last = null;
        await Eventually.True(
            async () => isExpected(last = await broker.Monitoring!.View!.ReadClusterAsync()),
            () => Task.FromResult($"an overview other than {string.Join(", ", last!.Unanswered)}; {string.Join(", ", last.Groups.Select(group => $"{group.Id} {string.Join(' ', group.Offsets)}"))}"),
            Eventually.Patience,
            TimeSpan.FromMilliseconds(10));
        return last!;
    }

    private Task<string> GetAsync(int broker, string path) => _http.GetStringAsync($"http://127.0.0.1:{_cluster.Running[broker].MetricsPort}{path}");

    private async Task JoinAllAsync()
    {
        // Version 3 joins without asking for a member id first.
        var classic = new JoinGroupRequest { GroupId = "classic", SessionTimeoutMs = 300_000, RebalanceTimeoutMs = 300_000, ProtocolType = "test", Protocols = [new() { Name = "p" }] };
        Assert.Equal(ErrorCode.None, (await _client.SendAsync(Destination.Group("classic"), _client.Request(classic, maxVersion: 3))).ErrorCode);
        var consumer = new ConsumerGroupHeartbeatRequest { GroupId = "consumer", MemberId = "m", RebalanceTimeoutMs = 300_000, SubscribedTopicNames = [Topic], TopicPartitions = [] };
        Assert.Equal(ErrorCode.None, (await _client.SendAsync(Destination.Group("consumer"), consumer)).ErrorCode);
        var share = new ShareGroupHeartbeatRequest { GroupId = "share", MemberId = "m", SubscribedTopicNames = [Topic] };
        Assert.Equal(ErrorCode.None, (await _client.SendAsync(Destination.Group("share"), share)).ErrorCode);
        var streams = new StreamsGroupHeartbeatRequest
        {
            GroupId = "streams",
            MemberId = "m",
            ProcessId = "p",
            RebalanceTimeoutMs = 300_000,
            ActiveTasks = [],
            StandbyTasks = [],
            WarmupTasks = [],
            Topology = new() { Subtopologies = [new() { SubtopologyId = "0", SourceTopics = [Topic] }] },
        };
        Assert.Equal(ErrorCode.None, (await _client.SendAsync(Destination.Group("streams"), streams)).ErrorCode);
    }
}
