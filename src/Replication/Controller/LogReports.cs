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

    /// <summary>The best of some logs; null if no replica has one.</summary>
    /// <param name="reports">The answers.</param>
    /// <param name="lastLeader">The replica that led last, if that is known.</param>
    public static LogReport? FindBest(List<LogReport> reports, int? lastLeader)
    {
        LogReport? trusted = reports.Find(report => report.BrokerId == lastLeader && !report.Log.MayLackRecords);
        LogReport? best = trusted;
        foreach (LogReport report in reports.Where(report => report.HasLog))
        {
            if (best is null || report.IsBetterThan(best, isOtherTrusted: ReferenceEquals(best, trusted)))
            {
                best = report;
            }
        }

        return best;
    }

    /// <summary>
    /// The best log of some eligible replicas, or another log that continues it; null if none of them has answered. They should have all
    /// committed records, so a damaged log wins only if it has committed more.
    /// </summary>
    /// <param name="eligible">The eligible replicas without known damage.</param>
    /// <param name="reports">The answers of all replicas.</param>
    /// <param name="lastLeader">The replica that led last, if that is known.</param>
    public static LogReport? FindBestBeside(int[] eligible, List<LogReport> reports, int? lastLeader)
    {
        if (FindBest(reports.FindAll(report => eligible.Contains(report.BrokerId)), lastLeader) is not { } trusted)
        {
            return null;
        }

        List<LogReport> better = reports.FindAll(report =>
            report.IsBetterThan(trusted, isOtherTrusted: true) && (!report.Log.MayLackRecords || report.Log.HighWatermark > trusted.Log.EndOffset));
        return FindBest(better, lastLeader: null) ?? trusted;
    }
}
