using Compat.Brokers.Transport;
using Compat.Wire;

namespace Compat.Brokers.Requests;

/// <summary>
/// One request beside its body: who asks, in which version, and how to end the connection.
/// </summary>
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

    /// <summary>Which API was asked.</summary>
    public ApiKey ApiKey { get; }

    /// <summary>The version of the request, which is the version of its answer too.</summary>
    public short ApiVersion { get; }

    /// <summary>The number by which the client finds its request again.</summary>
    public int CorrelationId { get; }

    /// <summary>The name that the client gave itself; null if it gave none.</summary>
    public string? ClientId { get; }

    /// <summary>Is cancelled when the connection ends: nobody waits for the answer any more.</summary>
    public CancellationToken ConnectionClosed => _owner?.Closed ?? CancellationToken.None;

    /// <summary>
    /// Ends the connection without an answer to this request, as Kafka does for a failed produce with acks=0. The
    /// reason goes to the log.
    /// </summary>
    public void CloseConnection(string reason)
    {
        ClosesConnection = Connection.IsClosedByRequest = true;
        _owner?.Close(reason);
    }

    /// <summary>Whether it has ended its connection.</summary>
    internal bool ClosesConnection { get; private set; }

    /// <summary>The decoded request, once its handler has started.</summary>
    internal object? Request { get; set; }

    /// <summary>The handler's state while the request waits. It explains the wait to those who ask.</summary>
    internal object? Work { get; set; }

    /// <summary>The failed response of a request that gets none. Its handler leaves it in <see cref="Work"/>.</summary>
    internal IResponse? UnsentResponse => Work as IResponse;

    /// <summary>The quota that throttles the client the longest; null if none does.</summary>
    internal string? Quota => _throttled?.Quota;

    /// <summary>How long that quota throttles it.</summary>
    internal TimeSpan ThrottleTime => _throttled?.Time ?? TimeSpan.Zero;

    /// <summary>The operation of the first denial.</summary>
    internal AclOperation DeniedOperation { get; set; }

    /// <summary>Has the client wait: the answer says for how long, and its connection is left alone for that time. Of several waits the longest counts.</summary>
    internal void Throttle(string quota, TimeSpan time)
    {
        if (time > TimeSpan.Zero)
        {
            _throttled = time > ThrottleTime ? new Throttled(quota, time) : _throttled;
            _owner?.Mute(time);
        }
    }

    /// <summary>The answer once complete; null for none.</summary>
    internal object? Response { get; private set; }

    /// <summary>When the request was received, by the time provider's timestamps.</summary>
    internal long ReceivedAt { get; set; }

    /// <summary>Counts the time that threads spend on it; null if no client is held to any.</summary>
    internal IThreadTimeQuota? TimeQuota { get; init; }

    /// <summary>Whether the client may have what it asks for of a topic that this request does not name; null if it may have all.</summary>
    internal Func<string, bool>? SeesTopic { get; set; }

    /// <summary>Whether the client may have a topic created that this request does not name; null if it may create all.</summary>
    internal Func<string, bool>? MayCreateTopic { get; set; }

    /// <summary>How many rights the client has been denied for this request.</summary>
    internal int Denials { get; set; }

    /// <summary>
    /// Who may read what the request names, and by which rules; null if it was not checked. A session of fetches is of use to nobody with another grant,
    /// because it goes on without naming its partitions again.
    /// </summary>
    internal object? Grant { get; set; }

    /// <summary>Whether another node sent it, who is held to no quota. Set by the handler, where only the request can tell.</summary>
    internal bool IsOfBroker { get; set; }

    /// <summary>When the thread that started it went on to something else; 0 before that.</summary>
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

    /// <summary>Who is told once it is answered; null for nobody.</summary>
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

    /// <summary>An object of its own, so that the requests that are not throttled stay small.</summary>
    private sealed class Throttled(string quota, TimeSpan time)
    {
        public string Quota => quota;

        public TimeSpan Time => time;
    }
}
