using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Replication.Controller;

/// <summary>Turns chosen replicas into registrations of new partitions.</summary>
internal static class PartitionAssignments
{
    /// <summary>Validates replicas that a client chose. It returns the message for INVALID_REPLICA_ASSIGNMENT, or null if they are valid.</summary>
    /// <param name="cluster">The brokers.</param>
    /// <param name="replicas">The chosen replicas.</param>
    /// <param name="expectedCount">The number that the other partitions have, or null for the first.</param>
    /// <param name="present">The brokers that have the partition already. They may keep it although they are cordoned.</param>
    public static string? ProblemWith(ClusterImage cluster, IReadOnlyList<int> replicas, int? expectedCount, IReadOnlyList<int>? present = null)
    {
        if (replicas.Count == 0)
        {
            return "The manual partition assignment includes an empty replica list.";
        }
        int previous = -1;
        foreach (int broker in replicas.Order())
        {
            if (!cluster.Brokers.ContainsKey(broker))
            {
                return $"The manual partition assignment includes broker {broker}, but no such broker is registered.";
            }
            if (!cluster.Brokers[broker].TakesReplicas && present?.Contains(broker) != true)
            {
                return $"The manual partition assignment includes broker {broker}, but all its log directories are cordoned.";
            }
            if (broker == previous)
            {
                return $"The manual partition assignment includes the broker {broker} more than once.";
            }
            previous = broker;
        }
        return expectedCount is { } count && replicas.Count != count
            ? $"The manual partition assignment includes a partition with {replicas.Count} replica(s), but this is not "
                + $"consistent with previous partitions, which have {count} replica(s)."
            : null;
    }

    /// <summary>The registration of a new partition. At least one of its brokers must be active.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="topic">The name of the partition's topic.</param>
    /// <param name="replicas">The brokers.</param>
    /// <param name="targetReplicationFactor">The replication factor to reach once there are enough brokers; 0 for no target.</param>
    public static PartitionRegistration Register(ControllerTurn turn, string topic, IReadOnlyList<int> replicas, short targetReplicationFactor)
    {
        ClusterImage cluster = turn.Image.Cluster;
        int[] isr = [.. replicas.Where(cluster.IsActive)];
        return new PartitionRegistration
        {
            Replicas = [.. replicas],
            Directories = [.. replicas.Select(replica => DefaultDirectory(cluster, replica))],
            Isr = [.. isr],
            Leader = isr[0],
            LeaderEpoch = turn.Image.FirstLeaderEpochs.Of(topic),
            PartitionEpoch = 0,
            TargetReplicationFactor = targetReplicationFactor,
        };
    }

    /// <summary>The directory of a new replica. It is known if the broker has only one; otherwise the broker reports it later.</summary>
    public static Uuid DefaultDirectory(ClusterImage cluster, int brokerId) =>
        !cluster.TryGetBroker(brokerId, out BrokerRegistration? broker) ? DirectoryIds.Unassigned
        : broker.Directories.Length switch
        {
            0 => DirectoryIds.Migrating,
            1 => broker.Directories[0],
            _ => DirectoryIds.Unassigned,
        };
}
