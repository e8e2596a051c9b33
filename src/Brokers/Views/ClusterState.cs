using Compat.Coordination.Groups;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;

namespace Compat.Brokers.Views;

/// <summary>The metadata, and the replicas, groups and transactions of one node. It is collected once for all metrics of a scrape.</summary>
internal sealed class ClusterState
{
    public ClusterState(int nodeId, MetadataImage image, PartitionRegistry partitions)
    {
        Features = image.Features;
        MetadataOffset = image.Provenance.LastContainedOffset;
        Traffic = partitions.SumCounters();
        Brokers = [.. image.Cluster.Brokers.Values.Where(broker => !broker.Fenced)];
        FencedBrokerCount = image.Cluster.Brokers.Count - Brokers.Length;
        Topics = [.. image.Topics.ById.Values.OrderBy(topic => topic.Name, StringComparer.Ordinal).Select(topic => new TopicState(topic, partitions))];
        Led = [.. Partitions.Where(partition => partition.Replica is { IsLeader: true })];
        LocalCount = Partitions.Count(partition => partition.Replica is not null);
        OfflineReplicaCount = Math.Max(
            0,
            Partitions.Count(partition => partition.Registration.Replicas.Contains(nodeId))
                - Partitions.Count(partition => partition.Replica is { Log.IsFailed: false }));
    }

    /// <summary>The last offset of the metadata log that this node has applied.</summary>
    public long MetadataOffset { get; }

    /// <summary>The unfenced brokers.</summary>
    public BrokerRegistration[] Brokers { get; }

    /// <summary>The number of fenced brokers.</summary>
    public int FencedBrokerCount { get; }

    /// <summary>All topics by name.</summary>
    public TopicState[] Topics { get; }

    /// <summary>All partitions by topic and index.</summary>
    public IEnumerable<PartitionState> Partitions => Topics.SelectMany(topic => topic.Partitions);

    /// <summary>How many partitions have a replica on this broker.</summary>
    public int LocalCount { get; }

    /// <summary>The partitions that this broker leads.</summary>
    public PartitionState[] Led { get; }

    /// <summary>Replicas of this broker whose log cannot be used.</summary>
    public int OfflineReplicaCount { get; }

    /// <summary>This broker's traffic since its start.</summary>
    public (PartitionCounters Total, Dictionary<string, PartitionCounters> ByTopic) Traffic { get; }

    /// <summary>The groups that this broker coordinates, and their committed offsets.</summary>
    public required GroupCoordinatorSnapshot Groups { get; init; }

    /// <summary>The ends of the partitions for which those groups have committed offsets.</summary>
    public required PartitionEnds Ends { get; init; }

    /// <summary>The lag of the share groups that this broker coordinates.</summary>
    public required IReadOnlyList<GroupPartitionValue> ShareLags { get; init; }

    /// <summary>How many transactional ids this broker coordinates, by the state of their transaction.</summary>
    public required IReadOnlyDictionary<string, int> Transactions { get; init; }

    /// <summary>The features of the cluster and their levels.</summary>
    public FeaturesImage Features { get; }
}

/// <summary>A group's offset or lag in one partition; null if it is unknown.</summary>
internal sealed record GroupPartitionValue(string GroupId, string Topic, int Partition, long? Value);

/// <summary>A snapshot of a topic.</summary>
internal sealed class TopicState(TopicImage topic, PartitionRegistry partitions)
{
    public string Name => topic.Name;

    public PartitionState[] Partitions { get; } =
    [
        .. topic.Partitions.Select((registration, index) =>
            new PartitionState(topic.Name, index, registration, partitions.TryGet(topic.Id, index, out Partition? replica) ? replica : null)),
    ];
}

/// <summary>A snapshot of a partition.</summary>
/// <param name="Topic">The name of its topic.</param>
/// <param name="Index">Its number in the topic.</param>
/// <param name="Registration">Its entry in the metadata.</param>
/// <param name="Replica">The replica on this broker, which knows offsets; null if there is none.</param>
internal sealed record PartitionState(string Topic, int Index, PartitionRegistration Registration, Partition? Replica)
{
    public bool HasLeader => Registration.Leader != PartitionRegistration.NoLeader;

    public bool IsLedByPreferredReplica => Registration.Leader == Registration.Replicas[0];

    /// <summary>The ISR size. A local leader knows of a change before the metadata does.</summary>
    public int InSyncCount => Replica?.InSyncReplicas.Length ?? Registration.Isr.Length;

    public int ReplicaCount => (Replica?.Registration ?? Registration).Replicas.Length;

    public bool IsUnderReplicated => InSyncCount < ReplicaCount;

    /// <summary>Whether the ISR is smaller than the replication factor, which excludes the replicas that a reassignment is adding.</summary>
    public bool IsBelowReplicationFactor => InSyncCount < ReplicaCount - (Replica?.Registration ?? Registration).AddingReplicas.Length;

    /// <summary>The ISR size minus min.insync.replicas, which is capped at the replica count. It needs a local replica.</summary>
    public int SpareInSyncCount => InSyncCount - Math.Min(Replica!.Log.Config.MinInsyncReplicas, ReplicaCount);

    /// <summary>The offsets between the last stable offset and the high watermark. Only for a partition with a replica here.</summary>
    public long UnstableCount => Math.Max(0, Replica!.Log.HighWatermark - Replica.Log.LastStableOffset);
}
