using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

using Ongoing = Compat.Wire.Messages.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;

namespace Compat.Client.Admin;

/// <summary>A registered broker. It does not run if it is fenced.</summary>
public sealed record BrokerLayout(int Id, bool IsRunning, string? Rack);

/// <summary>The replicas of a partition. Its leader is negative if there is none.</summary>
public sealed record PartitionLayout(TopicPartition Partition, int Leader, IReadOnlyList<int> Replicas, IReadOnlyList<int> Isr)
{
    /// <summary>The replicas that a reassignment adds.</summary>
    public IReadOnlyList<int> Adding { get; init; } = [];

    /// <summary>The replicas that a reassignment removes.</summary>
    public IReadOnlyList<int> Removing { get; init; } = [];

    /// <summary>Whether a reassignment is in progress.</summary>
    public bool IsMoving => Adding.Count + Removing.Count > 0;

    /// <summary>The replicas after that reassignment.</summary>
    public IEnumerable<int> Target => Replicas.Except(Removing);

    /// <summary>The replicas that should be in sync and are not. One that is being added is expected to be behind.</summary>
    public IEnumerable<int> Lagging => Replicas.Except(Isr).Except(Adding);
}

/// <summary>Where a cluster's replicas are.</summary>
/// <param name="Brokers">The registered brokers.</param>
/// <param name="Partitions">The partitions.</param>
/// <param name="Quorum">The controllers; null if no active one has answered.</param>
public sealed record ClusterLayout(IReadOnlyList<BrokerLayout> Brokers, IReadOnlyList<PartitionLayout> Partitions, QuorumLayout? Quorum)
{
    private const short FirstWithFencedBrokers = 2;

    /// <summary>The brokers that are not fenced.</summary>
    public IEnumerable<BrokerLayout> Running => Brokers.Where(broker => broker.IsRunning);

    /// <summary>Reads it from one broker. It needs Kafka 4.0 and the right to describe the cluster, and has the topics that the user may describe.</summary>
    public static async Task<ClusterLayout> ReadAsync(KafkaClient client, CancellationToken cancellation)
    {
        QuorumLayout? quorum = await ReadQuorumAsync(client, cancellation);
        PeerRequest<DescribeClusterResponse> request = client.Request(new DescribeClusterRequest { IncludeFencedBrokers = true }, FirstWithFencedBrokers);
        DescribeClusterResponse cluster = await client.SendAsync(Destination.Any, request, errorOf: null, cancellation);
        KafkaException.ThrowIfError(cluster.ErrorCode, "the brokers cannot be listed", cluster.ErrorMessage);

        // A reassignment may begin or end between two requests. Without a controller, none does.
        Dictionary<TopicPartition, Ongoing> before = quorum is null ? [] : await ListMovesAsync(client, cancellation);
        List<TopicMetadata> topics = await client.DescribeTopicsAsync(null, cancellation);
        Dictionary<TopicPartition, Ongoing> after = quorum is null ? [] : await ListMovesAsync(client, cancellation);
        IEnumerable<PartitionLayout> partitions =
            from topic in topics.OrderBy(topic => topic.Name, StringComparer.Ordinal)
            from each in topic.Partitions
            let partition = new TopicPartition(topic.Name, each.PartitionIndex)
            select WithMove(new(partition, each.LeaderId, each.ReplicaNodes, each.IsrNodes), after.GetValueOrDefault(partition) ?? before.GetValueOrDefault(partition));
        IEnumerable<BrokerLayout> brokers = cluster.Brokers.Select(broker => new BrokerLayout(broker.BrokerId, !broker.IsFenced, broker.Rack));
        return new ClusterLayout([.. brokers.OrderBy(broker => broker.Id)], [.. partitions], quorum);
    }

    private static PartitionLayout WithMove(PartitionLayout partition, Ongoing? move) =>
        move is null ? partition : partition with { Adding = move.AddingReplicas, Removing = move.RemovingReplicas };

    private static async Task<QuorumLayout?> ReadQuorumAsync(KafkaClient client, CancellationToken cancellation)
    {
        DescribeQuorumResponse response;
        try
        {
            response = await client.SendOnceAsync(Destination.Any, QuorumLayout.Request, errorOf: null, cancellation);
        }
        catch (KafkaException e) when (e.Error.IsRetriable())
        {
            return null;
        }

        if (response.ErrorCode == ErrorCode.ClusterAuthorizationFailed)
        {
            throw new KafkaException(response.ErrorCode, "this user lacks the right Describe on the cluster");
        }

        return QuorumLayout.Of(response);
    }

    private static async Task<Dictionary<TopicPartition, Ongoing>> ListMovesAsync(KafkaClient client, CancellationToken cancellation)
    {
        PeerRequest<ListPartitionReassignmentsResponse> request = client.Request(new ListPartitionReassignmentsRequest { TimeoutMs = client.RequestTimeoutMs });
        ListPartitionReassignmentsResponse response = await client.SendAsync(Destination.Any, request, each => each.ErrorCode, cancellation);
        KafkaException.ThrowIfError(response.ErrorCode, "the reassignments cannot be listed", response.ErrorMessage);
        return response.Topics
            .SelectMany(topic => topic.Partitions, (topic, move) => (Partition: new TopicPartition(topic.Name, move.PartitionIndex), Move: move))
            .ToDictionary(each => each.Partition, each => each.Move);
    }
}
