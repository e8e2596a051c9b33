using Compat.Brokers.Fetching;
using Compat.Brokers.Platform;
using Compat.Log.Timing;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Brokers.Sharing;

/// <summary>A ShareFetch that found nothing and waits: for new records, or for some that others give back.</summary>
internal sealed class WaitingShareFetch(ShareReader reader, ShareFetchPlan plan, DeadlineQueue deadlines, BurstWork deferred) : WaitingRead<ShareRead>(deadlines, deferred)
{
    protected override IEnumerable<Partition> FindPartitions()
    {
        foreach (ShareTarget target in plan.Targets)
        {
            if (reader.Find(plan, target, out Partition? partition) == ErrorCode.None)
            {
                yield return partition!;
            }
        }
    }

    protected override ShareRead? Read(bool isOver)
    {
        int found = 0;
        bool hasNews = false;
        foreach (Partition partition in FindPartitions())
        {
            found++;
            hasNews |= reader.HasNews(plan, partition);
        }

        bool isGone = found < PartitionCount;
        if (!isOver && !isGone && !hasNews)
        {
            return null;
        }

        // Whatever was read is the member's by now, so it is answered with, however little it is.
        ShareRead read = reader.Read(plan);
        return isOver || isGone || read.IsUrgent || read.Records > 0 ? read : null;
    }
}
