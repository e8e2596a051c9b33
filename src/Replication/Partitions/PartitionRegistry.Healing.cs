using Compat.Log.Damage;

namespace Compat.Replication.Partitions;

/// <summary>Takes a damaged follower from its fetcher, and empties it.</summary>
public sealed partial class PartitionRegistry
{
    /// <summary>Stops a follower's fetches until it is emptied or released, or until the leader epoch ends.</summary>
    internal void Hold(Partition partition, int leaderEpoch)
    {
        lock (_gate)
        {
            if (MayEmpty(partition, leaderEpoch))
            {
                partition.IsHeld = true;
                _listeners.ForEach(listener => listener.OnReplicaRemoved(partition));
                _listeners.ForEach(listener => listener.OnImageApplied(_latest));
            }
        }
    }

    /// <summary>Lets a held follower fetch again.</summary>
    internal void Release(Partition partition)
    {
        lock (_gate)
        {
            if (!_isDisposed && partition.IsHeld)
            {
                partition.IsHeld = false;
                _listeners.ForEach(listener => listener.OnFollowing(partition));
                _listeners.ForEach(listener => listener.OnImageApplied(_latest));
            }
        }
    }

    /// <summary>Empties a follower's log, so that it is copied from its start. False if the leader has changed.</summary>
    /// <exception cref="IOException">The device fails or is full.</exception>
    internal bool TryEmpty(Partition partition, int leaderEpoch, OldRecords old = OldRecords.Deleted)
    {
        lock (_gate)
        {
            if (!MayEmpty(partition, leaderEpoch))
            {
                return false;
            }

            // A response to an earlier fetch must not reach the emptied log.
            Hold(partition, leaderEpoch);
            try
            {
                partition.Empty(old);
            }
            finally
            {
                Release(partition);
            }

            return true;
        }
    }

    private bool MayEmpty(Partition partition, int leaderEpoch) => !_isDisposed && partition.LeaderEpoch == leaderEpoch && partition.HasReachedLeader;
}
