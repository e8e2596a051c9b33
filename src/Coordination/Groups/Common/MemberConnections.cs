using Compat.Coordination.Runtime;

namespace Compat.Coordination.Groups.Common;

/// <summary>A request of a member, and the connection that carried it.</summary>
internal sealed record MemberContact(string GroupId, string MemberId, bool IsJoin, CancellationToken ConnectionClosed);

/// <param name="IsWatching">Whether the group is looking for disconnected members.</param>
internal sealed record ContactReply(bool IsWatching);

/// <summary>
/// Implements group.disconnected.member.timeout.ms for one group. After a join, it shortens the sessions of dynamic members whose
/// connection has closed. A live member's next heartbeat restores its session.
/// </summary>
/// <remarks>It has one entry for each member. Every join removes those of former members.</remarks>
internal sealed class MemberConnections
{
    /// <summary>A reloader may start the new process before it kills the old one, so the checks continue for this time.</summary>
    public const int WatchMs = 15_000;

    public const int CheckIntervalMs = 250;

    private readonly Dictionary<string, CancellationToken> _closed = [];
    private readonly Group _group;
    private readonly int _timeoutMs;
    private readonly CallbackTimer _check;
    private long _watchUntilMs;

    public MemberConnections(Group group, int timeoutMs)
    {
        _group = group;
        _timeoutMs = timeoutMs;
        _check = new CallbackTimer(Check);
    }

    /// <summary>Whether a member has joined recently.</summary>
    public bool IsWatching => _check.IsSet;

    public void Note(MemberContact contact, Turn turn)
    {
        if (_group.FindDynamicSession(contact.MemberId) is not null)
        {
            _closed[contact.MemberId] = contact.ConnectionClosed;
        }

        if (!contact.IsJoin)
        {
            return;
        }

        _watchUntilMs = turn.UptimeMs + WatchMs;
        if (!IsWatching)
        {
            Check(turn);
        }
    }

    private void Check(Turn turn)
    {
        bool hasSuccessor = _group.MemberCount > 1;
        foreach ((string memberId, CancellationToken closed) in _closed)
        {
            if (_group.FindDynamicSession(memberId) is not { } session)
            {
                _closed.Remove(memberId);
            }
            else if (hasSuccessor && closed.IsCancellationRequested && session.IsSet && session.DueAt > turn.UptimeMs + _timeoutMs)
            {
                turn.Set(session, _timeoutMs);
            }
        }

        if (turn.UptimeMs < _watchUntilMs)
        {
            turn.Set(_check, CheckIntervalMs);
        }
    }
}
