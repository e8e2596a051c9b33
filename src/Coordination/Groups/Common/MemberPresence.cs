using Compat.Coordination.Connections;

namespace Compat.Coordination.Groups.Common;

/// <summary>What the coordinator has last heard of a dynamic member, and from when on a newcomer may replace it.</summary>
/// <param name="time">The clock of the connections.</param>
internal sealed class MemberPresence(TimeProvider time)
{
    /// <summary>The default of all known clients of the classic protocol.</summary>
    public static readonly TimeSpan UsualInterval = TimeSpan.FromSeconds(3);

    /// <summary>The time that a client gets for a new connection, after its heartbeat is due.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(1.5);

    /// <summary>The time that a member gets to find a new coordinator. librdkafka waits up to 10 s between its attempts to connect.</summary>
    public static readonly TimeSpan ReturnAfterLoad = TimeSpan.FromSeconds(12);

    private long _heardAt = time.GetTimestamp();
    private ContactKind _kind;
    private TimeSpan? _interval;
    private TimeSpan _lastGap;

    /// <summary>The connection of its last request; null if it has sent none since the coordinator loaded it.</summary>
    public IClientConnection? Connection { get; private set; }

    public bool IsDisconnected => Connection is not { ClosedAt: 0 };

    public void Note(MemberContact contact)
    {
        if (contact.IntervalMs is { } told)
        {
            _interval = TimeSpan.FromMilliseconds(told);
        }
        else if (contact.Kind == ContactKind.Heartbeat && _kind == ContactKind.Heartbeat)
        {
            // Some clients send heartbeats only between fetches, so one short gap is not their interval.
            TimeSpan gap = time.GetElapsedTime(_heardAt);
            _interval = gap > _lastGap ? gap : _lastGap;
            _lastGap = gap;
        }

        Connection = contact.Connection;
        _kind = contact.IntervalMs is null ? contact.Kind : ContactKind.Heartbeat;
        _heardAt = time.GetTimestamp();
    }

    /// <summary>Whether a disconnected member has missed a request that a live client would have sent by now.</summary>
    /// <param name="mayStillFetch">Whether it may have a fetching connection.</param>
    public bool IsOverdue(bool mayStillFetch)
    {
        if (Connection is null)
        {
            return time.GetElapsedTime(_heardAt) >= ReturnAfterLoad;
        }

        // A reader with an unknown interval may have a long one.
        if (mayStillFetch && _interval is null)
        {
            return false;
        }

        // The time counts from the close, because kafka-python restarts its interval when it has found its coordinator again.
        bool retriesAtOnce = _kind is ContactKind.Arrival or ContactKind.Rebalance && !mayStillFetch;
        TimeSpan limit = retriesAtOnce ? UsualInterval : (_interval ?? UsualInterval) + Grace;
        return time.GetElapsedTime(Connection.ClosedAt) >= limit;
    }

    /// <summary>Whether a disconnected member that fetches nothing looks like a killed process that a newcomer has restarted.</summary>
    /// <param name="newcomerConnectedAt">When the latest newcomer connected.</param>
    /// <param name="timeout">The time in which a live reader connects again.</param>
    public bool IsSucceeded(long newcomerConnectedAt, TimeSpan timeout)
    {
        // A member without partitions, or in a rebalance, has no reason to fetch.
        bool wasReading = _kind is ContactKind.Assignment or ContactKind.Heartbeat && Connection is { Assigned.Count: > 0 };
        return wasReading && newcomerConnectedAt >= Connection!.ClosedAt && time.GetElapsedTime(Connection.ClosedAt) >= timeout;
    }
}
