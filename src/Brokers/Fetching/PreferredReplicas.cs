using Compat.Replication.Metadata;
using Compat.Replication.Partitions;

namespace Compat.Brokers.Fetching;

/// <summary>
/// Directs clients to a replica in their own rack (KIP-392), like Kafka's RackAwareReplicaSelector. It prefers the leader, then
/// the in-sync follower with the highest log end offset, then the one that caught up most recently.
/// </summary>
internal sealed class PreferredReplicas(Func<ClusterImage> cluster)
{
    /// <summary>The broker that the client should fetch from; null for this broker.</summary>
    /// <param name="partition">The partition. Only its leader redirects clients.</param>
    /// <param name="fetchOffset">The client's fetch offset.</param>
    /// <param name="rack">The client's rack; empty if it has none.</param>
    public int? Choose(Partition partition, long fetchOffset, string rack)
    {
        if (!MayRedirect(partition, rack))
        {
            return null;
        }

        (int BrokerId, long LogEndOffset, long LastCaughtUpMs)[] near =
            [.. partition.ReadableFollowers(fetchOffset).Where(follower => IsIn(rack, follower.BrokerId))];
        return near.Length == 0 ? null : near.MaxBy(follower => (follower.LogEndOffset, follower.LastCaughtUpMs)).BrokerId;
    }

    /// <summary>Whether an in-sync follower is nearer to the client than this leader. The choice then depends on that follower's progress.</summary>
    public bool MayRedirect(Partition partition, string rack)
    {
        if (rack.Length == 0 || !partition.IsLeader || IsIn(rack, partition.LeaderId))
        {
            return false;
        }

        foreach (int brokerId in partition.InSyncReplicas)
        {
            if (IsIn(rack, brokerId))
            {
                return true;
            }
        }

        return false;
    }

    private bool IsIn(string rack, int brokerId) =>
        cluster().TryGetBroker(brokerId, out BrokerRegistration? broker) && broker.IsActive && broker.Rack == rack;
}
