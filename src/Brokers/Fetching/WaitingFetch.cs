using Compat.Log.Timing;
using Compat.Platform.Processes;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Brokers.Fetching;

/// <summary>A Fetch that found too little and waits.</summary>
internal sealed class WaitingFetch(FetchReader reader, FetchContext session, FetchPlan plan, DeadlineQueue deadlines, BurstWork deferredWork)
    : WaitingRead<FetchRead>(deadlines, deferredWork)
{
    // Without a minimum, the first record ends the wait. A follower's throttle changes without a notification.
    private readonly AvailableBytes? _available = plan is { MinBytes: > 1, Replica: null } ? new AvailableBytes(reader, plan) : null;

    /// <summary>The plan with all partitions of the session, for an explanation of the wait.</summary>
    public FetchPlan Describe() => plan with { Targets = session.ListAllTargets() };

    protected override void WatchActivated() => session.Extend(this);

    protected override IEnumerable<Partition> FindPartitions()
    {
        foreach (FetchTarget target in plan.Targets)
        {
            if (reader.Find(plan, target, out Partition? partition) == ErrorCode.None)
            {
                yield return partition!;
            }
        }
    }

    protected override void Note(Partition partition)
    {
        base.Note(partition);
        _available?.Invalidate(partition);
    }

    protected override FetchRead? Read(bool isOver)
    {
        if (!isOver && !HasDelays && _available?.MayEndWait() == false)
        {
            return null;
        }

        (bool hasNews, bool isGone) = InspectPartitions();
        if (!isOver && !isGone && !hasNews)
        {
            return null;
        }

        // Enough stored bytes end the wait of an old version, even if its messages are smaller.
        int minBytes = plan.ApiVersion < LegacyFetch.FirstWithBatches && _available?.MayEndWait() == true ? 1 : plan.MinBytes;
        FetchRead read = reader.Read(plan, isArrival: false);
        if (isOver || isGone || read.IsUrgent || HasNewDamage(read.Damaged) || read.Bytes >= minBytes)
        {
            return read;
        }

        read.Dispose();
        return null;
    }

    /// <summary>Whether any partition has something to return, and whether one has left this broker.</summary>
    private (bool HasNews, bool IsGone) InspectPartitions()
    {
        bool hasNews = false;
        int found = 0;
        for (int i = 0; i < plan.Targets.Count; i++)
        {
            FetchTarget target = plan.Targets[i];
            if (reader.Find(plan, target, out Partition? partition) == ErrorCode.None)
            {
                found++;
                hasNews |= Damaged?.Contains(partition!) == true
                    ? FetchReader.HasLeaderChanged(plan, target, partition!)
                    : FetchReader.HasNews(plan, target, partition!);
            }
        }

        return (hasNews, found < PartitionCount);
    }
}
