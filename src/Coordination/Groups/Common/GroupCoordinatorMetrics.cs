namespace Compat.Coordination.Groups.Common;

/// <summary>The group coordinator's counters. Any thread may read them.</summary>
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

    /// <summary>Rebalances of consumer groups, caused by changes of members or topics.</summary>
    public long ConsumerGroupRebalances => Interlocked.Read(ref _consumerGroupRebalances);

    /// <summary>Rebalances of share groups.</summary>
    public long ShareGroupRebalances => Interlocked.Read(ref _shareGroupRebalances);

    /// <summary>Rebalances of streams groups, caused by changes of members, topics or settings.</summary>
    public long StreamsGroupRebalances => Interlocked.Read(ref _streamsGroupRebalances);

    /// <summary>Offsets committed, one for each partition of each commit.</summary>
    public long OffsetCommits => Interlocked.Read(ref _offsetCommits);

    /// <summary>Offsets removed because their retention expired.</summary>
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
