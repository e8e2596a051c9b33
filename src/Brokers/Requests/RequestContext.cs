using Compat.Brokers.Transport;
using Compat.Wire;

namespace Compat.Brokers.Requests;

/// <summary>A request without its body: the connection, the header and the state of its handling.</summary>
public sealed class RequestContext : PendingRequest
{
    private readonly IRequestOwner? _owner;
    private Throttled? _throttled;
    private long _leftAt;

    internal RequestContext(
        ConnectionInfo connection, ApiKey apiKey, short apiVersion, int correlationId, string? clientId, IRequestOwner? owner = null)
    {
        Connection = connection;
        ApiKey = apiKey;
        ApiVersion = apiVersion;
        CorrelationId = correlationId;
        ClientId = clientId;
        _owner = owner;
    }

    /// <summary>The connection that the request came over.</summary>
    public ConnectionInfo Connection { get; }

    /// <summary>The requested API.</summary>
    public ApiKey ApiKey { get; }

    /// <summary>The version of the request and of its response.</summary>
    public short ApiVersion { get; }

    /// <summary>The id by which the client matches the response to its request.</summary>
    public int CorrelationId { get; }

    /// <summary>The client id from the header, or null.</summary>
    public string? ClientId { get; }

    /// <summary>Cancelled when the connection closes and the response is no longer needed.</summary>
    public CancellationToken ConnectionClosed => _owner?.Closed ?? CancellationToken.None;

    /// <summary>Closes the connection without a response to this request, as Kafka does for a failed produce with acks=0. The reason is logged.</summary>
    public void CloseConnection(string reason)
    {
        ClosesConnection = Connection.IsClosedByRequest = true;
        _owner?.Close(reason);
    }

    /// <summary>Whether the request has closed its connection.</summary>
    internal bool ClosesConnection { get; private set; }

    /// <summary>The watch of a broker with fault injection; otherwise null.</summary>
    internal IRequestWatch? Watch => _owner as IRequestWatch;

    /// <summary>The decoded request, once its handler has started.</summary>
    internal object? Request { get; set; }

    /// <summary>The handler's state while the request waits. The console uses it to explain the wait.</summary>
    internal object? Work { get; set; }

    /// <summary>The failed response of a request that gets none. Its handler leaves it in <see cref="Work"/>.</summary>
    internal IResponse? UnsentResponse => Work as IResponse;

    /// <summary>The quota that throttles the client the longest; null if none does.</summary>
    internal string? Quota => _throttled?.Quota;

    /// <summary>How long that quota throttles it.</summary>
    internal TimeSpan ThrottleTime => _throttled?.Time ?? TimeSpan.Zero;

    /// <summary>The operation of the first denial.</summary>
    internal AclOperation DeniedOperation { get; set; }

    /// <summary>Throttles the client: the response reports the delay, and the connection is muted for that time. The longest of several delays applies.</summary>
    internal void Throttle(string quota, TimeSpan time)
    {
        if (time > TimeSpan.Zero)
        {
            _throttled = time > ThrottleTime ? new Throttled(quota, time) : _throttled;
            _owner?.Mute(time);
        }
    }

    /// <summary>The response of a completed request; null if it has none.</summary>
    internal object? Response { get; private set; }

    /// <summary>When the request was received, as a timestamp of the time provider.</summary>
    internal long ReceivedAt { get; set; }

    /// <summary>Measures the request's thread time; null if no client has such a quota.</summary>
    internal IThreadTimeQuota? TimeQuota { get; init; }

    /// <summary>Whether the client is authorized for a topic that this request does not name; null if it is for all topics.</summary>
    internal Func<string, bool>? SeesTopic { get; set; }

    /// <summary>Whether the client may create a topic that this request does not name; null if it may create all.</summary>
    internal Func<string, bool>? MayCreateTopic { get; set; }

    /// <summary>The number of authorization denials for this request.</summary>
    internal int Denials { get; set; }

    /// <summary>
    /// The principal and the rules that authorized the read; null if it was not checked. A fetch session requires the same grant
    /// throughout, because its later requests do not name their partitions.
    /// </summary>
    internal object? Grant { get; set; }

    /// <summary>Whether another node sent the request, which exempts it from quotas. The handler sets it if only the request body shows this.</summary>
    internal bool IsFromNode { get; set; }

    /// <summary>When the dispatching thread returned from the handler; 0 before that.</summary>
    internal long LeftAt
    {
        get => Volatile.Read(ref _leftAt);
        set => Volatile.Write(ref _leftAt, value);
    }

    internal void Complete(object? response)
    {
        Response = response;
        TimeQuota?.Count(this);
        if (ThrottleTime > TimeSpan.Zero && response is IResponse answer)
        {
            answer.ThrottleTimeMs = (int)ThrottleTime.TotalMilliseconds;
        }

        _owner?.Complete(this);
    }

    /// <summary>Notified when the request is answered. Optional.</summary>
    internal IRequestObserver? Observer { get; init; }

    /// <inheritdoc/>
    internal override void Release()
    {
        Observer?.OnAnswered(this);
        base.Release();
    }

    internal void Fail(Exception exception) => _owner?.Fail(this, exception);

    /// <summary>As the log names it: <c>Fetch v17</c>.</summary>
    public override string ToString() => $"{ApiKey} v{ApiVersion}";

    /// <summary>A separate object, so that unthrottled requests stay small.</summary>
    private sealed class Throttled(string quota, TimeSpan time)
    {
        public string Quota => quota;

        public TimeSpan Time => time;
    }
}
