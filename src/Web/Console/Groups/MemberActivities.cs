using Compat.Brokers.Clients;
using Compat.Web.Console.Api;
using Compat.Web.Console.Clients;
using Compat.Wire;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>What the brokers saw of a member's client.</summary>
/// <param name="connection">The connection of its last heartbeat.</param>
internal sealed class MemberActivity(ConnectionReport connection)
{
    private const long QuietMs = 3000;

    /// <summary>When it was last sent records; 0 if never.</summary>
    public long DeliveredMs { get; private set; }

    public int Port => connection.Port;

    public string? Software => connection.Client.Software is "" ? null : connection.Client.Software;

    /// <summary>The client's id in the API.</summary>
    public string Link => connection.Client.Id;

    /// <summary>When its last connection closed; -1 while one is open.</summary>
    public long ClosedMs { get; init; } = -1;

    /// <summary>Its last fetch; -1 if none is known.</summary>
    public long FetchedMs { get; private set; } = -1;

    /// <summary>Whether its fetches have found nothing for a while. Whether one waits right now would change with each poll.</summary>
    public bool WaitsForRecords => FetchedMs - DeliveredMs > QuietMs;

    /// <summary>Null if none of its fetches is known.</summary>
    public bool? IsReadCommitted { get; private set; }

    /// <summary>How far it has fetched the partitions that it holds, by <see cref="KeyOf"/>.</summary>
    public Dictionary<string, PositionReport> Positions { get; } = [];

    public static string KeyOf(string topic, int partition) => $"{topic} {partition}";

    public void AddFetches(ConnectionReport fetching)
    {
        if (fetching.LastFetchAt > 0)
        {
            FetchedMs = Math.Max(FetchedMs, fetching.LastFetchAt);
            fetching.Topics.ForEach(topic => DeliveredMs = Math.Max(DeliveredMs, topic.LastReadAt));
            IsReadCommitted = fetching.ReadsCommitted;
        }
    }
}

/// <summary>
/// Joins members with connections. Heartbeats name their member, but a Fetch does not, and it uses another connection. So a member's fetches are those of the
/// same client for the partitions that it holds.
/// </summary>
internal sealed class MemberActivities
{
    /// <summary>With more processes of one client id in one partition, their fetches stay unknown.</summary>
    private const int MaxCandidates = 16;

    /// <summary>A position that a connection has not fetched for this long, while it fetched others, is of a partition that it has lost.</summary>
    private const long StaleMs = 3000;

    /// <summary>Processes that started within this time cannot be told apart.</summary>
    private const long SameStartMs = 500;

    /// <summary>A member opens its connections to the leaders within this time after it joins.</summary>
    private const long FirstFetchMs = 10_000;

    private readonly Dictionary<string, List<ConnectionReport>> _byMember = [];
    private readonly Dictionary<string, List<Fetcher>> _byPartition = [];
    private readonly Dictionary<string, List<ConnectionReport>> _openByGroup = [];
    private readonly Dictionary<string, HashSet<string>> _clientsByName = [];

    public MemberActivities(IEnumerable<ConnectionReport> connections)
    {
        foreach (ConnectionReport connection in connections)
        {
            if (connection is { Group: not null, MemberId.Length: > 0 })
            {
                Add(_byMember, $"{connection.Group}\n{connection.MemberId}", connection);
            }

            if (connection is { Group: not null, ClosedAt: 0, LastHeartbeatAt: > 0 })
            {
                Add(_openByGroup, connection.Group, connection);
            }

            _clientsByName.TryAdd(connection.ClientId, []);
            _clientsByName[connection.ClientId].Add(connection.Client.Id);
            connection.Topics.ForEach(topic => topic.Positions.ForEach(position =>
                Add(_byPartition, $"{connection.Client.Id} {MemberActivity.KeyOf(topic.Name, position.Partition)}", new Fetcher(connection, position))));
        }
    }

    /// <summary>Reads the connections that the caller may see, unless the groups have neither members nor departures.</summary>
    public static async Task<MemberActivities> ReadAsync(ConsoleCall call, List<GroupReport> groups)
    {
        if (!groups.Exists(group => group.Members.Count > 0 || group.Departures.Count > 0))
        {
            return new MemberActivities([]);
        }

        ClusterClients clients = await ClusterClients.ReadAsync(call, new ClientQuery { WithPositions = true });
        return new MemberActivities(clients.Connections);
    }

    /// <summary>The open connections that have sent heartbeats to a group.</summary>
    public List<ConnectionReport> OpenConnectionsOf(string group) => _openByGroup.GetValueOrDefault(group) ?? [];

    /// <summary>A time by which a client of some former members had been sent a record; null if no known connection got it.</summary>
    public long? FirstDeliveryMs(List<DepartureReport> members, TopicPartition partition, long offset) => members
        .Select(member => member.ClientId)
        .Distinct()
        .SelectMany(name => _clientsByName.GetValueOrDefault(name) ?? [])
        .SelectMany(id => _byPartition.GetValueOrDefault($"{id} {MemberActivity.KeyOf(partition.Topic, partition.Partition)}") ?? [])
        .Where(fetcher => fetcher.Position.FirstOffset <= offset && offset < fetcher.Position.Offset)
        .Min(fetcher => fetcher.Connection.Topics.Find(topic => topic.Name == partition.Topic)?.LastReadAt);

    /// <summary>The offset at which a member began to read a partition; null if it may have begun earlier on another connection.</summary>
    public long? StartOf(Member member, TopicPartition partition, long logStart)
    {
        string key = MemberActivity.KeyOf(partition.Topic, partition.Partition);
        if (member.Activity?.Positions.GetValueOrDefault(key) is not { } position)
        {
            return null;
        }

        if (position.FirstOffset <= logStart)
        {
            return logStart;
        }

        long joinedMs = member.Report.JoinedMs;
        List<Fetcher> fetchers = _byPartition[$"{member.Activity.Link} {key}"];
        bool isFirstConnection = fetchers.Exists(each => each.Position == position && each.Connection.OpenedAt <= joinedMs + FirstFetchMs);
        bool hasEarlier = fetchers.Exists(each => each.Position.FetchedAt >= joinedMs && each.Position.FirstOffset < position.FirstOffset);
        return isFirstConnection && !hasEarlier ? position.FirstOffset : null;
    }

    /// <summary>Null if no connection of the member is known.</summary>
    public MemberActivity? Of(GroupReport group, MemberReport member)
    {
        if (_byMember.GetValueOrDefault($"{group.Id}\n{member.Id}") is not { } own)
        {
            return null;
        }

        ConnectionReport last = own[0];
        own.ForEach(connection => last = connection.LastHeartbeatAt > last.LastHeartbeatAt ? connection : last);

        // A heartbeat after the close came over a connection that is not known here.
        bool isClosed = own.TrueForAll(connection => connection.ClosedAt > 0) && member.HeardMs <= last.ClosedAt + SameStartMs;
        var activity = new MemberActivity(last) { ClosedMs = isClosed ? last.ClosedAt : -1 };
        own.ForEach(activity.AddFetches);
        foreach (ReportedPartitions topic in member.Holds)
        {
            foreach (int partition in topic.Indexes)
            {
                string key = MemberActivity.KeyOf(topic.Topic, partition);
                if (Choose(_byPartition.GetValueOrDefault($"{last.Client.Id} {key}"), last, isClosed) is { } fetcher)
                {
                    activity.AddFetches(fetcher.Connection);
                    activity.Positions[key] = fetcher.Position;
                }
            }
        }

        return activity;
    }

    private static void Add<T>(Dictionary<string, List<T>> lists, string key, T item)
        where T : class => (lists.GetValueOrDefault(key) ?? (lists[key] = [])).Add(item);

    /// <summary>Processes with the same client id are one client. The member's own connection is the one that opened at about the time of its heartbeats' connection.</summary>
    private static Fetcher? Choose(List<Fetcher>? all, ConnectionReport heartbeats, bool isClosed)
    {
        if (all is null || all.Count > MaxCandidates * MaxCandidates)
        {
            return null;
        }

        List<Fetcher> candidates = all.FindAll(each => (each.Connection.ClosedAt > 0) == isClosed && (each.Connection.MemberId is null or "" || each.Connection.MemberId == heartbeats.MemberId));
        if (candidates.FindAll(each => each.Connection.LastFetchAt - each.Position.FetchedAt < StaleMs) is [_, ..] current)
        {
            candidates = current;
        }

        if (candidates.Count is 0 or > MaxCandidates)
        {
            return null;
        }

        long DistanceOf(Fetcher fetcher) => Math.Abs(fetcher.Connection.OpenedAt - heartbeats.OpenedAt);
        Fetcher best = candidates[0];
        candidates.ForEach(each => best = DistanceOf(each) < DistanceOf(best) ? each : best);
        return candidates.Exists(each => DistanceOf(each) < DistanceOf(best) + SameStartMs && !each.Agrees(best)) ? null : best;
    }

    private sealed class Fetcher(ConnectionReport connection, PositionReport position)
    {
        public ConnectionReport Connection => connection;

        public PositionReport Position => position;

        public bool Agrees(Fetcher other) =>
            position.Offset == other.Position.Offset && position.FirstOffset == other.Position.FirstOffset && connection.ReadsCommitted == other.Connection.ReadsCommitted;
    }
}
