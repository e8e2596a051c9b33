using Compat.Wire;
using static Compat.Testing.Traffic.ClientEvent;

namespace Compat.Testing.Traffic;

/// <summary>
/// The consumers of a cluster, as their events show them. Assertions, resets and the clock ask it. It is thread-safe. It keeps
/// 10,000 connections and as many members, and forgets the disconnected ones when it is full.
/// </summary>
/// <param name="time">The running time, which the test's jumps do not change.</param>
internal sealed partial class ConsumerModel(TimeProvider time)
{
    public const int Limit = 10_000;

    // librdkafka starts within milliseconds. The rest is for a busy machine.
    private static readonly TimeSpan RebootstrapWindow = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly ReaderPositions _positions = new(time);
    private readonly Dictionary<MemberKey, GroupMember> _members = [];

    // The open and the interrupted connections that have fetched or sent heartbeats.
    private readonly HashSet<ClientConnection> _connections = [];

    /// <summary>The records that the test has sent, and whether consumers have got them.</summary>
    public TestInputs Inputs { get; } = new();

    public void Apply(ClientConnection connection, List<ClientEvent> events)
    {
        lock (_lock)
        {
            events.ForEach(each => Apply(connection, each));
        }
    }

    /// <summary>Stops expecting the clients whose connections the cluster has closed.</summary>
    public void ForgetClosed()
    {
        lock (_lock)
        {
            foreach (ClientConnection connection in _connections.Where(each => !each.IsOpen).ToList())
            {
                Silence(connection);
                End(connection);
            }
        }
    }

    /// <summary>Notes that all faults and outages have ended, so that the next jump waits for the members that they have silenced.</summary>
    public void ExpectHeartbeats()
    {
        lock (_lock)
        {
            foreach (GroupMember member in _members.Values.Where(member => member.Connection.IsDisturbed))
            {
                member.ExpectedSince = time.GetTimestamp();
            }
        }
    }

    /// <summary>The members that a coordinator has accepted.</summary>
    public List<MemberKey> ListMembers()
    {
        lock (_lock)
        {
            return [.. _members.Values.Where(member => member.HeartbeatReceivedAt is not null).Select(member => member.Key)];
        }
    }

    /// <summary>Notes that a member is no longer in its group.</summary>
    public void Forget(MemberKey key)
    {
        lock (_lock)
        {
            if (_members.Remove(key, out GroupMember? member))
            {
                _positions.Keep(member, []);
                Detach(member);
            }
        }
    }

    private void Apply(ClientConnection connection, ClientEvent happened)
    {
        switch (happened)
        {
            case Heartbeat heartbeat:
                Attach(connection, heartbeat.Member);
                _members.GetValueOrDefault(heartbeat.Member)?.WaitsForGroup = heartbeat.WaitsForGroup;
                break;
            case HeartbeatEnded ended:
                OnHeartbeatEnded(connection, ended);
                break;
            case Joining joining when _members.TryGetValue(joining.Member, out GroupMember? member):
                _positions.OnJoin(member, joining.Kept);
                break;
            case Assigned assigned:
                OnAssigned(assigned);
                break;
            case Left left:
                Forget(left.Member);
                break;
            case CommitFound found:
                _positions.OnCommitFound(found.Group, found.Partition, found.IsDeleted);
                break;
            case OffsetListed listed:
                _positions.OnLookup(connection, listed.Partition, listed.IsOfEnd);
                break;
            case Fetching fetch:
                OnFetch(connection, fetch);
                break;
            case FetchContinued:
                OnFetchContinued(connection);
                break;
            case Fetched fetched when connection.IsOpen:
                // A closed consumer's last fetch may still be answered. If a revocation has removed the offset, 0 errs towards no warning.
                Inputs.NoteFetch(fetched.Partition, connection.Offsets.GetValueOrDefault(fetched.Partition), fetched.HighWatermark);
                break;
            case Acquired acquired:
                Inputs.NoteFetch(acquired.Partition, acquired.From, acquired.To);
                break;
            case OutOfRange refused:
                connection.LostPositions.Add(refused.Partition);
                break;
            case FetchStopped stopped:
                connection.Offsets.Remove(stopped.Partition);
                break;
            case FaultHit hit:
                connection.IsDisturbed = true;
                if (hit.IsOfHeartbeat)
                {
                    Silence(connection);
                }

                break;
            case Closed closed:
                OnClosed(connection, closed.IsByClient);
                break;
        }
    }

    private void Attach(ClientConnection connection, MemberKey key)
    {
        Track(connection);
        if (!_members.TryGetValue(key, out GroupMember? member))
        {
            Add(connection, key);
            return;
        }

        // A waiting request may end after its client has moved to another connection.
        if (member.Connection != connection && connection.IsOpen)
        {
            Detach(member);
            member.Connection = connection;
            connection.Members.Add(member);
            _positions.Index(member);
        }
    }

    private void Add(ClientConnection connection, MemberKey key)
    {
        if (_members.Count == Limit)
        {
            ForgetDisconnectedMembers();
        }

        if (key.Id.Length > 0 && _members.Count < Limit)
        {
            _members[key] = new GroupMember(key, connection);
            connection.Members.Add(_members[key]);
        }
    }

    private void Detach(GroupMember member)
    {
        member.Connection.Members.Remove(member);
        EndIfReplaced(member.Connection);
    }

    private void OnHeartbeatEnded(ClientConnection connection, HeartbeatEnded ended)
    {
        Attach(connection, ended.Member);
        if (connection.IsOpen && ended.Error is { } error)
        {
            connection.IsDisturbed = error.IsRetriable();
        }

        if (!_members.TryGetValue(ended.Member, out GroupMember? member) || member.Connection != connection)
        {
            return;
        }

        member.WaitsForGroup = false;
        if (ended.Error == ErrorCode.None)
        {
            member.HeartbeatReceivedAt = ended.ReceivedAt;
            member.ExpectedSince = time.GetTimestamp();
        }
        else if (ended.Error is { } refusal && refusal != ErrorCode.RebalanceInProgress && !refusal.IsRetriable())
        {
            member.ExpectedSince = null;
        }
    }

    private static void Silence(ClientConnection connection)
    {
        foreach (GroupMember member in connection.Members)
        {
            member.ExpectedSince = null;
        }
    }

    private void OnAssigned(Assigned assigned)
    {
        if (!_positions.HasRoomFor(assigned.Partitions.Count))
        {
            ForgetDisconnectedMembers();
        }

        if (_members.TryGetValue(assigned.Member, out GroupMember? member))
        {
            _positions.Assign(member, assigned.Partitions);
        }
    }

    private void OnFetch(ClientConnection connection, Fetching fetch)
    {
        Track(connection);
        if (fetch.IsDeleted)
        {
            connection.LostPositions.Add(fetch.Partition);
        }
        else
        {
            connection.LostPositions.Remove(fetch.Partition);
            bool isFirst = connection.FetchedPartitions.Add(fetch.Partition);
            _positions.OnFetch(connection.Client, fetch.Partition, isFirst);
            if (!fetch.ContinuesSession)
            {
                _positions.OnReading(connection, fetch.Partition);
            }
        }

        // The client may have reconnected, or followed the leader.
        if (!connection.Offsets.ContainsKey(fetch.Partition) && _connections.FirstOrDefault(IsPredecessor) is { } predecessor)
        {
            connection.InterruptedAt = predecessor.InterruptedAt;
            connection.Offsets[fetch.Partition] = predecessor.Offsets[fetch.Partition];
            predecessor.Offsets.Remove(fetch.Partition);
            EndIfReplaced(predecessor);
        }

        if (connection.Offsets.TryGetValue(fetch.Partition, out long previous) && previous != fetch.Offset)
        {
            connection.InterruptedAt = null;
        }

        connection.Offsets[fetch.Partition] = fetch.Offset;

        bool IsPredecessor(ClientConnection other) =>
            other.Client == connection.Client && (!other.IsOpen || other.Broker != connection.Broker) && other.Offsets.ContainsKey(fetch.Partition);
    }

    private void OnFetchContinued(ClientConnection connection)
    {
        foreach (TopicPartition partition in connection.Offsets.Keys.Except(connection.LostPositions))
        {
            _positions.OnReading(connection, partition);
        }
    }

    private void OnClosed(ClientConnection connection, bool isByClient)
    {
        bool isExpectedBack = !isByClient || MayBeRebootstrap(connection);
        if (!isByClient)
        {
            connection.InterruptedAt = time.GetTimestamp();
        }

        connection.State = ClientConnectionState.Interrupted;
        connection.IsDisturbed |= isExpectedBack;
        foreach (GroupMember member in connection.Members)
        {
            _positions.Index(member);
        }

        if (isExpectedBack)
        {
            EndIfReplaced(connection);
        }
        else
        {
            End(connection);
        }
    }

    /// <summary>
    /// When librdkafka loses its last fetch connection, it bootstraps again. It then closes the healthy connection to its coordinator,
    /// and a fetch connection that it has just opened. Those closes do not mean that the consumer has ended.
    /// </summary>
    private bool MayBeRebootstrap(ClientConnection closed) => closed.Members.Count == 0
        ? IsRecovering(closed)
        : _connections.Any(other => other.Client == closed.Client && other.Offsets.Count > 0 && IsRecovering(other));

    private bool IsRecovering(ClientConnection connection) =>
        (connection.IsOpen && connection.IsClosedByFault())
        || (connection.InterruptedAt is { } interruption && time.GetElapsedTime(interruption) < RebootstrapWindow);

    private void Track(ClientConnection connection)
    {
        if (_connections.Count == Limit && !_connections.Contains(connection))
        {
            ForgetClosed();
        }

        if (connection.IsOpen && _connections.Count < Limit)
        {
            _connections.Add(connection);
        }
    }

    private void EndIfReplaced(ClientConnection connection)
    {
        if (connection is { IsOpen: false, Members.Count: 0, Offsets.Count: 0 })
        {
            End(connection);
        }
    }

    private void End(ClientConnection connection)
    {
        connection.State = ClientConnectionState.Ended;
        _connections.Remove(connection);
    }

    private void ForgetDisconnectedMembers() =>
        _members.Values.Where(member => !member.Connection.IsOpen).Select(member => member.Key).ToList().ForEach(Forget);
}
