using Compat.Replication.Partitions;

namespace Compat.Replication.Throttling;

/// <summary>
/// Limits a broker's replication traffic for the replicas in leader.replication.throttled.replicas and follower.replication.throttled.replicas. In-sync replicas are
/// never throttled, because they would drop out of the ISR.
/// </summary>
/// <param name="brokerId">node.id of this broker.</param>
/// <param name="leader">leader.replication.throttled.rate.</param>
/// <param name="follower">follower.replication.throttled.rate.</param>
public sealed class ReplicationThrottle(int brokerId, ReplicationQuota leader, ReplicationQuota follower)
{
    /// <summary>The quota for sending.</summary>
    public ReplicationQuota Leader => leader;

    /// <summary>The quota for fetching.</summary>
    public ReplicationQuota Follower => follower;

    /// <summary>Whether a follower gets no records of a partition until the quota allows more.</summary>
    public bool ThrottlesFollower(Partition partition, int followerId) =>
        IsLeaderThrottled(partition) && !partition.InSyncReplicas.Contains(followerId) && leader.IsExceeded;

    /// <summary>Whether this broker must not fetch a partition until the quota allows more.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="highWatermark">The leader's last reported high watermark. A replica that has reached it is in sync.</param>
    public bool ThrottlesFetch(Partition partition, long highWatermark) =>
        IsFollowerThrottled(partition) && partition.Log.LogEndOffset < highWatermark && follower.IsExceeded;

    /// <summary>Counts the bytes sent to a follower.</summary>
    public void CountSent(Partition partition, long bytes)
    {
        if (IsLeaderThrottled(partition))
        {
            leader.Record(bytes);
        }
    }

    /// <summary>Counts the fetched bytes.</summary>
    public void CountFetched(Partition partition, long bytes)
    {
        if (IsFollowerThrottled(partition))
        {
            follower.Record(bytes);
        }
    }

    private bool IsLeaderThrottled(Partition partition) => partition.Log.Config.LeaderThrottledReplicas.Contains(partition.TopicPartition.Partition, brokerId);

    private bool IsFollowerThrottled(Partition partition) => partition.Log.Config.FollowerThrottledReplicas.Contains(partition.TopicPartition.Partition, brokerId);
}
