namespace Compat.Replication.Partitions;

/// <summary>Waits for a change of a partition.</summary>
public interface IPartitionWaiter
{
    /// <summary>
    /// An offset of the log, its settings, the ISR or the leadership changed, or the partition was deleted. Called on the thread that
    /// made the change, without locks held; it must be fast and must not throw. One more call may follow its removal.
    /// </summary>
    void OnChanged(Partition partition);
}
