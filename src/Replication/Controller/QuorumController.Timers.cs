using Compat.Replication.Quorum;

namespace Compat.Replication.Controller;

/// <content>Timed decisions: session and token expiry, preferred leader elections and unclean elections.</content>
public sealed partial class QuorumController
{
    /// <summary>A check that is this late means that the whole process was paused. Brokers are not fenced for the heartbeats that it missed in that time.</summary>
    private static readonly TimeSpan PauseThreshold = TimeSpan.FromSeconds(1);

    /// <summary>The pause before a failed append is retried. The quorum may have a new leader that this controller does not know yet, or its log may have failed.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private readonly ITimer _sessionTimer;
    private readonly ITimer _balanceTimer;
    private readonly ITimer _uncleanTimer;
    private readonly ITimer _tokenTimer;
    private TimeSpan? _sessionCheckDue;

    private ITimer CreateTimer(Action work) =>
        _time.CreateTimer(_ => RunIfActive(work), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    private void RunIfActive(Action work)
    {
        lock (_gate)
        {
            if (_epoch >= 0)
            {
                work();
            }
        }
    }

    private void SetTimers()
    {
        _sessionCheckDue = null;
        ScheduleSessionCheck();
        Schedule(_balanceTimer, _options.LeaderBalanceInterval);
        Schedule(_uncleanTimer, _options.UncleanElectionInterval);
        Schedule(_tokenTimer, _options.Tokens?.CheckInterval);
    }

    private void Schedule(ITimer timer, TimeSpan? interval) =>
        timer.Change(_epoch >= 0 && interval is { } due ? due : Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    /// <summary>Sessions are only extended, so a check that is already scheduled is early enough for all.</summary>
    private void ScheduleSessionCheck(TimeSpan atLeast = default)
    {
        if (_sessionCheckDue is null && _sessions.FirstExpiry(_options.SessionTimeout) is { } end)
        {
            // A session is still valid at its exact end time.
            TimeSpan wait = end - Now + TimeSpan.FromMilliseconds(1);
            wait = wait < atLeast ? atLeast : wait;
            _sessionCheckDue = Now + wait;
            _sessionTimer.Change(wait, Timeout.InfiniteTimeSpan);
        }
    }

    private void CheckSessions()
    {
        TimeSpan late = Now - (_sessionCheckDue ?? Now);
        if (late > PauseThreshold)
        {
            _sessions = _sessions.Renew(Now);
        }
        _sessionCheckDue = null;
        bool mayBeMore;
        bool isAppended;
        do
        {
            (Proposal proposal, mayBeMore) = Decide(FenceBrokers.DecideExpired);
            isAppended = proposal.Status == ProposalStatus.Appended;
        }
        while (mayBeMore && isAppended);
        ScheduleSessionCheck(mayBeMore ? RetryPause : TimeSpan.Zero);
    }

    private void BalanceLeaders() => Schedule(_balanceTimer, Next(Decide(LeaderElections.DecidePreferred), _options.LeaderBalanceInterval));

    private void ElectUncleanLeaders() => Schedule(_uncleanTimer, Next(Decide(LeaderElections.DecideUnclean), _options.UncleanElectionInterval));

    private void RemoveExpiredTokens() => Schedule(_tokenTimer, Next(Decide(turn => DelegationTokens.DecideExpired(turn, WallClockMs)), _options.Tokens?.CheckInterval));

    private static TimeSpan? Next((Proposal Proposal, bool MayBeMore) decision, TimeSpan? interval) =>
        !decision.MayBeMore ? interval
        : decision.Proposal.Status == ProposalStatus.Appended ? TimeSpan.Zero
        : RetryPause;
}
