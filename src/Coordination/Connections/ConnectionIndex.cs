using Compat.Coordination.Runtime;
using Compat.Wire;

namespace Compat.Coordination.Connections;

/// <summary>One reading of <see cref="ProcessConnections"/>, which tells whether a member's process is still there.</summary>
internal sealed class ConnectionIndex
{
    // The operating system closes all connections of a killed process at once, and the brokers notice that within this time.
    private static readonly TimeSpan SameClose = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<(string GroupId, string MemberId), List<IClientConnection>> _byMember = [];
    private readonly Dictionary<(string Client, TopicPartition Partition), List<IClientConnection>> _fetchers = [];
    private readonly Dictionary<(string Client, TopicPartition Partition), List<IClientConnection>> _holders = [];
    private readonly TimeProvider _time;

    public ConnectionIndex(IEnumerable<ConnectionUse> uses, TimeProvider time)
    {
        _time = time;
        foreach ((IClientConnection connection, (string, string)? member, HashSet<TopicPartition> fetched) in uses)
        {
            if (member is not null)
            {
                _byMember.GetOrAdd(member.Value).Add(connection);
            }

            foreach (TopicPartition partition in fetched)
            {
                _fetchers.GetOrAdd((connection.Client, partition)).Add(connection);
            }

            foreach (TopicPartition partition in connection.Assigned)
            {
                _holders.GetOrAdd((connection.Client, partition)).Add(connection);
            }
        }
    }

    /// <summary>Whether an open connection has named a member, as heartbeats, commits and a share group's fetches do.</summary>
    public bool IsConnected(string groupId, string memberId) => _byMember.GetValueOrDefault((groupId, memberId))?.Exists(IsOpen) == true;

    /// <summary>
    /// Whether the member of a closed connection may still fetch over another one. A Fetch names no member, so this counts: one of the
    /// member's partitions has more fetching connections of its client than the connected members of other groups explain.
    /// </summary>
    public bool MayStillFetch(IClientConnection closed) => closed.Assigned.Any(partition => MayStillFetch(closed, partition));

    private static bool IsOpen(IClientConnection connection) => connection.ClosedAt == 0;

    private bool MayStillFetch(IClientConnection closed, TopicPartition partition)
    {
        List<IClientConnection> fetchers = _fetchers.GetValueOrDefault((closed.Client, partition)) ?? [];
        List<IClientConnection> holders = _holders.GetValueOrDefault((closed.Client, partition)) ?? [];

        // If the member has lost its fetching connection too, only a newer one can be its own.
        IClientConnection? lost = fetchers.Find(each => !IsOpen(each) && _time.GetElapsedTime(each.ClosedAt, closed.ClosedAt).Duration() < SameClose);
        return fetchers.Count(IsCandidate) > holders.Count(IsCandidate);

        bool IsCandidate(IClientConnection each) => IsOpen(each) && (lost is null || _time.GetElapsedTime(each.OpenedAt, lost.ClosedAt) < SameClose);
    }
}
