using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Replication.Controller;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>Assignment: the group epoch, the target assignment, and the reconciliation of each member.</summary>
internal abstract partial class AssignedGroup<TKey, TMember>
{
    /// <summary>The heartbeat interval in milliseconds while the group is changing. Each step of a handover takes one heartbeat.</summary>
    public const int BusyHeartbeatIntervalMs = 500;

    // Changes usually come in series, because services start, stop and replace one instance after another.
    private const long BusyMs = 10_000;

    // An assignment handles about this many partitions and members per millisecond, and may use a tenth of the shard's time.
    private const int PartitionsPerMs = 1000;
    private const int ShareOfTime = 10;

    private long _busyUntilMs;
    private long _mayAssignAtMs;

    /// <summary>Raises the epoch if members, topics or settings have changed, and assigns if that is due.</summary>
    protected abstract void UpdateTargets(bool hasChanged, Turn turn);

    /// <summary>Counts a rebalance in the metrics.</summary>
    protected abstract void CountRebalance();

    /// <summary>Raises the group epoch, which triggers a new assignment.</summary>
    protected virtual void RaiseEpoch(Turn turn)
    {
        turn.Append(Record(type.Epoch, null, EpochValue(Epoch + 1)));
        _busyUntilMs = turn.UptimeMs + BusyMs;
        History.AddRebalance(turn.NowMs);
        AssignedGroupLog.Rebalancing(Environment.Logger, GroupId, Epoch, MemberCount);
        CountRebalance();
    }

    /// <summary>
    /// Whether an assignment is due and may run now. It normally runs at once, so a new member gets its partitions in its first heartbeat response. Only a large group
    /// with many consecutive joins waits briefly, so that its assignments do not monopolize the shard.
    /// </summary>
    protected bool IsAssignmentDue(Turn turn) => Epoch > TargetEpoch && turn.UptimeMs >= _mayAssignAtMs;

    /// <summary>Logs a new target assignment.</summary>
    /// <param name="targets">The target of each member id.</param>
    /// <param name="intervalMs">The configured minimum time before the next assignment.</param>
    /// <param name="turn">The turn.</param>
    /// <returns>False, with nothing changed, if a member's target does not fit into a record.</returns>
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
                LogIfAwaited(memberId, target, turn);
            }
        }

        turn.Append(TargetEpochRecord(turn.NowMs));
        _mayAssignAtMs = turn.UptimeMs + Math.Max(intervalMs, (partitions + MemberCount) * ShareOfTime / PartitionsPerMs);
        return true;
    }

    /// <summary>Handles a heartbeat of a member that confirms and revokes partitions.</summary>
    /// <param name="member">The member.</param>
    /// <param name="hasChanged">Whether its metadata requires a new assignment.</param>
    /// <param name="report">The partitions that it owns.</param>
    /// <param name="turn">The turn.</param>
    /// <returns>A retriable error if the member must report its partitions first. Java's client sends all fields after an error.</returns>
    protected ApiError ProcessHeartbeat(TMember member, bool hasChanged, in OwnedReport<TKey> report, Turn turn)
    {
        member.Confirmations.NoteHeartbeat(member.Holding, report.Owned);
        Touch(member, turn);
        UpdateTargets(hasChanged, turn);
        if (report.Owned is null && MustRevokeInDoubt(member))
        {
            member.Confirmations.NoteAsked();
            return new ApiError(ErrorCode.CoordinatorLoadInProgress, "The coordinator needs the member's partitions. Send a heartbeat with all fields.");
        }

        PartitionSet<TKey> had = report.IsFinal ? PartitionSet<TKey>.Empty : member.Holding.Assigned;
        Advance(member, hasChanged, report, turn);
        if (!ReferenceEquals(member.Holding.Assigned, had))
        {
            member.Confirmations.Missing = member.Confirmations.Missing.Union(member.Holding.Assigned.Except(had));
        }

        return ApiError.None;
    }

    /// <summary>
    /// Whether a response must have the assignment. It is repeated until the member confirms it, because a client may not notice a lost response.
    /// </summary>
    /// <param name="member">The member.</param>
    /// <param name="had">Its assignment before the heartbeat.</param>
    /// <param name="epoch">The member epoch in the request.</param>
    /// <param name="report">The partitions in the request.</param>
    protected static bool MayLackAssignment(TMember member, Holding<TKey> had, int epoch, in OwnedReport<TKey> report)
    {
        Holding<TKey> has = member.Holding;
        if (epoch == Holding<TKey>.JoinEpoch || epoch != had.Epoch || !has.Assigned.Equals(had.Assigned))
        {
            return true;
        }

        return report.Owned is { } owned
            ? !owned.Equals(has.Assigned)
            : has.State == MemberState.Revoking || member.Confirmations.AreUnknown || !member.Confirmations.Missing.IsEmpty;
    }

    /// <summary>Moves a member towards its target, and times its rebalance.</summary>
    protected void Advance(TMember member, bool hasChanged, in OwnedReport<TKey> report, Turn turn)
    {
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
    /// <param name="target">Its target assignment.</param>
    /// <param name="report">The partitions that it reports as owned.</param>
    /// <param name="turn">The turn.</param>
    protected void Reconcile(TMember member, PartitionSet<TKey> target, in OwnedReport<TKey> report, Turn turn)
    {
        Holding<TKey> before = member.Holding;
        Holding<TKey> has = before;
        PartitionSet<TKey> unconfirmed =
            (report.Owned is { } owned ? before.Assigned.Except(owned) : before.Assigned.Intersect(member.Confirmations.Missing)).Except(target);
        if (!unconfirmed.IsEmpty && unconfirmed.Except(Usable(member, unconfirmed)) is { IsEmpty: false } obsolete)
        {
            // The member will never confirm these partitions, and it has nothing to revoke.
            has = before with { Assigned = before.Assigned.Except(obsolete) };
            member.Confirmations.Missing = member.Confirmations.Missing.Except(obsolete);
        }

        Holding<TKey> after = Next(member, has, target, member.Confirmations.Missing, report);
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

    /// <summary>Starts or cancels the member's timeout for revoking partitions.</summary>
    /// <param name="member">The member.</param>
    /// <param name="before">Its assignment before this turn.</param>
    /// <param name="target">Its target assignment.</param>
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

    /// <summary>The time in milliseconds until the member's next heartbeat. It is short while the group changes, so that partitions move quickly.</summary>
    protected int HeartbeatIntervalMs(TMember member, int configuredMs, in GroupRequestContext client, Turn turn) =>
        client.AllowsShortInterval && IsChanging(member, turn) ? Math.Min(configuredMs, BusyHeartbeatIntervalMs) : configuredMs;

    /// <summary>Whether the member's assignment is likely to change soon.</summary>
    protected virtual bool IsChanging(TMember member, Turn turn) =>
        turn.UptimeMs < _busyUntilMs || member.Holding.State == MemberState.Waiting || Epoch > TargetEpoch;

    // Whether the member must give up a partition of which the coordinator does not know if the member has confirmed it.
    private bool MustRevokeInDoubt(TMember member)
    {
        if (member.Confirmations.AreUnknown)
        {
            return !member.Holding.Assigned.Except(TargetFor(member)).IsEmpty;
        }

        PartitionSet<TKey> retracted = member.Confirmations.Retracted;
        return !retracted.IsEmpty && !Usable(member, retracted.Intersect(member.Holding.Assigned)).Except(TargetFor(member)).IsEmpty;
    }

    private void LogIfAwaited(string memberId, PartitionSet<TKey> target, Turn turn)
    {
        // A member of a share group has no rebalance timeout, because its partitions are not exclusive.
        if (Environment.Logger.IsEnabled(LogLevel.Debug)
            && Find(memberId) is { RebalanceTimeoutMs: < int.MaxValue } member && !member.Holding.All.Except(target).IsEmpty)
        {
            GroupLog.Waiting(Environment.Logger, GroupId, memberId, "revoke partitions", member.Session.DueAt - turn.UptimeMs);
        }
    }

    // A generous estimate: the fixed part, each key, and each partition with its epoch.
    private static int SizeInRecord(PartitionSet<TKey> target)
    {
        const int FixedBytes = 512;
        const int SubtopologyBytes = 256;

        // A topic's id and list headers take up to 32 bytes, once among the assigned and once among the revoked partitions.
        const int TopicBytes = 64;
        int keyBytes = typeof(TKey) == typeof(Uuid) ? TopicBytes : SubtopologyBytes;
        return FixedBytes + (target.Count * keyBytes) + (target.PartitionCount * 2 * sizeof(int));
    }
}
