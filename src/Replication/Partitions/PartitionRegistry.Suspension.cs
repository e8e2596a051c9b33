namespace Compat.Replication.Partitions;

/// <content>The leaderships that <see cref="IsolationMonitor"/> suspends.</content>
public sealed partial class PartitionRegistry
{
    private volatile bool _hasSuspended;

    /// <summary>Whether this broker has suspended its leadership of a partition.</summary>
    public bool IsSuspended(string topic, int index) =>
        _hasSuspended && TryGet(topic, index, out Partition? partition) && partition.IsSuspended;

    /// <summary>Suspends the leaderships that match, and resumes all others. Returns how many are suspended.</summary>
    internal int SuspendLeaders(Func<Partition, bool> mustSuspend)
    {
        lock (_gate)
        {
            int suspended = 0;
            _hasSuspended = true;
            foreach (Partition partition in All.Where(partition => partition.IsLeader))
            {
                bool isSuspended = mustSuspend(partition);
                if (isSuspended != partition.IsSuspended)
                {
                    partition.SetSuspended(isSuspended);
                    _listeners.ForEach(listener => listener.OnSuspensionChanged(partition));
                }
                if (isSuspended)
                {
                    suspended++;
                }
            }
            _hasSuspended = suspended > 0;
            return suspended;
        }
    }
}
