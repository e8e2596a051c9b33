using Compat.Brokers.Fetching;
using Compat.Wire;

namespace Compat.Testing.Traffic;

internal enum Liveness
{
    /// <summary>The member is connected, or nothing shows that it has ended.</summary>
    Alive,

    /// <summary>It lost its connection during a fault, and no consumer with its client id is connected; or it only fetches.</summary>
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

    /// <summary>The groups in which a connected member has a partition.</summary>
    public List<string> FindGroupsOf(TopicPartition partition)
    {
        lock (_lock)
        {
            return [.. _members.Values.Where(each => each.Connection.IsOpen && each.Partitions.Contains(partition)).Select(each => each.Key.Group).Distinct()];
        }
    }

    public Liveness LivenessOf(MemberKey key)
    {
        lock (_lock)
        {
            return _members.GetValueOrDefault(key) switch
            {
                null or { Connection.IsOpen: true } => Liveness.Alive,
                { Connection.IsDisturbed: false } member => IsDead(member) ? Liveness.Dead : Liveness.Missing,
                { Client: var client } when _connections.Any(other => other.IsOpen && other.Client == client) => Liveness.Alive,
                _ => Liveness.Missing,
            };
        }
    }

    /// <summary>
    /// Whether a live member has had no heartbeat accepted since a jump of the clock. Its own clock does not jump, so the group
    /// coordinators' timers wait for that heartbeat, and then only the sessions of dead members end. All coordinators wait, because
    /// the member may be on its way to another one.
    /// </summary>
    public bool AwaitsHeartbeat(long jumpedAt)
    {
        lock (_lock)
        {
            return _members.Values.Any(member => member is { WaitsForGroup: false, ExpectedSince: { } since }
                && member.HeartbeatReceivedAt < jumpedAt && time.GetElapsedTime(since) < LongestInterval && !IsDead(member));
        }
    }

    /// <summary>The partitions in which a live member does not know yet where to read.</summary>
    public List<(string Client, TopicPartition Partition)> FindUnpositioned(Func<TopicPartition, bool> includes)
    {
        lock (_lock)
        {
            return
            [
                .. from member in _members.Values
                   where !IsDead(member)
                   from partition in member.Partitions
                   where includes(partition) && !_positions.HasPosition(member.Key, partition)
                   select (member.Client, partition),
            ];
        }
    }

    /// <summary>The consumers that have got OFFSET_OUT_OF_RANGE below the start offsets, or will get it.</summary>
    /// <param name="starts">The start offsets.</param>
    /// <param name="hasGaps">Whether a reset has set them.</param>
    public List<(string Client, TopicPartition Partition)> FindOutOfRange(IReadOnlyDictionary<TopicPartition, long> starts, bool hasGaps)
    {
        lock (_lock)
        {
            return FindBehind(starts, hasGaps).ConvertAll(each => (each.Connection.Client, each.Partition));
        }
    }

    /// <summary>Forgets the fetch offsets of <see cref="FindOutOfRange"/>, whose consumers are paused or gone.</summary>
    public void ForgetOutOfRange(IReadOnlyDictionary<TopicPartition, long> starts, bool hasGaps)
    {
        lock (_lock)
        {
            foreach ((ClientConnection connection, TopicPartition partition) in FindBehind(starts, hasGaps))
            {
                connection.Offsets.Remove(partition);
                EndIfReplaced(connection);
            }
        }
    }

    // librdkafka closes only the coordinator's connection when a heartbeat times out. A consumer that has ended closes all.
    private bool IsDead(GroupMember member) => member.Connection is { IsOpen: false, IsDisturbed: false } && !_positions.IsStillFetching(member);

    private List<(ClientConnection Connection, TopicPartition Partition)> FindBehind(IReadOnlyDictionary<TopicPartition, long> starts, bool hasGaps) =>
    [
        .. from connection in _connections
           from offset in connection.Offsets
           where offset.Value < starts.GetValueOrDefault(offset.Key)
           let passesGap = hasGaps && connection.PassesGaps && ResetGaps.AppliesTo(offset.Key.Topic)
           where !passesGap || connection.LostPositions.Contains(offset.Key)
           select (connection, offset.Key),
    ];
}
