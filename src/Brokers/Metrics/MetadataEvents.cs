using Compat.Replication.Metadata;

namespace Compat.Brokers.Metrics;

/// <summary>Counts events in the metadata log: elections, ISR changes and commit latency.</summary>
/// <param name="nodeId">This node.</param>
/// <param name="isControllerActive">Whether this node is the active controller. Only that node counts elections, so a cluster's sum is correct.</param>
/// <param name="time">The clock.</param>
internal sealed class MetadataEvents(int nodeId, Func<bool> isControllerActive, TimeProvider time) : IMetadataPublisher
{
    private const sbyte Recovering = 1;

    private long _uncleanElections;
    private long _isrShrinks;
    private long _isrExpands;
    private long _commits;
    private long _commitMs;

    /// <summary>Leaders that were elected although they may lack acknowledged records.</summary>
    public long UncleanElections => Interlocked.Read(ref _uncleanElections);

    /// <summary>The number of ISR shrinks of partitions led here.</summary>
    public long IsrShrinks => Interlocked.Read(ref _isrShrinks);

    /// <summary>The number of ISR expansions of partitions led here.</summary>
    public long IsrExpands => Interlocked.Read(ref _isrExpands);

    /// <summary>Changes of the metadata that this node has committed as the active controller.</summary>
    public long Commits => Interlocked.Read(ref _commits);

    /// <summary>Their total time in milliseconds from the append until they were applied here.</summary>
    public long CommitMs => Interlocked.Read(ref _commitMs);

    /// <inheritdoc/>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        bool isActive = isControllerActive();
        if (isActive)
        {
            Interlocked.Increment(ref _commits);
            Interlocked.Add(ref _commitMs, Math.Max(0, time.GetUtcNow().ToUnixTimeMilliseconds() - image.Provenance.LastContainedLogTimeMs));
        }

        foreach (TopicDelta topic in delta.Topics?.Changed ?? [])
        {
            foreach ((int index, PartitionRegistration after) in topic.ChangedPartitions)
            {
                if (topic.Before?.Partition(index) is { } before)
                {
                    Count(before, after, isActive);
                }
            }
        }
    }

    private void Count(PartitionRegistration before, PartitionRegistration after, bool isActive)
    {
        if (isActive && IsUncleanElection(before, after))
        {
            Interlocked.Increment(ref _uncleanElections);
        }

        if (after.Leader != nodeId)
        {
            return;
        }

        // A replica that a reassignment removes has not fallen behind.
        if (before.Isr.Except(after.Isr).Any(replica => after.Replicas.Contains(replica)))
        {
            Interlocked.Increment(ref _isrShrinks);
        }

        if (after.Isr.Except(before.Isr).Any())
        {
            Interlocked.Increment(ref _isrExpands);
        }
    }

    // The previous ISR is not enough, because a reassignment adds a replica to the ISR and elects it in one record (KAFKA-19212).
    // The recovery state is not enough either, because it can remain from an earlier election.
    private static bool IsUncleanElection(PartitionRegistration before, PartitionRegistration after) =>
        after is { LeaderRecoveryState: Recovering, Leader: not PartitionRegistration.NoLeader }
        && after.Leader != before.Leader
        && !before.Isr.Contains(after.Leader)
        && !before.EligibleLeaderReplicas.Contains(after.Leader);
}
