using Compat.Coordination.Connections;
using Compat.Coordination.Runtime;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Common;

/// <summary>
/// Implements group.disconnected.member.timeout.ms for one group id. After a newcomer has arrived, it removes the dynamic members whose
/// processes have ended. It outlives a conversion between group types, and ends with the last member.
/// </summary>
internal sealed class MemberWatch
{
    /// <summary>A reloader may start the new process before it kills the old one, so the checks continue for this time.</summary>
    public const int WatchMs = 15_000;

    public const int CheckIntervalMs = 50;

    private readonly Dictionary<string, MemberPresence> _members = [];
    private readonly Func<Group?> _findGroup;
    private readonly Action _end;
    private readonly Action<List<HeldJoin>, Turn> _admit;
    private readonly List<HeldJoin> _held = [];
    private readonly MemberSuccession _succession;
    private readonly CallbackTimer _check;
    private long _watchUntilMs;
    private long _holdUntilMs;
    private long _newcomerConnectedAt;

    /// <param name="findGroup">Finds the group that has the id now.</param>
    /// <param name="end">Called when nothing is left to watch.</param>
    /// <param name="admit">Runs the joins that were held.</param>
    /// <param name="succession">The rule's inputs.</param>
    public MemberWatch(Func<Group?> findGroup, Action end, Action<List<HeldJoin>, Turn> admit, MemberSuccession succession)
    {
        _findGroup = findGroup;
        _end = end;
        _admit = admit;
        _succession = succession;
        _check = new CallbackTimer(Check);
    }

    /// <summary>Whether the last check has found a member that is about to be removed.</summary>
    public bool AwaitsRemoval { get; private set; }

    public IEnumerable<Reply> Waiting => _held.Select(held => held.Reply);

    /// <summary>Adds a member from the log.</summary>
    public void AddLoaded(string memberId, Turn turn)
    {
        _members[memberId] = new MemberPresence(_succession.Time);
        EnsureCheckWithin(WatchMs, turn);
    }

    public void Note(MemberContact contact, Turn turn)
    {
        if (_findGroup() is { } group)
        {
            contact.Connection.Assigned = group.PartitionsOf(contact.MemberId);
            if (group.HasDynamicMember(contact.MemberId))
            {
                _members.TryAdd(contact.MemberId, new MemberPresence(_succession.Time));
                _members[contact.MemberId].Note(contact);
            }
        }

        if (contact.Kind == ContactKind.Arrival)
        {
            NoteNewcomer(contact.Connection, turn);
        }

        EnsureCheckWithin(WatchMs, turn);
    }

    /// <summary>Holds a join while a member awaits its removal, for a client that would learn of the free partitions only seconds later.</summary>
    /// <param name="join">The join.</param>
    /// <param name="gatherMs">How long the first join of an empty group waits for others.</param>
    /// <param name="turn">The turn.</param>
    public void Hold(HeldJoin join, int gatherMs, Turn turn)
    {
        if (_held.Count == 0)
        {
            _holdUntilMs = turn.UptimeMs + (_findGroup() is { IsEmpty: false } ? 0 : gatherMs);
        }

        _held.Add(join);
        NoteNewcomer(join.Call.Context.Connection!, turn);
    }

    private void NoteNewcomer(IClientConnection connection, Turn turn)
    {
        _newcomerConnectedAt = Math.Max(_newcomerConnectedAt, connection.OpenedAt);
        _watchUntilMs = turn.UptimeMs + WatchMs;
        EnsureCheckWithin(0, turn);
    }

    private void EnsureCheckWithin(long delayMs, Turn turn)
    {
        if (!_check.IsSet || _check.DueAt > turn.UptimeMs + delayMs)
        {
            turn.Set(_check, delayMs);
        }
    }

    private void Check(Turn turn)
    {
        bool isWatching = turn.UptimeMs < _watchUntilMs;
        AwaitsRemoval = false;
        foreach ((string memberId, MemberPresence presence) in _members.ToArray())
        {
            if (_findGroup() is not { } group || !group.HasDynamicMember(memberId))
            {
                _members.Remove(memberId);
            }
            else if (isWatching && presence.IsDisconnected && _succession.SeesAllBrokers())
            {
                AwaitsRemoval |= RemoveIfGone(group, memberId, presence, turn);
            }
        }

        if (_held.Count > 0 && !AwaitsRemoval && turn.UptimeMs >= _holdUntilMs)
        {
            _admit(_held, turn);
            _held.Clear();
        }

        if (_members.Count == 0 && _held.Count == 0 && !isWatching)
        {
            _end();
            return;
        }

        EnsureCheckWithin(isWatching ? CheckIntervalMs : WatchMs, turn);
    }

    /// <summary>Returns whether the member shows no sign of life, but its removal is not due yet.</summary>
    private bool RemoveIfGone(Group group, string memberId, MemberPresence presence, Turn turn)
    {
        ConnectionIndex connections = _succession.Connections.Read(_succession.Time);
        if (connections.IsConnected(group.GroupId, memberId))
        {
            return false;
        }

        bool mayStillFetch = presence.Connection is { } closed && connections.MayStillFetch(closed);
        bool isSucceeded = !mayStillFetch && presence.IsSucceeded(_newcomerConnectedAt, _succession.Timeout);
        if (!isSucceeded && !presence.IsOverdue(mayStillFetch))
        {
            return !mayStillFetch;
        }

        _members.Remove(memberId);
        group.RemoveDisconnected(memberId, turn);
        return false;
    }
}

/// <summary>A ConsumerGroupHeartbeat that joins, and its reply.</summary>
internal sealed record HeldJoin(GroupCall<ConsumerGroupHeartbeatRequest> Call, Reply<ConsumerGroupHeartbeatResponse> Reply);

/// <summary>The inputs of <see cref="MemberWatch"/>.</summary>
/// <param name="Timeout">group.disconnected.member.timeout.ms.</param>
/// <param name="Connections">The connections of this process.</param>
/// <param name="Time">Their clock.</param>
/// <param name="SeesAllBrokers">Whether this process runs all brokers. Otherwise a member may fetch unseen.</param>
internal sealed record MemberSuccession(TimeSpan Timeout, ProcessConnections Connections, TimeProvider Time, Func<bool> SeesAllBrokers);
