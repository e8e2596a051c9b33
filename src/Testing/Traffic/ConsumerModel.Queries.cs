using Compat.Wire;

namespace Compat.Testing.Traffic;

internal enum Liveness
{
    /// <summary>The member is connected, or nothing shows that it has ended.</summary>
    Alive,

    /// <summary>It lost its connection during a fault, and no consumer with its client id is connected.</summary>
    Missing,

    /// <summary>It closed a healthy connection without leaving its group.</summary>
    Dead,
}

/// <summary>What assertions, resets and the clock ask.</summary>
internal sealed partial class ConsumerModel
{
    // A third of the default session, which is the longest heartbeat interval that Kafka recommends.
    private static readonly TimeSpan LongestInterval = TimeSpan.FromSeconds(15);

    /// <summary>Whether a member knows where to read one of its partitions.</summary>
    public bool HasPosition(MemberKey member, TopicPartition partition)
    {
        lock (_lock)
        {
            return _positions.HasPosition(member, partition);
        }
    }

    /// <summary>Whether a member of a group is connected, or is expected back.</summary>
    public bool HasMemberOf(string group)
    {
        lock (_lock)
        {
            return _connections.SelectMany(connection => connection.Members).Any(member => member.Key.Group == group);
        }
    }

    public Liveness LivenessOf(MemberKey key)
    {
        lock (_lock)
        {
            return _members.GetValueOrDefault(key) switch
            {
                null or { Connection.IsOpen: true } => Liveness.Alive,
                { Connection.IsDisturbed: false } => Liveness.Dead,
                { Client: var client } when _connections.Any(other => other.IsOpen && other.Client == client) => Liveness.Alive,
                _ => Liveness.Missing,
            };
        }
    }

    /// <summary>
    /// Whether a live member has sent a broker no heartbeat since a jump of the clock. Its own clock does not jump, so the group
    /// coordinator's timers wait for that heartbeat, and then only the sessions of dead members end.
    /// </summary>
    public bool AwaitsHeartbeat(int broker, long jumpedAt)
    {
        lock (_lock)
        {
            return _connections.Any(connection => connection is { IsOpen: true, Members.Count: > 0, LastHeartbeat: { } last }
                && connection.Broker == broker && last.ReceivedAt < jumpedAt && time.GetElapsedTime(last.AnsweredAt) < LongestInterval);
        }
    }

    /// <summary>Whether all readers have fetched, and no consumer fetches below the start offsets.</summary>
    /// <param name="starts">The start offsets.</param>
    /// <param name="assigned">A partition for each group member that reads it.</param>
    public bool HaveReached(IReadOnlyDictionary<TopicPartition, long> starts, List<TopicPartition> assigned)
    {
        lock (_lock)
        {
            return FindBehind(starts).Count == 0 && assigned.GroupBy(partition => partition)
                .All(readers => _connections.Count(connection => connection.Offsets.ContainsKey(readers.Key)) >= readers.Count());
        }
    }

    /// <summary>Forgets the fetch offsets below the start offsets, whose consumers are paused or gone.</summary>
    public void ForgetBehind(IReadOnlyDictionary<TopicPartition, long> starts)
    {
        lock (_lock)
        {
            foreach ((ClientConnection connection, TopicPartition partition) in FindBehind(starts))
            {
                connection.Offsets.Remove(partition);
                EndIfReplaced(connection);
            }
        }
    }

    private List<(ClientConnection Connection, TopicPartition Partition)> FindBehind(IReadOnlyDictionary<TopicPartition, long> starts) =>
    [
        .. from connection in _connections
           from offset in connection.Offsets
           where offset.Value < starts.GetValueOrDefault(offset.Key)
           select (connection, offset.Key),
    ];
}
