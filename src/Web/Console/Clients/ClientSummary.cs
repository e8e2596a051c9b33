using Compat.Brokers.Clients;

namespace Compat.Web.Console.Clients;

/// <summary>One client with its connections to all brokers. Times are milliseconds since 1970.</summary>
internal sealed class ClientSummary(ClientIdentity identity)
{
    private readonly Dictionary<string, TopicReport> _topics = [];
    private ConnectionReport? _newest;
    private long _failedOnConnections;
    private long _failedInReports;

    public ClientIdentity Identity => identity;

    public List<ConnectionReport> Connections { get; } = [];

    public List<RequestReport> Requests { get; } = [];

    /// <summary>The sums over its connections, without positions.</summary>
    public List<TopicReport> Topics { get; } = [];

    public HashSet<string> Groups { get; } = [];

    /// <summary>The most telling of its connections' waits; null if none waits.</summary>
    public WaitReport? Wait { get; private set; }

    /// <summary>What keeps it from working; null if nothing does.</summary>
    public Trouble? Trouble { get; set; }

    public bool IsOpen { get; private set; }

    /// <summary>The port of its newest connection, and of an open one if there is any.</summary>
    public int Port => _newest?.Port ?? 0;

    public long FirstSeen { get; private set; } = long.MaxValue;

    public long LastSeen { get; private set; }

    public long RequestCount { get; private set; }

    public long Failures => Math.Max(_failedOnConnections, _failedInReports);

    public long Written { get; private set; }

    public long Read { get; private set; }

    public void Add(ConnectionReport connection)
    {
        Connections.Add(connection);
        bool isOpen = connection.ClosedAt == 0;
        _newest = _newest is null || (isOpen && !IsOpen) || (isOpen == IsOpen && connection.OpenedAt > _newest.OpenedAt) ? connection : _newest;
        IsOpen |= isOpen;
        Note(connection.OpenedAt, Math.Max(connection.OpenedAt, Math.Max(connection.LastRequestAt, connection.ClosedAt)));
        RequestCount += connection.Requests;
        _failedOnConnections += connection.Failures;
        Wait = connection.Wait is { } wait && (Wait is null || Rank(wait) > Rank(Wait)) ? wait : Wait;
        if (connection.Group is { } group)
        {
            Groups.Add(group);
        }

        connection.Topics.ForEach(Add);

        static long Rank(WaitReport wait) => wait.WaitedMs + (wait.IsRoutine ? 0 : int.MaxValue);
    }

    public void Add(RequestReport request)
    {
        Requests.Add(request);
        Note(request.FirstAt, request.LastAt);

        // One request may have several reports, so the largest count is the only safe one.
        _failedInReports = request.IsFailed ? Math.Max(_failedInReports, request.Count) : _failedInReports;
    }

    public TopicReport? FindTopic(string? name) => name is null ? null : _topics.GetValueOrDefault(name);

    private void Note(long first, long last) => (FirstSeen, LastSeen) = (Math.Min(FirstSeen, first), Math.Max(LastSeen, last));

    private void Add(TopicReport topic)
    {
        if (!_topics.TryGetValue(topic.Name, out TopicReport? sum))
        {
            Topics.Add(_topics[topic.Name] = sum = new TopicReport { Name = topic.Name });
        }

        (Written, Read) = (Written + topic.Written, Read + topic.Read);
        (sum.Written, sum.Read) = (sum.Written + topic.Written, sum.Read + topic.Read);
        sum.LastWriteAt = Math.Max(sum.LastWriteAt, topic.LastWriteAt);
        sum.LastReadAt = Math.Max(sum.LastReadAt, topic.LastReadAt);
        sum.LastFetchAt = Math.Max(sum.LastFetchAt, topic.LastFetchAt);
    }
}
