using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Simulation.Invariants.Outages;

/// <summary>The requests for topics and records that are sent around an outage.</summary>
/// <param name="client">Sends them.</param>
/// <param name="victim">The broker that goes down.</param>
/// <param name="others">The other brokers.</param>
internal sealed class TopicRequests(OutageClient client, int victim, int[] others)
{
    /// <summary>Has three replicas. The victim leads partition 0 and follows partition 1.</summary>
    public const string Writable = "outage-three";

    /// <summary>Has two replicas, so it is below min.insync.replicas during the outage.</summary>
    private const string ReadOnly = "outage-two";

    private const string Created = "outage-new";
    private const int Partitions = 2;
    private const int TimeoutMs = 3_000;
    private const sbyte TopicResource = 2;

    private readonly Dictionary<string, Uuid> _ids = [];

    public Uuid WritableId => _ids[Writable];

    public async Task PrepareAsync()
    {
        await CreateAsync(Writable, [victim, others[0], others[1]], [others[0], victim, others[1]]);
        await CreateAsync(ReadOnly, [victim, others[0]], [others[0], victim]);
        for (int partition = 0; partition < Partitions; partition++)
        {
            await ProduceAsync(Writable, partition);
            await ProduceAsync(ReadOnly, partition);
            await DeleteFirstRecordAsync(ReadOnly, partition);
        }
    }

    public async Task WriteAsync()
    {
        for (int partition = 0; partition < Partitions; partition++)
        {
            await ProduceAsync(Writable, partition);
        }
    }

    public async Task AdministerAsync()
    {
        await client.SendAsync(
            client.AnyBroker,
            new CreateTopicsRequest { TimeoutMs = TimeoutMs, Topics = [new() { Name = Created, NumPartitions = 1, ReplicationFactor = (short)(others.Length + 1) }] },
            ErrorCode.TopicAlreadyExists);
        await client.UntilCurrentOrSilentAsync(victim, Created);
        await client.SendAsync(
            client.AnyBroker,
            new CreatePartitionsRequest { TimeoutMs = TimeoutMs, Topics = [new() { Name = Created, Count = Partitions, Assignments = null }] },
            ErrorCode.InvalidPartitions);
        await ProduceAsync(Created, 1, await FindIdAsync(Created));
        await DeleteFirstRecordAsync(Created, 1);
        await ReassignAsync([Created], [others[0], others[1]], [others[1], others[0]]);
        await client.SendAsync(
            client.AnyBroker,
            new ElectLeadersRequest { TimeoutMs = TimeoutMs, TopicPartitions = [new() { Topic = Created, Partitions = [0, 1] }] },
            ErrorCode.ElectionNotNeeded);
        await client.SendAsync(client.AnyBroker, new AlterConfigsRequest
        {
            Resources = [new() { ResourceType = TopicResource, ResourceName = Created, Configs = [new() { Name = "retention.ms", Value = "86400000" }] }],
        });
        await client.ExpectAsync(
            client.AnyBroker,
            new DescribeConfigsRequest { Resources = [new() { ResourceType = TopicResource, ResourceName = Created, ConfigurationKeys = ["retention.ms"] }] },
            response => response.Results[0].Configs is [{ Value: "86400000" }]);
        await MoveToOwnDirectoryAsync(others[0]);
        await DeleteAsync(Created);
    }

    public async Task ReadAsync()
    {
        await client.SendAsync(client.AnyBroker, new DescribeTopicPartitionsRequest { Topics = [new() { Name = ReadOnly }] });
        for (int partition = 0; partition < Partitions; partition++)
        {
            Func<Task<int?>> leader = client.LeaderOf(ReadOnly, partition);
            await client.ExpectAsync(client.LeaderOf(Writable, partition), Fetch(Writable, partition), response => response.Responses[0].Partitions[0].Records.Size > 0);
            await client.ExpectAsync(leader, Fetch(ReadOnly, partition), response => response.HasError(ErrorCode.OffsetOutOfRange), ErrorCode.OffsetOutOfRange);
            await client.ExpectAsync(
                leader,
                new ListOffsetsRequest { ReplicaId = -1, Topics = [new() { Name = ReadOnly, Partitions = [new() { PartitionIndex = partition, Timestamp = -2 }] }] },
                response => response.Topics[0].Partitions[0].Offset == 1);
            await client.SendAsync(leader, new OffsetForLeaderEpochRequest
            {
                ReplicaId = -1,
                Topics = [new() { Topic = ReadOnly, Partitions = [new() { Partition = partition, LeaderEpoch = int.MaxValue }] }],
            });
            await client.SendAsync(leader, new DescribeProducersRequest { Topics = [new() { Name = ReadOnly, PartitionIndexes = [partition] }] });
        }
    }

    /// <summary>Gives the two partitions of each topic other replicas, and waits until they have moved.</summary>
    public async Task ReassignAsync(string[] topics, List<int> first, List<int> second)
    {
        await client.SendAsync(client.AnyBroker, new AlterPartitionReassignmentsRequest
        {
            TimeoutMs = TimeoutMs,
            Topics =
            [
                .. topics.Select(topic => new AlterPartitionReassignmentsRequest.ReassignableTopic
                {
                    Name = topic,
                    Partitions = [new() { PartitionIndex = 0, Replicas = first }, new() { PartitionIndex = 1, Replicas = second }],
                }),
            ],
        });
        await client.ExpectAsync(client.AnyBroker, new ListPartitionReassignmentsRequest { TimeoutMs = TimeoutMs }, response => response.Topics.Count == 0);
    }

    public async Task DeleteAsync()
    {
        await DeleteAsync(Writable);
        await DeleteAsync(ReadOnly);
    }

    private async Task CreateAsync(string topic, List<int> first, List<int> second)
    {
        var created = new CreateTopicsRequest.CreatableTopic
        {
            Name = topic,
            NumPartitions = -1,
            ReplicationFactor = -1,
            Assignments = [new() { PartitionIndex = 0, BrokerIds = first }, new() { PartitionIndex = 1, BrokerIds = second }],
        };
        await client.SendAsync(client.AnyBroker, new CreateTopicsRequest { TimeoutMs = TimeoutMs, Topics = [created] }, ErrorCode.TopicAlreadyExists);
        _ids[topic] = await FindIdAsync(topic);
    }

    private async Task<Uuid> FindIdAsync(string topic) =>
        (await client.SendAsync(client.AnyBroker, new MetadataRequest { Topics = [new() { Name = topic }], AllowAutoTopicCreation = false })).Topics[0].TopicId;

    private async Task ProduceAsync(string topic, int partition, Uuid? id = null)
    {
        using var builder = new RecordBatchBuilder();
        builder.Append(client.NowMs, null, new byte[10]);
        builder.Append(client.NowMs, null, new byte[10]);
        await client.SendAsync(client.LeaderOf(topic, partition), new ProduceRequest
        {
            Acks = -1,
            TimeoutMs = 1_000,
            TopicData = [new() { Name = topic, TopicId = id ?? _ids[topic], PartitionData = [new() { Index = partition, Records = builder.Build() }] }],
        });
    }

    private async Task DeleteFirstRecordAsync(string topic, int partition) => await client.SendAsync(
        client.LeaderOf(topic, partition),
        new DeleteRecordsRequest { TimeoutMs = TimeoutMs, Topics = [new() { Name = topic, Partitions = [new() { PartitionIndex = partition, Offset = 1 }] }] });

    private async Task MoveToOwnDirectoryAsync(int broker)
    {
        DescribeLogDirsResponse described = await client.ExpectAsync(
            OutageClient.Broker(broker),
            new DescribeLogDirsRequest { Topics = [new() { Topic = Created, Partitions = [0] }] },
            response => response.Results.Exists(directory => directory.Topics.Count > 0));
        string path = described.Results.First(directory => directory.Topics.Count > 0).LogDir;
        await client.SendAsync(
            OutageClient.Broker(broker), new AlterReplicaLogDirsRequest { Dirs = [new() { Path = path, Topics = [new() { Name = Created, Partitions = [0] }] }] });
    }

    private async Task DeleteAsync(string topic) => await client.SendAsync(
        client.AnyBroker, 6, new DeleteTopicsRequest { TimeoutMs = TimeoutMs, Topics = [new() { Name = topic }] }, ErrorCode.UnknownTopicOrPartition);

    private FetchRequest Fetch(string topic, int partition) => new()
    {
        Topics = [new() { Topic = topic, TopicId = _ids[topic], Partitions = [new() { Partition = partition, FetchOffset = 0, PartitionMaxBytes = 1 << 16 }] }],
    };
}
