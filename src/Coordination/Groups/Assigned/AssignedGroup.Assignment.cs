using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>From a change to the members' partitions: the group's epoch, the target, and each member's way to it.</summary>
internal abstract partial class AssignedGroup<TKey, TMember>
{
    /// <summary>How often members are to heartbeat while the group is changing, milliseconds. Each step of a hand-over takes one heartbeat.</summary>
    public const int BusyHeartbeatIntervalMs = 500;

    // After a change more follow, as a rule: services start, stop and are replaced one instance after the other.
    private const long BusyMs = 10_000;

    // An assignment takes about this many partitions and members a millisecond, and may take a tenth of the time.
    private const int AssignedInMs = 1000;
    private const int ShareOfTime = 10;

    private long _busyUntilMs;
    private long _mayAssignAtMs;

    /// <summary>Raises the epoch if members, topics or settings have changed, and assigns if that is due.</summary>
    protected abstract void UpdateTargets(bool hasChanged, Turn turn);

    /// <summary>Counts that the group called for another assignment.</summary>
    protected abstract void CountRebalance();

    /// <summary>Calls for another assignment.</summary>
    protected virtual void RaiseEpoch(Turn turn)
    {
        turn.Append(Record(type.Epoch, null, EpochValue(Epoch + 1)));
        _busyUntilMs = turn.UptimeMs + BusyMs;
        CountRebalance();
    }

    /// <summary>
    /// Whether an assignment is due and may be made now. It is made at once, so that a new member gets its share with the answer to its first heartbeat.
    /// Only a large group that many join in a row waits a little, for as long as its assignments would otherwise fill the time of its shard.
    /// </summary>
    protected bool IsAssignmentDue(Turn turn) => Epoch > TargetEpoch && turn.UptimeMs >= _mayAssignAtMs;

    /// <summary>Takes over an assignment: what each member is to have.</summary>
    /// <param name="targets">The members by id.</param>
    /// <param name="intervalMs">The least time before the next one, as configured.</param>
    /// <param name="turn">The turn.</param>
    /// <returns>False, and nothing is changed, when a member's part does not fit into a record.</returns>
    protected bool SetTargets(IReadOnlyDictionary<string, PartitionSet<TKey>> targets, int intervalMs, Turn turn)
    {
        int partitions = 0;
        foreach ((string memberId, PartitionSet<TKey> target) in targets)
        {
            partitions += target.PartitionCount;
            if (SizeInRecord(target) > turn.MaxRecordBytes)
            {
                AssignedGroupLog.AssignmentTooLarge(Environment.Logger, GroupId, memberId, target.PartitionCount, turn.MaxRecordBytes);
                return false;
            }
        }

        foreach ((string memberId, PartitionSet<TKey> target) in targets)
        {
            if (!_targets.TryGetValue(memberId, out PartitionSet<TKey>? before) || !target.Equals(before))
            {
                turn.Append(TargetRecord(memberId, target));
            }
        }

        turn.Append(TargetEpochRecord(turn.NowMs));
        _mayAssignAtMs = turn.UptimeMs + Math.Max(intervalMs, (partitions + MemberCount) * ShareOfTime / AssignedInMs);
        return true;
    }

    /// <summary>Handles a heartbeat of a member that confirms and revokes partitions.</summary>
    /// <param name="member">The member.</param>
    /// <param name="hasChanged">Whether its metadata requires a new assignment.</param>
    /// <param name="report">The partitions that it owns.</param>
    /// <param name="turn">The turn.</param>
    protected void Beat(TMember member, bool hasChanged, in OwnedReport<TKey> report, Turn turn)
    {
        PartitionSet<TKey> had = report.IsFinal ? PartitionSet<TKey>.Empty : member.Holding.Assigned;
        member.Untaken = report.Owned is { } owned ? member.Untaken.Except(owned) : member.Untaken;
        Advance(member, hasChanged, report, turn);
        if (!ReferenceEquals(member.Holding.Assigned, had) && member.Holding.Assigned.Except(had) is { IsEmpty: false } gained)
        {
            // A client that never confirms its partitions must not block others for long.
            member.Untaken = member.Untaken.Union(gained);
            member.TakesUntilMs = turn.UptimeMs + (member.RebalanceTimeoutMs / 2);
        }

        Touch(member, turn);
    }

    /// <summary>Updates the targets and moves a member towards its own.</summary>
    protected void Advance(TMember member, bool hasChanged, in OwnedReport<TKey> report, Turn turn)
    {
        UpdateTargets(hasChanged, turn);
        Holding<TKey> before = member.Holding;
        if (hasChanged || !before.IsSettledIn(TargetEpoch))
        {
            PartitionSet<TKey> target = TargetFor(member);
            Reconcile(member, target, report, turn);
            if (!member.IsClassic)
            {
                TimeRebalance(member, before, Reachable(member, target), turn);
            }
        }
    }

    /// <summary>The partitions that a member should move towards now.</summary>
    protected virtual PartitionSet<TKey> TargetFor(TMember member) => TargetOf(member.MemberId);

    /// <summary>The partitions that a member may hold without blocking others while it moves towards a target.</summary>
    protected virtual PartitionSet<TKey> Reachable(TMember member, PartitionSet<TKey> target) => target;

    /// <summary>Whether no other member has a partition.</summary>
    protected virtual bool IsFree(TMember member, TKey key, int partition) => Owners.IsFreeFor(member.MemberId, key, partition);

    /// <summary>Moves a member one step towards its target.</summary>
    /// <param name="member">The member.</param>
    /// <param name="target">What it is to have.</param>
    /// <param name="report">What it says that it has.</param>
    /// <param name="turn">The turn.</param>
    protected void Reconcile(TMember member, PartitionSet<TKey> target, in OwnedReport<TKey> report, Turn turn)
    {
        Holding<TKey> before = member.Holding;
        Holding<TKey> has = before;
        PartitionSet<TKey> unconfirmed = (report.Owned is { } owned ? before.Assigned.Except(owned) : before.Assigned.Intersect(member.Untaken)).Except(target);
        if (!unconfirmed.IsEmpty && unconfirmed.Except(Usable(member, unconfirmed)) is { IsEmpty: false } obsolete)
        {
            // The member will never confirm these partitions, and it has nothing to revoke.
            has = before with { Assigned = before.Assigned.Except(obsolete) };
            member.Untaken = member.Untaken.Except(obsolete);
        }

        PartitionSet<TKey> untaken = turn.UptimeMs < member.TakesUntilMs ? member.Untaken : PartitionSet<TKey>.Empty;
        Holding<TKey> after = Next(member, has, target, untaken, report);
        if (!after.Equals(before))
        {
            turn.Append(HoldingRecord(member.MemberId, after));
        }
    }

    /// <summary>The partitions that a member can still start to process: they exist, and it subscribes to them.</summary>
    protected virtual PartitionSet<TKey> Usable(TMember member, PartitionSet<TKey> partitions) => partitions;

    /// <summary>The next step of a member.</summary>
    protected virtual Holding<TKey> Next(TMember member, Holding<TKey> has, PartitionSet<TKey> target, PartitionSet<TKey> untaken, in OwnedReport<TKey> report) =>
        Reconciliation.Next(has, TargetEpoch, target, untaken, report, (key, partition) => IsFree(member, key, partition));

    /// <summary>Begins or ends the time that a member has to give up what others are to get.</summary>
    /// <param name="member">The member.</param>
    /// <param name="before">What it had before this turn.</param>
    /// <param name="target">What it is to have.</param>
    /// <param name="turn">The turn.</param>
    private static void TimeRebalance(TMember member, Holding<TKey> before, PartitionSet<TKey> target, Turn turn)
    {
        if (member.Holding.Assigned.Except(target).IsEmpty && member.Holding.State != MemberState.Revoking)
        {
            turn.Cancel(member.Rebalance);
        }
        else if (!member.Rebalance.IsSet || !member.Holding.Equals(before))
        {
            turn.Set(member.Rebalance, member.RebalanceTimeoutMs);
        }
    }

    /// <summary>
    /// When a member is to heartbeat next, milliseconds from now. Soon while the group changes, so that partitions do not wait for their next owner.
    /// </summary>
    protected int HeartbeatIntervalMs(TMember member, int configuredMs, Turn turn) =>
        turn.UptimeMs < _busyUntilMs || member.Holding.State == MemberState.Waiting || Epoch > TargetEpoch
            ? Math.Min(configuredMs, BusyHeartbeatIntervalMs)
            : configuredMs;

    // A key with its partitions, the epoch of each, and the rest of the record, all of it rather too large.
    private static int SizeInRecord(PartitionSet<TKey> target) => 512 + (target.Count * 256) + (target.PartitionCount * 2 * sizeof(int));
}
