using Compat.Replication.Metadata;

namespace Compat.Replication.Controller;

/// <summary>The latest answers of the replicas whose partitions have no leader. Immutable.</summary>
internal sealed class LogReports(IReadOnlyDictionary<ReplicaId, List<LogReport>> byPartition)
{
    public static LogReports None => field ??= new(new Dictionary<ReplicaId, List<LogReport>>());

    /// <summary>The answers that still hold, in the order of the replicas. A restart of the broker or an election makes an answer void.</summary>
    public List<LogReport> Of(ReplicaId id, PartitionRegistration partition, ClusterImage cluster) =>
    [
        .. from report in byPartition.GetValueOrDefault(id) ?? []
           where partition.Replicas.Contains(report.BrokerId) && report.Log.LeaderEpoch == partition.LeaderEpoch
           where cluster.BrokerInEpoch(report.BrokerId, report.BrokerEpoch) is { IsActive: true }
           orderby partition.Replicas.IndexOf(report.BrokerId)
           select report,
    ];
}
