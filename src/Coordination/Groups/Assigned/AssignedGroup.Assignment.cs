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

    /// <summary>The record that gives the group an epoch.</summary>
    protected abstract CoordinatorRecord EpochRecord(int epoch);

    /// <summary>The record that ends an assignment.</summary>
    protected abstract CoordinatorRecord TargetEpochRecord(int epoch, long timestampMs);

    /// <summary>The record of what a member is to have, or its deletion.</summary>
    protected abstract CoordinatorRecord TargetRecord(string memberId, PartitionSet<TKey>? target);

    /// <summary>The record of what a member has, or its deletion.</summary>
    protected abstract CoordinatorRecord HoldingRecord(TMember member, Holding<TKey>? holding);

    /// <summary>The deletion of what a member said of itself.</summary>
    protected abstract CoordinatorRecord MemberTombstone(string memberId);

    /// <summary>Whether no member but this one has a partition.</summary>
    protected abstract bool IsFree(TMember member, TKey key, int partition);

    /// <summary>Counts that the group called for another assignment.</summary>
    protected abstract void CountRebalance();

    /// <summary>Calls for another assignment.</summary>
    protected virtual void RaiseEpoch(Turn turn)
    {
        turn.Append(EpochRecord(Epoch + 1));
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

        turn.Append(TargetEpochRecord(Epoch, turn.NowMs));
        _mayAssignAtMs = turn.UptimeMs + Math.Max(intervalMs, (partitions + MemberCount) * ShareOfTime / AssignedInMs);
        return true;
    }

    /// <summary>Leads a member a step on.</summary>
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
            turn.Append(HoldingRecord(member, after));
        }
    }

    /// <summary>The partitions that a member can still start to process: they exist, and it subscribes to them.</summary>
    protected virtual PartitionSet<TKey> Usable(TMember member, PartitionSet<TKey> partitions) => partitions;

    /// <summary>The next step of a member.</summary>
    protected virtual Holding<TKey> Next(TMember member, Holding<TKey> has, PartitionSet<TKey> target, PartitionSet<TKey> untaken, in OwnedReport<TKey> report) =>
        Reconciliation.Next(has, TargetEpoch, target, untaken, report, (key, partition) => IsFree(member, key, partition));

    /// <summary>Notes what a member says that it has.</summary>
    protected static void NoteReport(TMember member, in OwnedReport<TKey> report)
    {
        if (!member.Untaken.IsEmpty && report.Owned is { } owned)
        {
            member.Untaken = member.Untaken.Except(owned);
        }
    }

    /// <summary>Notes what a member is told to have in this answer, and may need some time to take.</summary>
    /// <param name="member">The member.</param>
    /// <param name="had">What it had before this turn; nothing when it joins.</param>
    /// <param name="turn">The turn.</param>
    protected static void NoteTold(TMember member, PartitionSet<TKey> had, Turn turn)
    {
        PartitionSet<TKey> gained = ReferenceEquals(member.Holding.Assigned, had) ? PartitionSet<TKey>.Empty : member.Holding.Assigned.Except(had);
        if (!gained.IsEmpty)
        {
            // A client that never says what it has is given up on before it has held others up for too long.
            member.Untaken = member.Untaken.Union(gained);
            member.TakesUntilMs = turn.UptimeMs + (member.RebalanceTimeoutMs / 2);
        }
    }

    /// <summary>Begins or ends the time that a member has to give up what others are to get.</summary>
    /// <param name="member">The member.</param>
    /// <param name="before">What it had before this turn.</param>
    /// <param name="target">What it is to have.</param>
    /// <param name="turn">The turn.</param>
    protected void TimeRebalance(TMember member, Holding<TKey> before, PartitionSet<TKey> target, Turn turn)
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
