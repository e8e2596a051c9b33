using System.Collections.Concurrent;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Clients.Tests.Proxy;
using Compat.Platform.Network;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Clients.Tests.LostResponses;

/// <summary>A cluster that many cells share. Its proxies find a request's cell by the client id.</summary>
internal sealed class TableCluster : IAsyncDisposable
{
    /// <summary>The partitions of a cell's topic. The first two have the same leader.</summary>
    public const int Partitions = 3;

    private const string OffsetsTopic = "__consumer_offsets";
    private const sbyte TopicResource = 2;
    private const sbyte GroupResource = 32;

    private readonly SocketChannelDialer _dialer = new(new SocketOptions(-1, -1, 0));
    private readonly SemaphoreSlim _coordinatorMove = new(1);
    private readonly Lazy<Task> _started;
    private readonly int _brokers;

    public TableCluster(int brokers, bool isUnstable, int cleanerBackoffMs = 2000)
    {
        _brokers = brokers;
        string? binary = Environment.GetEnvironmentVariable("COMPAT_BINARY") is { Length: > 0 } path ? path : null;
        Dictionary<string, string> nodeSettings = Settings(brokers, isUnstable, cleanerBackoffMs);
        Nodes = new ProxiedCluster(brokers, nodeSettings, binary, frame => Injectors.GetValueOrDefault(frame.ClientId)?.Decide(frame) ?? Fate.Pass);
        ClientSettings settings = new(new Dictionary<string, string> { ["bootstrap.servers"] = Nodes.DirectBootstrap });
        Admin = KafkaClient.Create(settings, ClientOptions.From(settings), _dialer, "1", SteadyClock.Shared, new Random(1));
        _started = new Lazy<Task>(StartAsync);
    }

    public ProxiedCluster Nodes { get; }

    /// <summary>The test's own client, which meets no faults.</summary>
    public KafkaClient Admin { get; }

    public ConcurrentDictionary<string, FaultInjector> Injectors { get; } = [];

    /// <summary>Starts the brokers at the first call.</summary>
    public Task ReadyAsync() => _started.Value;

    /// <summary>Creates a topic, and waits until every broker knows it and its leaders serve it.</summary>
    public async Task CreateTopicAsync(string name, IReadOnlyDictionary<string, string> settings)
    {
        CreateTopicsRequest.CreatableTopic topic = new() { Name = name, NumPartitions = -1, ReplicationFactor = -1 };
        foreach ((string setting, string value) in settings)
        {
            topic.Configs.Add(new() { Name = setting, Value = value });
        }

        for (int partition = 0; partition < Partitions; partition++)
        {
            topic.Assignments.Add(new() { PartitionIndex = partition, BrokerIds = ReplicasAfter(partition / 2) });
        }

        CreateTopicsResponse created = await Admin.SendAsync(Destination.Controller, new CreateTopicsRequest { Topics = [topic] });
        Assert.Equal(ErrorCode.None, created.Topics.Single().ErrorCode);
        await UntilAllBrokersAsync(name, partitions => partitions.Count == Partitions);
        await Admin.RequireOffsetsAsync([.. Enumerable.Range(0, Partitions).Select(partition => new TopicPartition(name, partition))], OffsetRequests.Latest);
    }

    /// <summary>Deletes a topic, and waits until no broker knows it.</summary>
    public async Task DeleteTopicAsync(string name)
    {
        await Admin.DeleteTopicsAsync([name]);
        await UntilAllBrokersAsync(name, partitions => partitions.Count == 0);
    }

    /// <summary>Makes a share group start at the first record. A topic that is created afterwards proves that every broker has the setting.</summary>
    public Task ShareFromEarliestAsync(string group) => SetAsync(GroupResource, group, "share.auto.offset.reset", "earliest");

    public Task StartCompactionAsync(string topic) => SetAsync(TopicResource, topic, "cleanup.policy", "compact");

    /// <summary>Keeps a topic's policy, but makes its new records too young for compaction.</summary>
    public Task PauseCompactionAsync(string topic) =>
        SetAsync(TopicResource, topic, "min.compaction.lag.ms", $"{(long)TimeSpan.FromDays(1).TotalMilliseconds}");

    /// <summary>Restarts all brokers, and waits until the replicas of a topic are in sync again.</summary>
    public async Task RestartAsync(string topic)
    {
        await Nodes.RestartAsync();
        await UntilAllBrokersAsync(topic, partitions => partitions.Count == Partitions && partitions.All(each => each.IsrNodes.Count == _brokers));
    }

    /// <summary>Gives each partition of a topic to the next broker.</summary>
    public async Task MoveLeadersAsync(string topic)
    {
        TopicMetadata before = (await Admin.DescribeTopicsAsync([topic])).Single();
        Dictionary<int, List<int>> replicas = before.Partitions.ToDictionary(each => each.PartitionIndex, each => ReplicasAfter(each.LeaderId));
        await ReassignAsync(topic, replicas);
        await ElectAsync(topic, replicas);
    }

    /// <summary>Lets a follower of a partition delete its log, copy the leader's and then lead.</summary>
    public async Task LeadWithNewCopyAsync(string topic, int partition)
    {
        TopicMetadata before = (await Admin.DescribeTopicsAsync([topic])).Single();
        List<int> all = ReplicasAfter(before.Partitions[partition].LeaderId);
        foreach (List<int> replicas in new[] { all[1..], all })
        {
            await ReassignAsync(topic, new() { [partition] = replicas });
            await UntilAllBrokersAsync(topic, partitions => partitions.Single(each => each.PartitionIndex == partition).IsrNodes.Count == replicas.Count);
        }

        await ElectAsync(topic, new() { [partition] = all });
    }

    /// <summary>Gives every group to the next broker, one or more times.</summary>
    public async Task MoveCoordinatorsAsync(int times)
    {
        await _coordinatorMove.WaitAsync();
        try
        {
            for (int move = 0; move < times; move++)
            {
                await MoveLeadersAsync(OffsetsTopic);
            }
        }
        finally
        {
            _coordinatorMove.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Admin.DisposeAsync();
        _dialer.Dispose();
        _coordinatorMove.Dispose();
        await Nodes.DisposeAsync();
    }

    private static Dictionary<string, string> Settings(int brokers, bool isUnstable, int cleanerBackoffMs)
    {
        Dictionary<string, string> settings = new()
        {
            ["auto.create.topics.enable"] = "false",
            ["group.initial.rebalance.delay.ms"] = "0",
            ["group.share.record.lock.duration.ms"] = "15000",
            ["log.cleaner.backoff.ms"] = $"{cleanerBackoffMs}",

            // Only the cells change leaders, however busy the machine is.
            ["auto.leader.rebalance.enable"] = "false",
            ["broker.session.timeout.ms"] = "120000",
        };
        foreach (string topic in new[] { "offsets.topic", "transaction.state.log", "share.coordinator.state.topic" })
        {
            settings[$"{topic}.num.partitions"] = "3";
            settings[$"{topic}.replication.factor"] = $"{brokers}";
        }

        // A member whose last request is lost keeps its partitions for one session.
        foreach (string type in new[] { "consumer", "share" })
        {
            settings[$"group.{type}.min.session.timeout.ms"] = "25000";
            settings[$"group.{type}.session.timeout.ms"] = "25000";
        }

        if (isUnstable)
        {
            settings["producer.id.expiration.ms"] = "8000";
            settings["producer.id.expiration.check.interval.ms"] = "500";
        }

        return settings;
    }

    private async Task StartAsync()
    {
        await Nodes.StartAsync();
        await Wait.UntilAsync(
            async () => (await Admin.SendAsync(Destination.Any, new MetadataRequest { Topics = [] })).Brokers.Count == _brokers,
            () => Task.FromResult($"the cluster has {_brokers} brokers"));

        // The first lookups create the internal topics. A fault would otherwise hit a request that fails anyway.
        await Admin.LocateAsync(Destination.Group("first"));
        await Admin.LocateAsync(Destination.Transaction("first"));
    }

    private async Task SetAsync(sbyte resourceType, string resource, string setting, string value)
    {
        IncrementalAlterConfigsResponse response = await Admin.SendAsync(Destination.Controller, new IncrementalAlterConfigsRequest
        {
            Resources = [new() { ResourceType = resourceType, ResourceName = resource, Configs = [new() { Name = setting, Value = value }] }],
        });
        Assert.Equal(ErrorCode.None, response.Responses.Single().ErrorCode);
    }

    private async Task ReassignAsync(string topic, Dictionary<int, List<int>> replicas) =>
        await Admin.SendAsync(Destination.Controller, new AlterPartitionReassignmentsRequest
        {
            Topics = [new() { Name = topic, Partitions = [.. replicas.Select(each => new AlterPartitionReassignmentsRequest.ReassignablePartition { PartitionIndex = each.Key, Replicas = each.Value })] }],
        });

    private async Task ElectAsync(string topic, Dictionary<int, List<int>> replicas)
    {
        await Admin.SendAsync(Destination.Controller, new ElectLeadersRequest { TopicPartitions = [new() { Topic = topic, Partitions = [.. replicas.Keys] }] });
        await UntilAllBrokersAsync(
            topic, partitions => replicas.All(each => partitions.Single(found => found.PartitionIndex == each.Key).LeaderId == each.Value[0]));
    }

    private List<int> ReplicasAfter(int brokerId) => [.. Enumerable.Range(brokerId, _brokers).Select(index => (index % _brokers) + 1)];

    private async Task UntilAllBrokersAsync(string topic, Func<List<MetadataResponse.MetadataResponsePartition>, bool> condition)
    {
        MetadataRequest request = new() { Topics = [new() { Name = topic }], AllowAutoTopicCreation = false };
        foreach (int id in Enumerable.Range(1, _brokers))
        {
            await Wait.UntilAsync(
                async () => condition((await Admin.SendAsync(new Destination.Broker(id), request)).Topics.Single().Partitions),
                () => Task.FromResult($"broker {id} knows the leaders of {topic}"));
        }
    }
}
