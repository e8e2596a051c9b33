using Compat.Replication.Metadata;

namespace Compat.Replication.Partitions;

/// <summary>
/// Observes this broker's role in each of its partitions. The methods are called in metadata log order, by one thread at a time,
/// and must be fast. They do nothing by default.
/// </summary>
public interface IPartitionListener
{
    /// <summary>This broker leads a partition in a new leader epoch.</summary>
    void OnLeading(Partition partition)
    {
    }

    /// <summary>This broker no longer leads a partition: another broker does, or the partition is deleted.</summary>
    void OnNotLeading(Partition partition)
    {
    }

    /// <summary><see cref="Partition.IsSuspended"/> has changed within a leader epoch.</summary>
    void OnSuspensionChanged(Partition partition)
    {
    }

    /// <summary>This broker has a replica that it does not lead: the leader, its epoch or the in-sync set changed, or the replica is new.</summary>
    void OnFollowing(Partition partition)
    {
    }

    /// <summary>This broker no longer has a replica of a partition.</summary>
    void OnReplicaRemoved(Partition partition)
    {
    }

    /// <summary>An image has been applied to all partitions.</summary>
    void OnImageApplied(MetadataImage image)
    {
    }
}
