using Compat.Brokers.Tests.Data;
using Compat.Brokers.Tests.Quorum;
using Compat.Brokers.Tests.Transport;
using Compat.Client.Cluster;
using Compat.Platform.Network;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Sharing.Model;

/// <summary>Three brokers, and the requests of a producer and an administrator. Each queue is a topic and a share group of the same name.</summary>
internal sealed class QueueCluster : IAsyncDisposable
{
    public const int Partitions = 3;

    public static readonly int[] Brokers = [1, 2, 3];

    private readonly QuorumCluster _nodes = new(
        Brokers.Length,
        "offsets.topic.num.partitions=1",
        "share.coordinator.state.topic.num.partitions=1",
        "group.share.assignment.interval.ms=0",
        "group.share.delivery.count.limit=10",
        "log.retention.ms=-1",
        "auto.leader.rebalance.enable=false",
        "broker.heartbeat.interval.ms=15000", // A heartbeat that takes longer closes its connection, which fences the broker.
        "broker.session.timeout.ms=60000");

    private readonly SocketChannelDialer _dialer = new(new SocketOptions(-1, -1, 0));

    private KafkaClient Admin => field ??= CreateAdmin();

    private IEnumerable<MetadataImage> Images => _nodes.Running.Values.Select(broker => broker.Parts.Image);

    public async Task StartAsync()
    {
        await _nodes.StartAllAsync();
        await Eventually.True(() => Images.All(image => image.Cluster.Brokers.Values.Count(broker => !broker.Fenced) == Brokers.Length));
    }

    public Task<SocketClient> ConnectAsync(int broker) => _nodes.ConnectAsync(broker);

    /// <summary>Creates a queue whose group starts at the earliest offset, and returns the topic's id.</summary>
    public async Task<Uuid> CreateAsync(string queue)
    {
        await SucceedAsync(Destination.Controller, response => response.Responses[0].ErrorCode, new IncrementalAlterConfigsRequest
        {
            Resources = [new() { ResourceType = (sbyte)ConfigResourceType.Group, ResourceName = queue, Configs = [new() { Name = "share.auto.offset.reset", Value = "earliest" }] }],
        });
        await Admin.SendAsync(Destination.Controller, new CreateTopicsRequest
        {
            Topics = [new() { Name = queue, NumPartitions = Partitions, ReplicationFactor = (short)Brokers.Length }],
        });
        await Eventually.True(() => Images.All(image => image.Topics.TryGet(queue, out _)));
        return Images.First().Topics.ByName.GetValueOrDefault(queue)!.Id;
    }

    /// <summary>Appends records, and returns the partition's end offset.</summary>
    public async Task<long> ProduceAsync(string queue, int partition, int count)
    {
        var request = new ProduceRequest
        {
            Acks = -1,
            TimeoutMs = Admin.RequestTimeoutMs,
            TopicData = [new() { Name = queue, PartitionData = [new() { Index = partition, Records = DataFixture.BatchAt(0, [.. Enumerable.Repeat("job", count)]) }] }],
        };
        const short LastWithNames = 12;
        ProduceResponse produced = await SucceedAsync(
            new Destination.Broker(LeaderOf(queue, partition)), response => response.Responses[0].PartitionResponses[0].ErrorCode, request, LastWithNames);
        return produced.Responses[0].PartitionResponses[0].BaseOffset + count;
    }

    public int LeaderOf(string topic, int partition) => Images.First().Topics.Partition(new TopicPartition(topic, partition))!.Leader;

    public Task MoveLeaderAsync(string topic, int partition, int leader) => Eventually.True(async () =>
    {
        await Admin.SendAsync(Destination.Controller, new AlterPartitionReassignmentsRequest
        {
            Topics = [new() { Name = topic, Partitions = [new() { PartitionIndex = partition, Replicas = [.. Brokers.OrderBy(id => id != leader)] }] }],
        });
        await Admin.SendAsync(Destination.Controller, new ElectLeadersRequest { TopicPartitions = null });
        return Images.All(image => image.Topics.Partition(new TopicPartition(topic, partition))?.Leader == leader);
    });

    public Task ResetAsync(string queue, Dictionary<int, long> starts)
    {
        var topic = new AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic { TopicName = queue };
        foreach ((int partition, long start) in starts)
        {
            topic.Partitions.Add(new() { PartitionIndex = partition, StartOffset = start });
        }

        // A reset is refused if it races with the first initialization of the state.
        return Eventually.True(async () =>
        {
            AlterShareGroupOffsetsResponse altered = await SucceedAsync(
                Destination.Group(queue), response => response.ErrorCode, new AlterShareGroupOffsetsRequest { GroupId = queue, Topics = [topic] });
            return altered.Responses[0].Partitions.TrueForAll(partition => partition.ErrorCode == ErrorCode.None);
        });
    }

    public Task DeleteOffsetsAsync(string queue) => SucceedAsync(
        Destination.Group(queue), response => response.ErrorCode, new DeleteShareGroupOffsetsRequest { GroupId = queue, Topics = [new() { TopicName = queue }] });

    public Task DeleteGroupAsync(string queue) => SucceedAsync(
        Destination.Group(queue), response => response.Results[0].ErrorCode, new DeleteGroupsRequest { GroupsNames = [queue] });

    public Task JoinAsync(string queue, string memberId) => SucceedAsync(
        Destination.Group(queue), response => response.ErrorCode, new ShareGroupHeartbeatRequest { GroupId = queue, MemberId = memberId, SubscribedTopicNames = [queue] });

    public Task LeaveAsync(string queue, string memberId) => SucceedAsync(
        Destination.Group(queue),
        response => response.ErrorCode == ErrorCode.UnknownMemberId ? ErrorCode.None : response.ErrorCode,
        new ShareGroupHeartbeatRequest { GroupId = queue, MemberId = memberId, MemberEpoch = -1 });

    public async ValueTask DisposeAsync()
    {
        await Admin.DisposeAsync();
        await _nodes.DisposeAsync();
        _dialer.Dispose();
    }

    private KafkaClient CreateAdmin()
    {
        var options = new ClientOptions { BootstrapServers = [("localhost", _nodes.Running[1].Listeners[0].Port)] };
        return KafkaClient.Create(new ClientSettings(new Dictionary<string, string>()), options, _dialer, "1", SteadyClock.Shared, new Random(1));
    }

    private async Task<TResponse> SucceedAsync<TResponse>(Destination to, Func<TResponse, ErrorCode> errorOf, IRequest<TResponse> request, short maxVersion = short.MaxValue)
        where TResponse : class, IWireMessage<TResponse>, IResponse
    {
        TResponse response = await Admin.SendAsync(to, Admin.Request(request, maxVersion: maxVersion), errorOf);
        Assert.Equal(ErrorCode.None, errorOf(response));
        return response;
    }
}
