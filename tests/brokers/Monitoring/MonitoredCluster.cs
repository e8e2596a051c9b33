using Compat.Brokers.Tests.Quorum;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Platform.Network;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Monitoring;

/// <summary>Three nodes with metrics on free ports, and a client that gives them a known workload.</summary>
internal sealed class MonitoredCluster : IAsyncDisposable
{
    private const int TimeoutMs = 30_000;

    private readonly SocketChannelDialer _dialer = new(new SocketOptions(-1, -1, 0));
    private readonly HttpClient _http = new();
    private KafkaClient? _client;

    /// <summary>The long timeouts keep a busy machine from changing leaders or ISRs.</summary>
    public QuorumCluster Nodes { get; } = new(
        3,
        "metrics.port=0",
        "metrics.host=127.0.0.1",
        "offsets.topic.num.partitions=3",
        "share.coordinator.state.topic.num.partitions=1",
        "auto.create.topics.enable=false",
        "replica.lag.time.max.ms=120000",
        "broker.heartbeat.interval.ms=15000", // A heartbeat that takes longer closes its connection, which fences the broker.
        "broker.session.timeout.ms=60000");

    public KafkaClient Client => _client!;

    public async Task StartAsync()
    {
        await Nodes.StartAllAsync();
        await Eventually.True(() => Nodes.Running.Values.All(node => node.Parts.Image.Cluster.Brokers.Values.Count(broker => !broker.Fenced) == 3));
        var options = new ClientOptions { ClientId = "app", BootstrapServers = [("localhost", Nodes.Running[1].Listeners[0].Port)] };
        _client = KafkaClient.Create(new ClientSettings(new Dictionary<string, string>()), options, _dialer, "1", SteadyClock.Shared, new Random(1));
    }

    public string MetricsAddress(int node) => $"127.0.0.1:{Nodes.Running[node].MetricsPort}";

    public async Task<Dictionary<string, double>> ScrapeAsync(int node) => Exposition.Parse(await _http.GetStringAsync($"http://{MetricsAddress(node)}/metrics"));

    /// <summary>Creates a topic with one list of replicas for each partition.</summary>
    public async Task CreateTopicAsync(string name, params List<int>[] replicas)
    {
        CreateTopicsRequest.CreatableTopic topic = new() { Name = name, NumPartitions = -1, ReplicationFactor = -1 };
        foreach (List<int> brokers in replicas)
        {
            topic.Assignments.Add(new() { PartitionIndex = topic.Assignments.Count, BrokerIds = brokers });
        }

        var request = new CreateTopicsRequest { TimeoutMs = TimeoutMs, Topics = [topic] };
        CreateTopicsResponse response = await Client.SendAsync(Destination.Controller, Client.Request(request), each => each.Topics[0].ErrorCode);
        Assert.True(response.Topics[0].ErrorCode is ErrorCode.None or ErrorCode.TopicAlreadyExists, response.Topics[0].ErrorMessage);
        await Eventually.True(() => Nodes.Running.Values.All(node => node.Parts.Image.Topics.TryGet(name, out _)));
    }

    /// <summary>Changes a setting and waits until all nodes have it.</summary>
    public async Task ConfigureAsync(ConfigResourceType type, string resource, string name, string value)
    {
        var request = new IncrementalAlterConfigsRequest
        {
            Resources = [new() { ResourceType = (sbyte)type, ResourceName = resource, Configs = [new() { Name = name, Value = value }] }],
        };
        IncrementalAlterConfigsResponse response = await Client.SendAsync(Destination.Controller, Client.Request(request), each => each.Responses[0].ErrorCode);
        Assert.Equal(ErrorCode.None, response.Responses[0].ErrorCode);
        long committed = Nodes.Running.Values.Max(node => node.Parts.Quorum.HighWatermark);
        await Eventually.True(() => Nodes.Running.Values.All(node => node.Parts.Image.Provenance.LastContainedOffset >= committed - 1));
    }

    /// <summary>Writes one batch to all in-sync replicas and returns its size.</summary>
    public async Task<int> ProduceAsync(TopicPartition partition, int records)
    {
        using RecordBatchBuilder builder = new();
        for (int i = 0; i < records; i++)
        {
            builder.Append(SteadyClock.Shared.GetUtcNow().ToUnixTimeMilliseconds(), null, new byte[10]);
        }

        byte[] batch = builder.Build();
        var request = new ProduceRequest
        {
            Acks = -1,
            TimeoutMs = TimeoutMs,
            TopicData = [new() { Name = partition.Topic, PartitionData = [new() { Index = partition.Partition, Records = batch }] }],
        };
        ProduceResponse response = await Client.SendAsync(new Destination.Leader(partition), Client.Request(request, maxVersion: 12), ErrorOf);
        Assert.Equal(ErrorCode.None, ErrorOf(response));
        return batch.Length;

        static ErrorCode ErrorOf(ProduceResponse response) => response.Responses[0].PartitionResponses[0].ErrorCode;
    }

    public async Task<ErrorCode> FetchAsync(TopicPartition partition, long offset)
    {
        var request = new FetchRequest
        {
            ReplicaId = -1,
            MaxBytes = 1_000_000,
            Topics = [new() { Topic = partition.Topic, Partitions = [new() { Partition = partition.Partition, FetchOffset = offset, PartitionMaxBytes = 1_000_000 }] }],
        };
        return ErrorOf(await Client.SendAsync(new Destination.Leader(partition), Client.Request(request, maxVersion: 10), ErrorOf));

        static ErrorCode ErrorOf(FetchResponse response) => response.Responses[0].Partitions[0].ErrorCode;
    }

    public Task CommitAsync(string group, TopicPartition partition, long offset) =>
        Client.CommitOffsetsAsync(group, new Dictionary<TopicPartition, long> { [partition] = offset });

    /// <summary>Starts a reassignment.</summary>
    public async Task MoveAsync(TopicPartition partition, List<int> replicas)
    {
        var request = new AlterPartitionReassignmentsRequest
        {
            Topics = [new() { Name = partition.Topic, Partitions = [new() { PartitionIndex = partition.Partition, Replicas = replicas }] }],
        };
        AlterPartitionReassignmentsResponse response = await Client.SendAsync(Destination.Controller, Client.Request(request), each => each.ErrorCode);
        Assert.Equal(ErrorCode.None, response.Responses[0].Partitions[0].ErrorCode);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        if (_client is not null)
        {
            await _client.DisposeAsync();
        }

        _dialer.Dispose();
        await Task.WhenAll(Nodes.Running.Keys.Select(Nodes.EndAsync));
        await Nodes.DisposeAsync();
    }
}
