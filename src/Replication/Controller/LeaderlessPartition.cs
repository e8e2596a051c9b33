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

    /// <summary>
    /// The last leader, if the partition returns to it unless another replica has more. It is null if that replica is known to have lost
    /// records, because each other replica may then be the best.
    /// </summary>
    public int? FindUndamagedLeader(List<LogReport> reports)
    {
        if (State is not { Isr: [], EligibleLeaderReplicas: [], LastKnownLeader: { } leader })
        {
            return null;
        }

        bool isDamaged = State.DirectoryOf(leader) == DirectoryIds.Lost || reports.Exists(report => report.BrokerId == leader && report.Log.MayLackRecords);
        return isDamaged ? null : leader;
    }
}
