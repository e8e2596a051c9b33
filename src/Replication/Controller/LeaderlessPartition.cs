using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Replication.Controller;

/// <summary>A replicated partition without a leader, of which no replica is known to have all committed records.</summary>
internal sealed record LeaderlessPartition(TopicImage Topic, int Index, PartitionRegistration State)
{
    public ReplicaId Id => new(Topic.Id, Index);

    public TopicPartition Name => new(Topic.Name, Index);

    /// <summary>All such partitions of an image.</summary>
    public static List<LeaderlessPartition> FindAll(MetadataImage image) =>
    [
        .. from each in image.Topics.AllPartitions()
           where image.Cluster.HasNoWholeReplica(each.Partition)
           select new LeaderlessPartition(each.Topic, each.Index, each.Partition),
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
