using Compat.Replication.Metadata;

namespace Compat.Brokers.Metrics;

/// <summary>Counts events in the metadata log: elections, ISR changes and commit latency.</summary>
/// <param name="nodeId">This node.</param>
/// <param name="isControllerActive">Whether this node is the active controller. Only that node counts elections, so a cluster's sum is correct.</param>
/// <param name="time">The clock.</param>
internal sealed class MetadataEvents(int nodeId, Func<bool> isControllerActive, TimeProvider time) : IMetadataPublisher
{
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
        bool isElected = after.Leader != before.Leader && after.Leader != PartitionRegistration.NoLeader;
        if (isActive && isElected && !before.Isr.Contains(after.Leader) && !before.EligibleLeaderReplicas.Contains(after.Leader))
        {
            Interlocked.Increment(ref _uncleanElections);
        }

        if (after.Leader == nodeId && after.Isr.Length != before.Isr.Length)
        {
            Interlocked.Increment(ref after.Isr.Length < before.Isr.Length ? ref _isrShrinks : ref _isrExpands);
        }
    }
}
