using Compat.Coordination.Groups.Common;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>Moves a member towards its target, one step per heartbeat. It revokes partitions first, then gets those that others have revoked. Pure.</summary>
internal static class Reconciliation
{
    /// <summary>The next step; the same object if the member must act first.</summary>
    /// <param name="has">The member's current assignment.</param>
    /// <param name="targetEpoch">The epoch of the target.</param>
    /// <param name="target">Its target assignment.</param>
    /// <param name="untaken">The assigned partitions that it has never confirmed.</param>
    /// <param name="report">The partitions that it reports as owned.</param>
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
                // The member may be taking them right now, or the response that assigned them was lost. It must confirm them before it revokes them. Otherwise a report
                // without them is ambiguous, and freeing them could leave two members reading the same partition.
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
