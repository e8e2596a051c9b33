using Compat.Brokers.Fetching;
using Compat.Log.Timing;
using Compat.Platform.Processes;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Brokers.Sharing;

/// <summary>A ShareFetch that found no records and waits for new or released ones.</summary>
internal sealed class WaitingShareFetch(ShareReader reader, ShareFetchPlan plan, DeadlineQueue deadlines, BurstWork deferred) : WaitingRead<ShareRead>(deadlines, deferred)
{
    protected override void WatchActivated() => plan.Session.Extend(plan.Targets, this);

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
            hasNews |= Damaged?.Contains(partition) != true && reader.HasNews(plan, partition);
        }

        bool isGone = found < PartitionCount;
        if (!isOver && !isGone && !hasNews)
        {
            return null;
        }

        // The read acquires its records for the member, so they must be sent, however few they are.
        ShareRead read = reader.Read(plan);
        return isOver || isGone || read.IsUrgent || HasNewDamage(read.Damaged) || read.Records > 0 ? read : null;
    }
}
