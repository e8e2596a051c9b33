using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Testing.Cluster;
using Compat.Testing.Records;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Testing;

/// <summary>Topics, their leaders and the coordinators of groups.</summary>
public sealed partial class TestKafka
{
    private const sbyte PreferredElection = 0;

    /// <summary>The broker that is the active controller.</summary>
    /// <exception cref="InvalidOperationException">No controller is active.</exception>
    public KafkaBroker Controller =>
        Brokers.FirstOrDefault(broker => broker.Awake is { Parts.Controller.IsActive: true }) ?? throw new InvalidOperationException("No controller is elected.");

    /// <summary>
    /// Creates a topic. Without it clients create topics by using them, with <c>num.partitions</c> partitions and <c>default.replication.factor</c>
    /// replicas.
    /// </summary>
    /// <param name="name">The name.</param>
    /// <param name="partitions">How many partitions it has.</param>
    /// <param name="replicas">The replication factor; by default the number of brokers, but at most three.</param>
    /// <param name="settings">Settings by Kafka's names, for example <c>cleanup.policy</c>.</param>
    /// <exception cref="ArgumentException">Kafka refuses the topic.</exception>
    public async Task CreateTopicAsync(string name, int partitions = 1, int? replicas = null, IReadOnlyDictionary<string, string>? settings = null)
    {
        bool isNew = PartitionsOf(name) == 0;
        int attempts = 0;
        try
        {
            await Client.Requests.RetryAsync(async () =>
            {
                attempts++;
                await Client.Requests.CreateTopicAsync(name, partitions, (short)(replicas ?? Math.Min(Brokers.Count, 3)), settings);
                return true;
            });
        }
        catch (KafkaException e) when (e.Error == ErrorCode.TopicAlreadyExists && isNew && attempts > 1)
        {
            // An earlier attempt has created it, but its controller lost the leadership before it could confirm that.
        }
        catch (KafkaException e)
        {
            throw new ArgumentException(e.Message, nameof(name), e);
        }

        // Wait for all brokers, because a client may ask any of them next.
        TopicImage topic = await KnownTopicAsync(name);
        await Task.WhenAll(Brokers.Select(broker => broker is { Awake: { } awake, IsIsolated: false }
            ? awake.Parts.Loader.WaitUntilAsync(image => image.Topics.TryGet(topic.Id, out _)).AsTask()
            : Task.CompletedTask));
    }

    /// <summary>The broker that leads a partition.</summary>
    /// <exception cref="InvalidOperationException">The partition does not exist or has no leader.</exception>
    public KafkaBroker LeaderOf(string topic, int partition = 0)
    {
        PartitionRegistration registration = Registration(topic, partition);
        return registration.Leader == PartitionRegistration.NoLeader
            ? throw new InvalidOperationException($"{topic}-{partition} has no leader.")
            : Broker(registration.Leader);
    }

    /// <summary>How many partitions a topic has; 0 if it does not exist.</summary>
    public int PartitionsOf(string topic) => Client.Image.Topics.TryGet(topic, out TopicImage? image) ? image.Partitions.Length : 0;

    /// <summary>A partition's high watermark, which also counts transaction markers; 0 if the partition does not exist or has no leader.</summary>
    public long EndOf(string topic, int partition = 0) =>
        Client.Image.Topics.TryGet(topic, out TopicImage? image) ? LeaderReplicaOf(image, partition)?.HighWatermark ?? 0 : 0;

    /// <summary>The leader's log of each partition; null if the topic does not exist or a partition has no running leader.</summary>
    internal IReadOnlyList<PartitionLog>? LogsOf(string topic)
    {
        if (Client.LatestImage is not { } metadata || !metadata.Topics.TryGet(topic, out TopicImage? image))
        {
            return null;
        }

        PartitionLog[] logs = [.. Enumerable.Range(0, image.Partitions.Length).Select(partition => LeaderReplicaOf(image, partition)?.Log).OfType<PartitionLog>()];
        return logs.Length == image.Partitions.Length ? logs : null;
    }

    /// <summary>The leader's replica of a partition; null while it has no leader that runs.</summary>
    internal Partition? LeaderReplicaOf(TopicImage topic, int partition) =>
        topic.Partition(partition) is { Leader: not PartitionRegistration.NoLeader and var leader } && Broker(leader).Awake is { } broker
            && broker.Parts.Partitions.TryGet(topic.Id, partition, out Partition? replica) ? replica : null;

    /// <summary>Makes a broker the leader of a partition, and moves a replica there if needed. Clients discover the change as with any Kafka.</summary>
    /// <exception cref="InvalidOperationException">The partition does not exist, or the broker is not running.</exception>
    public async Task MoveLeaderAsync(string topic, int partition, KafkaBroker to)
    {
        if (!to.IsRunning)
        {
            throw new InvalidOperationException($"Broker {to.Id} is not running.");
        }

        List<int> replicas = [to.Id, .. Registration(topic, partition).Replicas.Where(replica => replica != to.Id)];
        int count = Registration(topic, partition).Replicas.Length;
        await Patience.RetryAsync(async () =>
        {
            var request = new AlterPartitionReassignmentsRequest
            {
                Topics = [new() { Name = topic, Partitions = [new() { PartitionIndex = partition, Replicas = [.. replicas.Take(count)] }] }],
            };
            AlterPartitionReassignmentsResponse response = await Client.Requests.SendAsync(Destination.Any, request);

            // During a controller election, the whole request fails and the response names no partition.
            (ErrorCode error, string? message) = response.Responses is [{ Partitions: [var moved] }]
                ? (moved.ErrorCode, moved.ErrorMessage)
                : (response.ErrorCode, response.ErrorMessage);
            return error == ErrorCode.None ? null : $"{topic}-{partition} cannot be moved: {message ?? error.ToString()}";
        });
        await Patience.RetryAsync(async () =>
        {
            var request = new ElectLeadersRequest { ElectionType = PreferredElection, TopicPartitions = [new() { Topic = topic, Partitions = [partition] }] };
            await Client.Requests.SendAsync(Destination.Any, request);
            return Registration(topic, partition).Leader == to.Id ? null : $"{topic}-{partition} is still led by broker {Registration(topic, partition).Leader} and not by {to.Id}";
        });
    }

    /// <summary>Finds the broker that coordinates a consumer group.</summary>
    public async Task<KafkaBroker> FindCoordinatorAsync(string group)
    {
        CheckName("group", group, UsedGroups);
        try
        {
            return Broker(await Client.Requests.LocateAsync(Destination.Group(group)));
        }
        catch (KafkaException e)
        {
            throw new TimeoutException($"Group {group} has no coordinator: {e.Message}", e);
        }
    }

    private PartitionRegistration Registration(string topic, int partition)
    {
        TopicsImage topics = Client.Image.Topics;
        return topics.Partition(new TopicPartition(topic, partition)) ?? throw new InvalidOperationException(Report.NoPartition(topics, topic, partition));
    }

    internal async Task<TopicImage> KnownTopicAsync(string name)
    {
        TopicImage? topic = null;
        await Patience.RetryAsync(() => Task.FromResult(Client.Image.Topics.TryGet(name, out topic) ? null : $"Topic {name} is not known yet"));
        return topic!;
    }
}
