using Compat.Replication.Partitions;

namespace Compat.Brokers.Fetching;

/// <summary>A waiting fetch, as its session sees it.</summary>
internal interface IWaitingRead : IPartitionWaiter
{
    /// <summary>Waits for one more partition. Only the read's own check may call this.</summary>
    void Watch(Partition partition);

    /// <summary>Ends the wait with the data that is available.</summary>
    void End();
}
