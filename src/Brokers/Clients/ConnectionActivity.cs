using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Clients;

/// <summary>
/// The counts of one connection. Only the first request for an API, topic or partition allocates. Times are the time provider's timestamps,
/// and 0 means never. The object is its own lock.
/// </summary>
internal sealed partial class ConnectionActivity(ConnectionInfo connection, long openedAt)
{
    private ApiUse? _apis;
    private ClientIdentity? _identity;
    private string? _clientId;
    private string? _software;
    private Compat.Platform.Network.Principal? _principal;
    private long _requests;
    private long _failures;
    private long _lastRequestAt;
    private long _lastFetchAt;
    private long _lastHeartbeatAt;
    private string? _group;
    private string? _memberId;
    private string? _transactionalId;
    private bool _readsCommitted;
    private Progress _progress;

    public ConnectionInfo Connection => connection;

    public long ClosedAt { get; set; }

    /// <summary>For how many closed connections it counts.</summary>
    public int Weight { get; set; }

    /// <summary>The last time that a quota muted the connection; null if none has.</summary>
    public Throttling? Throttling { get; set; }

    /// <summary>The activity of a connection, which its first request creates.</summary>
    public static ConnectionActivity Of(ConnectionInfo connection, long now)
    {
        if (connection.Activity is not ConnectionActivity)
        {
            Interlocked.CompareExchange(ref connection.Activity, new ConnectionActivity(connection, now), null);
        }

        return (ConnectionActivity)connection.Activity!;
    }

    public static ConnectionActivity Of(RequestContext request) => Of(request.Connection, request.ReceivedAt);

    /// <summary>Who the client is. That changes during its first requests.</summary>
    public ClientIdentity Identify()
    {
        lock (this)
        {
            Compat.Platform.Network.Principal? principal = connection.IsAdmitted ? connection.Principal : null;
            if (_identity is null || _clientId != connection.ClientId || _software != connection.SoftwareVersion || _principal != principal)
            {
                (_clientId, _software, _principal) = (connection.ClientId, connection.SoftwareVersion, principal);
                _identity = ClientIdentity.Of(connection, _clientId);
            }

            return _identity;
        }
    }

    /// <summary>Counts a request that has ended.</summary>
    /// <param name="request">The request.</param>
    /// <param name="now">The time.</param>
    /// <param name="isPlain">Whether it has no report of its own.</param>
    /// <param name="isFailed">Whether it has failed.</param>
    public void Count(RequestContext request, long now, bool isPlain, bool isFailed)
    {
        lock (this)
        {
            _requests++;
            _failures += isFailed ? 1 : 0;
            _lastRequestAt = now;
            NoteNames(request, now);
            if (isPlain)
            {
                ApiUse? use = _apis;
                while (use is not null && use.Api != request.ApiKey)
                {
                    use = use.Next;
                }

                use ??= _apis = new ApiUse(request.ApiKey, now, _apis);
                (use.Version, use.LastAt, use.LastReceivedAt) = (request.ApiVersion, now, request.ReceivedAt);
                use.Count++;
            }
        }
    }

    /// <summary>Counts that the broker has refused the connection.</summary>
    public void CountRefusal()
    {
        lock (this)
        {
            _failures++;
        }
    }

    /// <summary>The connection without its wait; null if the query does not want it.</summary>
    public ConnectionReport? Report(ClientQuery query, int broker, Moment now)
    {
        ClientIdentity client = Identify();
        lock (this)
        {
            if (!query.Matches(client) || (query.Topic is not null && _topics?.ContainsKey(query.Topic) != true))
            {
                return null;
            }

            var report = new ConnectionReport(client)
            {
                Broker = broker,
                Listener = connection.ListenerName,
                Port = connection.RemoteEndPoint.Port,
                OpenedAt = now.TimeOf(openedAt),
                ClosedAt = now.TimeOf(ClosedAt),
                LastRequestAt = now.TimeOf(_lastRequestAt),
                LastFetchAt = now.TimeOf(_lastFetchAt),
                LastHeartbeatAt = now.TimeOf(_lastHeartbeatAt),
                Requests = _requests,
                Failures = _failures,
                Group = _group,
                MemberId = _memberId,
                TransactionalId = _transactionalId,
                ReadsCommitted = _readsCommitted,
                Progress = _progress,
                SucceededAt = [],
                RemovedVersions = connection.RemovedVersions?.Values.ToList(),
            };
            for (ApiUse? use = _apis; use is not null; use = use.Next)
            {
                report.SucceededAt[use.Api.ToString()] = now.TimeOf(use.LastAt);
            }

            AddTopics(report.Topics, query, now);
            return report;
        }
    }

    /// <summary>Adds one report for the plain successes of each API. Produce and Fetch have one for each topic.</summary>
    public void AddSuccesses(List<RequestReport> reports, ClientQuery query, int broker, Moment now)
    {
        ClientIdentity client = Identify();
        lock (this)
        {
            for (ApiUse? use = query.Matches(client) ? _apis : null; use is not null; use = use.Next)
            {
                var report = new RequestReport(client)
                {
                    Broker = broker,
                    Api = use.Api.ToString(),
                    Version = use.Version,
                    Group = NamesGroup(use.Api) ? _group : null,
                    Count = use.Count,
                    FirstAt = now.TimeOf(use.FirstAt),
                    LastAt = now.TimeOf(use.LastAt),
                    DurationMs = now.Between(use.LastReceivedAt, use.LastAt),
                };
                if (!AddByTopic(reports, report, use.Api, query, now) && query.Topic is null)
                {
                    reports.Add(report);
                }
            }
        }
    }

    private static bool NamesGroup(ApiKey api) => IsHeartbeat(api) || api is ApiKey.OffsetCommit or ApiKey.ShareFetch or ApiKey.ShareAcknowledge;

    private static bool IsHeartbeat(ApiKey api) =>
        api is ApiKey.Heartbeat or ApiKey.JoinGroup or ApiKey.SyncGroup or ApiKey.ConsumerGroupHeartbeat or ApiKey.ShareGroupHeartbeat or ApiKey.StreamsGroupHeartbeat;

    private void NoteNames(RequestContext request, long now)
    {
        _lastFetchAt = request.ApiKey is ApiKey.Fetch or ApiKey.ShareFetch ? now : _lastFetchAt;
        _lastHeartbeatAt = IsHeartbeat(request.ApiKey) ? now : _lastHeartbeatAt;
        if (_progress != Progress.Working && ProgressOf(request) is var progress && progress > _progress)
        {
            _progress = progress;
        }

        switch (request.Request)
        {
            case ProduceRequest produce: NoteTransaction(produce.TransactionalId); break;
            case FetchRequest fetch: _readsCommitted = fetch.IsolationLevel == 1; break;
            case ShareFetchRequest fetch: NoteMember(fetch.GroupId, fetch.MemberId); break;
            case HeartbeatRequest heartbeat: NoteMember(heartbeat.GroupId, heartbeat.MemberId); break;
            case OffsetCommitRequest commit: NoteMember(commit.GroupId, commit.MemberId); break;
            case ConsumerGroupHeartbeatRequest heartbeat: NoteMember(heartbeat.GroupId, heartbeat.MemberId); break;
            case ShareGroupHeartbeatRequest heartbeat: NoteMember(heartbeat.GroupId, heartbeat.MemberId); break;
            case StreamsGroupHeartbeatRequest heartbeat: NoteMember(heartbeat.GroupId, heartbeat.MemberId); break;
            case JoinGroupRequest join: NoteMember(join.GroupId, (request.Response as JoinGroupResponse)?.MemberId); break;
            case InitProducerIdRequest init: NoteTransaction(init.TransactionalId); break;
            case EndTxnRequest end: NoteTransaction(end.TransactionalId); break;
        }
    }

    private static Progress ProgressOf(RequestContext request) => request.ApiKey switch
    {
        ApiKey.ApiVersions or ApiKey.SaslHandshake or ApiKey.SaslAuthenticate or ApiKey.GetTelemetrySubscriptions or ApiKey.PushTelemetry => Progress.Listing,
        ApiKey.Metadata => (request.Request as MetadataRequest)?.Topics is not { } topics ? Progress.Listing : topics.Count == 0 ? Progress.FindingBrokers : Progress.FindingLeaders,
        ApiKey.FindCoordinator => Progress.FindingLeaders,

        // A producer sends it to any broker, also to the one that it started with.
        ApiKey.InitProducerId when request.Request is InitProducerIdRequest { TransactionalId: null } => Progress.FindingBrokers,
        _ => Progress.Working,
    };

    private void NoteMember(string? group, string? memberId) => (_group, _memberId) = (ClientIdentity.Clip(group), ClientIdentity.Clip(memberId));

    private void NoteTransaction(string? id)
    {
        if (id is not null)
        {
            _transactionalId = ClientIdentity.Clip(id);
        }
    }

    private sealed class ApiUse(ApiKey api, long firstAt, ApiUse? next)
    {
        public ApiKey Api => api;
        public long FirstAt => firstAt;
        public ApiUse? Next => next;
        public short Version { get; set; }
        public long Count { get; set; }
        public long LastAt { get; set; }
        public long LastReceivedAt { get; set; }
    }
}

/// <summary>A time for which a quota mutes a connection.</summary>
internal sealed class Throttling(string quota, long since, TimeSpan duration)
{
    public string Quota => quota;
    public long Since => since;
    public TimeSpan Duration => duration;
}

/// <summary>One reading of both clocks, which converts timestamps to times.</summary>
internal sealed class Moment(TimeProvider time)
{
    private readonly DateTimeOffset _now = time.GetUtcNow();

    public long Timestamp { get; } = time.GetTimestamp();

    /// <summary>Milliseconds since 1970.</summary>
    public long Time => _now.ToUnixTimeMilliseconds();

    /// <summary>Rounds last, so that a timestamp has the same time in each read.</summary>
    public long TimeOf(long timestamp) => timestamp == 0 ? 0 : (_now - time.GetElapsedTime(timestamp, Timestamp)).ToUnixTimeMilliseconds();

    public long Since(long timestamp) => Math.Max(0, (long)Between(timestamp, Timestamp));

    public double Between(long start, long end) => time.GetElapsedTime(start, end).TotalMilliseconds;
}
