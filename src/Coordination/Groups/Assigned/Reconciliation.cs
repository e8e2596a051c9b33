using Compat.Coordination.Groups.Common;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>
/// Leads one member from what it has to what it is to have, a step a heartbeat: it gives up first, and gets what others have given up. Pure.
/// </summary>
internal static class Reconciliation
{
    /// <summary>The next step; the same object when the member has to do something first.</summary>
    /// <param name="has">What the member has.</param>
    /// <param name="targetEpoch">The epoch of the target.</param>
    /// <param name="target">What it is to have.</param>
    /// <param name="untaken">What it was given and has never said that it has.</param>
    /// <param name="report">What it says that it has.</param>
    /// <param name="isFree">Whether no other member has a partition.</param>
    public static Holding<TKey> Next<TKey>(
        Holding<TKey> has, int targetEpoch, PartitionSet<TKey> target, PartitionSet<TKey> untaken, in OwnedReport<TKey> report, Func<TKey, int, bool> isFree)
        where TKey : IComparable<TKey>, IEquatable<TKey>
    {
        bool wasRevoking = has.State == MemberState.Revoking;
        if (wasRevoking && !report.IsWithout(has.Revoking))
        {
            return has;
        }

        PartitionSet<TKey> kept = has.Assigned.Intersect(target);
        PartitionSet<TKey> lost = has.Assigned.Except(target);
        if (!lost.IsEmpty && !(report.IsFinal && report.IsWithout(lost)))
        {
            if (!lost.Intersect(untaken).IsEmpty || (report.Owned is { } owned && !lost.Except(owned).IsEmpty))
            {
                // The member may be taking them at this moment, or the answer that gave them was lost. Either way it takes them first, and then gives
                // them up. Otherwise a report without them could mean both, and if they counted as free, it and their next owner would both read them.
                return wasRevoking ? has with { State = MemberState.Waiting, Revoking = PartitionSet<TKey>.Empty } : has;
            }

            return has with { State = MemberState.Revoking, Assigned = kept, Revoking = lost };
        }

        PartitionSet<TKey> missing = target.Except(kept);
        PartitionSet<TKey> free = missing.Where(isFree);
        return new Holding<TKey>(
            targetEpoch,
            has.Epoch == targetEpoch ? has.PreviousEpoch : has.Epoch,
            free.PartitionCount == missing.PartitionCount ? MemberState.Stable : MemberState.Waiting,
            kept.Union(free),
            PartitionSet<TKey>.Empty);
    }
}
