namespace Compat.Coordination.Groups.Common;

/// <summary>What the group coordinator counts since it was made. Any thread may read.</summary>
public sealed class GroupCoordinatorMetrics
{
    private long _completedRebalances;
    private long _consumerGroupRebalances;
    private long _shareGroupRebalances;
    private long _streamsGroupRebalances;
    private long _offsetCommits;
    private long _offsetExpirations;
    private long _offsetDeletions;

    /// <summary>Rebalances of classic groups that got an assignment.</summary>
    public long CompletedRebalances => Interlocked.Read(ref _completedRebalances);

    /// <summary>How often members or topics of consumer groups called for another assignment.</summary>
    public long ConsumerGroupRebalances => Interlocked.Read(ref _consumerGroupRebalances);

    /// <summary>How often share groups called for another assignment.</summary>
    public long ShareGroupRebalances => Interlocked.Read(ref _shareGroupRebalances);

    /// <summary>How often members, topics or settings of streams groups called for another assignment.</summary>
    public long StreamsGroupRebalances => Interlocked.Read(ref _streamsGroupRebalances);

    /// <summary>Offsets committed, one for each partition of each commit.</summary>
    public long OffsetCommits => Interlocked.Read(ref _offsetCommits);

    /// <summary>Offsets removed because their retention was over.</summary>
    public long OffsetExpirations => Interlocked.Read(ref _offsetExpirations);

    /// <summary>Offsets removed by request, or with their group or topic.</summary>
    public long OffsetDeletions => Interlocked.Read(ref _offsetDeletions);

    internal void CountShareGroupRebalance() => Interlocked.Increment(ref _shareGroupRebalances);

    internal void CountRebalance() => Interlocked.Increment(ref _completedRebalances);

    internal void CountConsumerGroupRebalance() => Interlocked.Increment(ref _consumerGroupRebalances);

    internal void CountStreamsGroupRebalance() => Interlocked.Increment(ref _streamsGroupRebalances);

    internal void CountCommits(int offsets) => Interlocked.Add(ref _offsetCommits, offsets);

    internal void CountExpirations(int offsets) => Interlocked.Add(ref _offsetExpirations, offsets);

    internal void CountDeletions(int offsets) => Interlocked.Add(ref _offsetDeletions, offsets);
}
