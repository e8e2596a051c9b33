using Compat.Replication.Partitions;

namespace Compat.Brokers.Fetching;

/// <summary>A waiting fetch, as its session and the console see it.</summary>
internal interface IWaitingRead : IPartitionWaiter
{
    /// <summary>The partitions in which the first read found <see cref="LastingDamage"/>; usually null. Their records do not cause another read.</summary>
    IReadOnlySet<Partition>? Damaged { get; }

    /// <summary>Waits for one more partition. Only the read's own check may call this.</summary>
    void Watch(Partition partition);

    /// <summary>Ends the wait with the data that is available.</summary>
    void End();
}
