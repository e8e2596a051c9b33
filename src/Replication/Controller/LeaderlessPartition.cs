using System.Collections.Immutable;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Replication.Controller;

/// <summary>A replicated partition without a leader, of which no replica is known to have all committed records, or of which a replica runs.</summary>
internal sealed record LeaderlessPartition(TopicImage Topic, int Index, PartitionRegistration State, bool HasWholeReplica)
{
    public ReplicaId Id => new(Topic.Id, Index);

    public TopicPartition Name => new(Topic.Name, Index);

    /// <summary>All such partitions of an image.</summary>
    public static List<LeaderlessPartition> FindAll(MetadataImage image) =>
    [
        .. from each in image.Topics.AllPartitions()
           where each.Partition is { Leader: PartitionRegistration.NoLeader, Replicas.Length: > 1 }
           let hasWholeReplica = !image.Cluster.HasNoWholeReplica(each.Partition)
           where !hasWholeReplica || each.Partition.Replicas.Any(image.Cluster.IsActive)
           select new LeaderlessPartition(each.Topic, each.Index, each.Partition, hasWholeReplica),
    ];

    /// <summary>The partition with the state of its brokers.</summary>
    public Vacancy ToVacancy(ClusterImage cluster, BrokerSessions sessions)
    {
        ImmutableArray<int> running = [.. State.Replicas.Where(replica => cluster.MayJoinIsr(State, replica, brokerEpoch: -1))];
        return new Vacancy(State.Replicas, State.Isr, State.EligibleLeaderReplicas, State.LastKnownLeader, running)
        {
            HasWholeReplica = HasWholeReplica,
            Unheard = sessions.SilentSinceOutage,
            Starting = [.. State.Replicas.Where(IsStarting)],
        };

        bool IsStarting(int id) => cluster.TryGetBroker(id, out BrokerRegistration? broker) && broker.Fenced && sessions.Of(id, broker.Epoch) is not null;
    }
}
