using Compat.Wire;

namespace Compat.Testing.Traffic;

/// <summary>
/// The part of the <see cref="ConsumerModel"/> that tells whether members know where to read. ListOffsets and Fetch name no group, so they
/// count for the members with their client id. It keeps 100,000 assignments. The caller synchronizes it.
/// </summary>
internal sealed class ReaderPositions(TimeProvider time)
{
    private const int Limit = 100_000;

    // Most disconnected members never return, so requests count only for the latest few of a client id and a partition.
    private const int MaxDisconnected = 8;

    // Some clients ask for the start of the log first, and for its end right after that.
    private static readonly TimeSpan SecondLookup = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<(string Group, TopicPartition Partition), Assignment> _byGroup = [];
    private readonly Dictionary<(string Client, TopicPartition Partition), List<Assignment>> _byClient = [];

    // Clients that have started without asking for the end. After a rebalance they may ask nothing: librdkafka caches the log's start.
    private readonly HashSet<(string Group, string Client)> _selfStarters = [];

    // Clients that have asked for the end. They would skip a record if an outdated fetch passed for their position.
    private readonly HashSet<(string Group, string Client)> _endStarters = [];

    public bool HasRoomFor(int partitions) => _byGroup.Count + partitions <= Limit;

    public bool HasPosition(MemberKey member, TopicPartition partition) =>
        _byGroup.TryGetValue((member.Group, partition), out Assignment? assignment) && assignment.Member.Key == member && HasPosition(assignment);

    /// <summary>Whether a disconnected member's partition has more open fetch connections than connected members explain.</summary>
    public bool IsStillFetching(GroupMember member) => member.Partitions.Any(partition =>
        _byGroup[(member.Key.Group, partition)].Readers.Count(reader => reader.IsOpen)
        > OfClient(partition, member.Client).Count(other => other.IsConnected));

    /// <summary>Notes that a member has given up all but some partitions.</summary>
    public void Keep(GroupMember member, HashSet<TopicPartition> kept)
    {
        foreach (TopicPartition partition in member.Partitions.Except(kept).ToList())
        {
            Revoke(member.Key.Group, partition);
        }
    }

    /// <summary>Notes a join. Some clients give up their partitions in it, but keep the positions of those that they get again.</summary>
    public void OnJoin(GroupMember member, HashSet<TopicPartition> kept)
    {
        member.FormerPartitions.UnionWith(member.Partitions);
        Keep(member, kept);
    }

    /// <summary>Notes a member's whole assignment. It has no position in the partitions that are new to it.</summary>
    public void Assign(GroupMember member, HashSet<TopicPartition> partitions)
    {
        Keep(member, partitions);
        foreach (TopicPartition partition in partitions.Except(member.Partitions).ToList())
        {
            Revoke(member.Key.Group, partition);
            if (HasRoomFor(1))
            {
                _byGroup[(member.Key.Group, partition)] = new Assignment(member)
                {
                    AcceptsFetches = member.FormerPartitions.Contains(partition),
                    MayStartAtEnd = _endStarters.Contains((member.Key.Group, member.Client)),
                };
                member.Partitions.Add(partition);
            }
        }

        member.FormerPartitions.Clear();
        Index(member);
    }

    /// <summary>Updates the index by client id after a change of a member's partitions or connection.</summary>
    public void Index(GroupMember member)
    {
        foreach (TopicPartition partition in member.Partitions)
        {
            Assignment assignment = _byGroup[(member.Key.Group, partition)];
            _byClient.TryAdd((member.Client, partition), []);
            List<Assignment> readers = _byClient[(member.Client, partition)];
            readers.Remove(assignment);
            readers.Add(assignment);
            if (readers.FindAll(each => !each.IsConnected) is { Count: > MaxDisconnected } disconnected)
            {
                readers.Remove(disconnected[0]);
            }
        }
    }

    /// <summary>Notes that a group has a committed offset to start from.</summary>
    public void OnCommitFound(string group, TopicPartition partition, bool isDeleted)
    {
        if (_byGroup.TryGetValue((group, partition), out Assignment? assignment))
        {
            assignment.IsCertain |= !isDeleted;
            assignment.AcceptsFetches = true;
        }
    }

    /// <summary>Notes an answer to ListOffsets. Members with one client id are ready when as many connections have had one.</summary>
    public void OnLookup(ClientConnection connection, TopicPartition partition, bool isOfEnd)
    {
        // The count below stays short if another member turns out to need no lookup, and it omits a member that is reconnecting.
        foreach (Assignment assignment in AllOfClient(partition, connection.Client).Where(each => !each.IsCertain))
        {
            assignment.AcceptsFetches = true;
            if (isOfEnd && _endStarters.Count < Limit)
            {
                _endStarters.Add((assignment.Member.Key.Group, connection.Client));
            }
        }

        List<Assignment> waiting = OfClient(partition, connection.Client).FindAll(each => each is { IsCertain: false, LookedUpAt: null });
        waiting.ForEach(each => each.Lookups.Add(connection));
        if (!waiting.Exists(each => each.Lookups.Count >= waiting.Count))
        {
            return;
        }

        foreach (Assignment assignment in waiting)
        {
            assignment.LookedUpAt = time.GetTimestamp();
            assignment.IsCertain = isOfEnd;
            assignment.Lookups.Clear();
        }
    }

    /// <summary>Notes a fetch. A connection's first one for a partition is the only sign of a member that stores its own offsets.</summary>
    public void OnFetch(string client, TopicPartition partition, bool isFirst)
    {
        List<Assignment> all = OfClient(partition, client);
        foreach (Assignment assignment in all.Where(each => !each.IsCertain))
        {
            (string, string) reader = (assignment.Member.Key.Group, client);
            bool isSign = (isFirst && all.Count == 1) || _selfStarters.Contains(reader);
            assignment.AcceptsFetches |= isSign;
            assignment.IsCertain = (isSign && !assignment.MayStartAtEnd) || HasPosition(assignment);
            if ((assignment.IsCertain || (isFirst && assignment.LookedUpAt is not null)) && _selfStarters.Count < Limit)
            {
                _selfStarters.Add(reader);
            }
        }
    }

    /// <summary>
    /// Notes any fetch from a valid offset, once. Members with one client id are ready when as many connections have sent one.
    /// A client may have built a connection's first fetch before it lost its former position. It builds the second after that one's response.
    /// </summary>
    public void OnReading(ClientConnection connection, TopicPartition partition)
    {
        List<Assignment> all = OfClient(partition, connection.Client);
        foreach (Assignment assignment in all)
        {
            assignment.Readers.RemoveWhere(reader => !reader.IsOpen || reader.Broker != connection.Broker);
            assignment.CurrentReaders.IntersectWith(assignment.Readers);
            bool isRepeated = !assignment.Readers.Add(connection);
            if (isRepeated || !assignment.MayStartAtEnd)
            {
                assignment.CurrentReaders.Add(connection);
            }

            assignment.IsCertain |= assignment.AcceptsFetches && assignment.CurrentReaders.Count >= all.Count;
        }
    }

    private bool HasPosition(Assignment assignment) =>
        assignment.IsCertain || (assignment.LookedUpAt is { } lookup && time.GetElapsedTime(lookup) > SecondLookup);

    /// <summary>A member with a closed connection is probably gone, so it counts only if there is no other.</summary>
    private List<Assignment> OfClient(TopicPartition partition, string client)
    {
        List<Assignment> all = AllOfClient(partition, client);
        List<Assignment> connected = all.FindAll(each => each.IsConnected);
        return connected.Count > 0 ? connected : all;
    }

    private List<Assignment> AllOfClient(TopicPartition partition, string client) => _byClient.GetValueOrDefault((client, partition)) ?? [];

    private void Revoke(string group, TopicPartition partition)
    {
        if (!_byGroup.Remove((group, partition), out Assignment? assignment))
        {
            return;
        }

        // A fetch without a session does not say that it has dropped a partition. Other readers name it again in their next fetch.
        foreach (ClientConnection reader in assignment.Readers.Where(each => each is { IsOpen: true, HasFetchSession: false }))
        {
            reader.Offsets.Remove(partition);
        }

        assignment.Member.Partitions.Remove(partition);
        List<Assignment>? readers = _byClient.GetValueOrDefault((assignment.Member.Client, partition));
        readers?.Remove(assignment);
        if (readers is [])
        {
            _byClient.Remove((assignment.Member.Client, partition));
        }
    }

    private sealed class Assignment(GroupMember member)
    {
        public GroupMember Member => member;

        public bool IsConnected => member.Connection.IsOpen;

        public HashSet<ClientConnection> Lookups { get; } = [];

        /// <summary>Whether fetches may be the only sign of its position, as when the member has kept it or has cached the log's start.</summary>
        public bool AcceptsFetches { get; set; }

        /// <summary>Whether its client has asked for the end after an earlier assignment.</summary>
        public bool MayStartAtEnd { get; init; }

        /// <summary>The connections with its client id that have fetched the partition since the assignment.</summary>
        public HashSet<ClientConnection> Readers { get; } = [];

        /// <summary>The readers whose fetches count as a position.</summary>
        public HashSet<ClientConnection> CurrentReaders { get; } = [];

        public long? LookedUpAt { get; set; }

        public bool IsCertain { get; set; }
    }
}
