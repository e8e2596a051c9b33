using Compat.Coordination.Groups.Common;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Groups.Classic;

/// <summary>The rebalance: members rejoin, and those that joined form the next generation.</summary>
internal sealed partial class ClassicGroup
{
    // The first rebalance of an empty group waits for more members. The delay repeats while new members keep joining.
    private bool _hasMemberJoinedDuringDelay;
    private long _initialDelayMs;
    private long _initialRemainingMs;
    private bool _isInitialDelay;

    /// <summary>Describes why JoinGroup or SyncGroup requests are waiting.</summary>
    public RebalanceWait DescribeRebalance(Turn turn)
    {
        bool awaitsAssignment = State == ClassicGroupState.CompletingRebalance;
        ClassicMember? last = null;
        int awaited = awaitsAssignment ? 0 : _members.PendingCount;
        foreach (ClassicMember member in _members.All)
        {
            if (awaitsAssignment ? IsLeader(member.MemberId) && member.AwaitingSync is null : member.AwaitingJoin is null)
            {
                awaited++;
                last = last is null || member.Session.DueAt > last.Session.DueAt ? member : last;
            }
        }

        long dueAt = (awaitsAssignment ? _syncTimer : _joinTimer).DueAt;
        bool endsWithSession = last is { Session.IsSet: true } && last.Session.DueAt < dueAt;
        return new RebalanceWait
        {
            IsRebalancing = State == ClassicGroupState.PreparingRebalance || (awaitsAssignment && last is not null),
            IsInitialDelay = _isInitialDelay,
            AwaitsAssignment = awaitsAssignment,
            Awaited = awaited,
            MemberId = last?.MemberId,
            Host = last?.ClientHost,
            EndsWithSession = endsWithSession,
            LeftMs = (endsWithSession ? last!.Session.DueAt : dueAt) - turn.UptimeMs,
        };
    }

    private void OnJoinTimeout(Turn turn)
    {
        if (State != ClassicGroupState.PreparingRebalance)
        {
            return;
        }

        if (_isInitialDelay && _hasMemberJoinedDuringDelay && _initialRemainingMs != 0)
        {
            _hasMemberJoinedDuringDelay = false;
            long delay = Math.Min(_limits.InitialRebalanceDelayMs, _initialRemainingMs);
            _initialRemainingMs = Math.Max(_initialRemainingMs - _initialDelayMs, 0);
            _initialDelayMs = delay;
            turn.Set(_joinTimer, delay);
            return;
        }

        CompleteJoin(turn);
    }

    private void RebalanceOrCompleteJoin(RebalanceCause cause, string memberId, string? clientReason, Turn turn)
    {
        if (State == ClassicGroupState.PreparingRebalance)
        {
            MaybeCompleteJoin(turn);
            LogAwaitedMembers(turn);
        }
        else
        {
            PrepareRebalance(cause, memberId, clientReason, turn);
        }
    }

    /// <summary>Starts a rebalance, in which all members must rejoin.</summary>
    /// <param name="cause">The cause.</param>
    /// <param name="memberId">The member that caused it; empty when there is none or several.</param>
    /// <param name="clientReason">The client's stated reason (KIP-800).</param>
    /// <param name="turn">The turn.</param>
    private void PrepareRebalance(RebalanceCause cause, string memberId, string? clientReason, Turn turn)
    {
        History.AddRebalance(turn.NowMs);
        ClassicGroupLog.Rebalancing(_environment.Logger, GroupId, Generation, cause, memberId, clientReason ?? "no reason given");
        if (State == ClassicGroupState.CompletingRebalance)
        {
            AbortSync(ErrorCode.RebalanceInProgress, turn);
        }

        ForgetPendingSync(turn);
        bool isFirst = State == ClassicGroupState.Empty;
        MoveTo(ClassicGroupState.PreparingRebalance, turn);
        if (isFirst)
        {
            BeginInitialDelay(turn);
        }
        else if (_members.HaveAllJoined)
        {
            CompleteJoin(turn);
        }
        else
        {
            _isInitialDelay = false;
            turn.Set(_joinTimer, _members.RebalanceTimeoutMs);
            LogAwaitedMembers(turn);
        }
    }

    private void LogAwaitedMembers(Turn turn)
    {
        const int MaxLines = 3;
        if (State != ClassicGroupState.PreparingRebalance || !_environment.Logger.IsEnabled(LogLevel.Debug))
        {
            return;
        }

        foreach (ClassicMember member in _members.All.Where(member => member.AwaitingJoin is null).Take(MaxLines))
        {
            long leftMs = member.Session.DueAt - turn.UptimeMs;
            GroupLog.Waiting(_environment.Logger, GroupId, member.MemberId, "rejoin", leftMs);
        }
    }

    private void BeginInitialDelay(Turn turn)
    {
        _hasMemberJoinedDuringDelay = false;
        _isInitialDelay = true;
        _initialDelayMs = _limits.InitialRebalanceDelayMs;
        _initialRemainingMs = Math.Max(_members.RebalanceTimeoutMs - _limits.InitialRebalanceDelayMs, 0);
        if (_initialDelayMs == 0)
        {
            CompleteJoin(turn);
        }
        else
        {
            turn.Set(_joinTimer, _initialDelayMs);
        }
    }

    private void MaybeCompleteJoin(Turn turn)
    {
        // The first rebalance ends only with its delay, even if all members have joined.
        if (State == ClassicGroupState.PreparingRebalance && _previousState != ClassicGroupState.Empty && _members.HaveAllJoined)
        {
            CompleteJoin(turn);
        }
    }

    private void CompleteJoin(Turn turn)
    {
        turn.Cancel(_joinTimer);
        _isInitialDelay = false;
        foreach (ClassicMember late in _members.All.Where(member => member is { AwaitingJoin: null, GroupInstanceId: null }).ToArray())
        {
            NoteDeparture(late.MemberId, DepartureCauses.Late, turn);
            Remove(late.MemberId, turn);
        }

        if (_members.Count > 0 && !_members.TryElectLeader())
        {
            // Only static members remain, and none has rejoined. Wait until they rejoin or their sessions expire.
            turn.Set(_joinTimer, _members.RebalanceTimeoutMs);
            return;
        }

        Generation++;
        if (_members.Count == 0)
        {
            BecomeEmpty(turn);
        }
        else
        {
            BeginGeneration(turn);
        }
    }

    private void BecomeEmpty(Turn turn)
    {
        Protocol = null;
        MoveTo(ClassicGroupState.Empty, turn);
        ForgetPendingSync(turn);
        ClassicGroupLog.BecameEmpty(_environment.Logger, GroupId, Generation);
        turn.Append(ToRecord(static _ => ReadOnlyMemory<byte>.Empty));
    }

    private void BeginGeneration(Turn turn)
    {
        Protocol = _members.SelectProtocol();
        _subscribedTopics = ComputeSubscribedTopics();
        MoveTo(ClassicGroupState.CompletingRebalance, turn);
        ClassicGroupLog.GenerationBegun(_environment.Logger, GroupId, Generation, Protocol, _members.Count, _members.Leader);
        ForgetPendingSync(turn);
        foreach (ClassicMember member in _members.All)
        {
            member.AnswerJoin(CurrentGeneration(member), turn);
            member.Touch(turn);
            member.IsNew = false;
            _pendingSync.Add(member.MemberId);
        }

        turn.Set(_syncTimer, _members.RebalanceTimeoutMs);
    }
}
