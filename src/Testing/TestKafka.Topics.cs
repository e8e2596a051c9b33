using Compat.Client.Peers;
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

    /// <summary>The broker that decides for the cluster.</summary>
    /// <exception cref="InvalidOperationException">There is none at present.</exception>
    public KafkaBroker Controller =>
        Brokers.FirstOrDefault(broker => broker.Awake is { Parts.Controller.IsActive: true }) ?? throw new InvalidOperationException("No controller is elected.");

    /// <summary>
    /// Creates a topic. Without it clients create topics by using them, with <c>num.partitions</c> partitions and <c>default.replication.factor</c>
    /// replicas.
    /// </summary>
    /// <param name="name">The name.</param>
    /// <param name="partitions">How many partitions it has.</param>
    /// <param name="replicas">How many brokers have a copy of each; as many as there are, and three at most, unless it is said.</param>
    /// <param name="settings">Settings by Kafka's names, for example <c>cleanup.policy</c>.</param>
    /// <exception cref="ArgumentException">Kafka refuses the topic.</exception>
    public async Task CreateTopicAsync(string name, int partitions = 1, int? replicas = null, IReadOnlyDictionary<string, string>? settings = null)
    {
        var request = new CreateTopicsRequest
        {
            Topics =
            [
                new()
                {
                    Name = name,
                    NumPartitions = partitions,
                    ReplicationFactor = (short)(replicas ?? Math.Min(Brokers.Count, 3)),
                    Configs = [.. (settings ?? new Dictionary<string, string>()).Select(setting => new CreateTopicsRequest.CreatableTopicConfig { Name = setting.Key, Value = setting.Value })],
                },
            ],
        };
        using PeerAnswer<CreateTopicsResponse> answer = await Client.AskAnyAsync(request);
        CreateTopicsResponse.CreatableTopicResult created = answer.Response.Topics[0];
        if (created.ErrorCode != ErrorCode.None)
        {
            throw new ArgumentException($"Topic {name} cannot be created: {created.ErrorMessage ?? ErrorCodes.Message(created.ErrorCode)}", nameof(name));
        }

        // Whichever broker a client asks next knows of it.
        TopicImage topic = await KnownTopicAsync(name);
        await Task.WhenAll(Brokers.Select(broker => broker is { Awake: { } awake, IsIsolated: false }
            ? awake.Parts.Loader.WaitUntilAsync(image => image.Topics.TryGet(topic.Id, out _)).AsTask()
            : Task.CompletedTask));
    }

    /// <summary>The broker that leads a partition.</summary>
    /// <exception cref="InvalidOperationException">The partition does not exist, or nobody leads it.</exception>
    public KafkaBroker LeaderOf(string topic, int partition = 0)
    {
        PartitionRegistration registration = Registration(topic, partition);
        return registration.Leader == PartitionRegistration.NoLeader
            ? throw new InvalidOperationException($"Nobody leads {topic}-{partition}.")
            : Broker(registration.Leader);
    }

    /// <summary>How many partitions a topic has; 0 if it does not exist.</summary>
    public int PartitionsOf(string topic) => Client.Image.Topics.TryGet(topic, out TopicImage? image) ? image.Partitions.Length : 0;

    /// <summary>The offset that the next record of a partition gets; markers of transactions have offsets too. 0 if the partition does not exist or has no leader.</summary>
    public long EndOf(string topic, int partition = 0) =>
        Client.Image.Topics.TryGet(topic, out TopicImage? image) && image.Partition(partition) is { Leader: not PartitionRegistration.NoLeader } registration
            && Broker(registration.Leader).Awake is { } leader && leader.Parts.Partitions.TryGet(image.Id, partition, out Partition? replica)
            ? replica.HighWatermark : 0;

    /// <summary>The log of each partition at its leader; null while one has none that runs, or the topic does not exist.</summary>
    internal IReadOnlyList<PartitionLog>? LogsOf(string topic)
    {
        if (Client.LatestImage is not { } metadata || !metadata.Topics.TryGet(topic, out TopicImage? image))
        {
            return null;
        }

        PartitionLog[] logs = [.. Enumerable.Range(0, image.Partitions.Length).Select(partition => LogOf(image, partition)).OfType<PartitionLog>()];
        return logs.Length == image.Partitions.Length ? logs : null;
    }

    private PartitionLog? LogOf(TopicImage topic, int partition) =>
        topic.Partitions[partition].Leader is not PartitionRegistration.NoLeader and var leader && Broker(leader).Awake is { } broker
            && broker.Parts.Partitions.TryGet(topic.Id, partition, out Partition? replica) ? replica.Log : null;

    /// <summary>Makes a broker the leader of a partition, with a copy if it has none. Clients learn it as they do from any Kafka.</summary>
    /// <exception cref="InvalidOperationException">The partition does not exist, or the broker is not running.</exception>
    public async Task MoveLeaderAsync(string topic, int partition, KafkaBroker to)
    {
        if (!to.IsRunning)
        {
            throw new InvalidOperationException($"Broker {to.Id} is not running.");
        }

        List<int> replicas = [to.Id, .. Registration(topic, partition).Replicas.Where(replica => replica != to.Id)];
        int count = Registration(topic, partition).Replicas.Length;
        await ClusterClient.RetryAsync(async () =>
        {
            var request = new AlterPartitionReassignmentsRequest
            {
                Topics = [new() { Name = topic, Partitions = [new() { PartitionIndex = partition, Replicas = [.. replicas.Take(count)] }] }],
            };
            using PeerAnswer<AlterPartitionReassignmentsResponse> answer = await Client.AskAnyAsync(request);

            // A controller that has no successor yet refuses the whole of it, and names no partition.
            (ErrorCode error, string? message) = answer.Response.Responses is [{ Partitions: [var moved] }]
                ? (moved.ErrorCode, moved.ErrorMessage)
                : (answer.Response.ErrorCode, answer.Response.ErrorMessage);
            return error == ErrorCode.None ? null : $"{topic}-{partition} cannot be moved: {message ?? error.ToString()}";
        });
        await ClusterClient.RetryAsync(async () =>
        {
            var request = new ElectLeadersRequest { ElectionType = PreferredElection, TopicPartitions = [new() { Topic = topic, Partitions = [partition] }] };
            using PeerAnswer<ElectLeadersResponse> answer = await Client.AskAnyAsync(request);
            return Registration(topic, partition).Leader == to.Id ? null : $"{topic}-{partition} is still led by broker {Registration(topic, partition).Leader} and not by {to.Id}";
        });
    }

    /// <summary>Finds the broker that coordinates a consumer group.</summary>
    public async Task<KafkaBroker> FindCoordinatorAsync(string group)
    {
        int coordinator = -1;
        await ClusterClient.RetryAsync(async () =>
        {
            using PeerAnswer<FindCoordinatorResponse> answer = await Client.AskAnyAsync(new FindCoordinatorRequest { CoordinatorKeys = [group] });
            FindCoordinatorResponse.Coordinator found = answer.Response.Coordinators[0];
            coordinator = found.NodeId;
            return found.ErrorCode == ErrorCode.None ? null : $"Group {group} has no coordinator: {found.ErrorCode}";
        });
        return Broker(coordinator);
    }

    private PartitionRegistration Registration(string topic, int partition)
    {
        TopicsImage topics = Client.Image.Topics;
        return topics.Partition(new TopicPartition(topic, partition)) ?? throw new InvalidOperationException(Report.NoPartition(topics, topic, partition));
    }

    private async Task<TopicImage> KnownTopicAsync(string name)
    {
        TopicImage? topic = null;
        await ClusterClient.RetryAsync(() => Task.FromResult(Client.Image.Topics.TryGet(name, out topic) ? null : $"Topic {name} is not known yet"));
        return topic!;
    }
}
