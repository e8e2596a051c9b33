using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Client.Peers;
using Compat.Platform.Processes;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Peers;

/// <summary>
/// Knows what the other brokers support, and whether a request comes from one of them. A broker sends each peer a token of its own. The
/// peer confirms it at the sender's registered address, so the proof needs no setting, and no log or response contains it.
/// </summary>
internal sealed class PeerDirectory : IAsyncDisposable
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private readonly int _nodeId;
    private readonly string _listenerName;
    private readonly Func<MetadataImage> _image;
    private readonly IPeers _network;
    private readonly TimeProvider _time;
    private readonly Lock _lock = new();

    // One entry for each registered broker.
    private readonly Dictionary<int, Peer> _peers = [];

    // A confirmation must not queue behind a request that waits for one.
    private readonly BrokerChannels _channels;

    public PeerDirectory(int nodeId, string listenerName, Func<MetadataImage> image, IPeers network, TimeProvider time)
    {
        _nodeId = nodeId;
        _listenerName = listenerName;
        _image = image;
        _network = network;
        _time = time;
        _channels = OpenChannels();
    }

    /// <summary>The version of this program.</summary>
    public required string Version { get; init; }

    /// <summary>New connections to the brokers' inter-broker listeners.</summary>
    public BrokerChannels OpenChannels() => new(_network, id => RegistrationOf(id)?.Endpoint(_listenerName));

    /// <summary>What a broker supports. It is asked until it has answered once in its current registration.</summary>
    public async Task<PeerSupport> FindSupportAsync(int brokerId, TimeSpan timeout)
    {
        if (brokerId == _nodeId)
        {
            return new PeerSupport(PeerKind.Current);
        }

        if (Find(brokerId) is not { } peer || !IsRunning(brokerId))
        {
            return new PeerSupport(PeerKind.Unknown, "it is down");
        }

        Task<PeerSupport> support;
        lock (_lock)
        {
            if (peer.Support is null or { IsCompletedSuccessfully: true, Result.Kind: PeerKind.Unknown })
            {
                peer.Support = AskSupportAsync(brokerId);
            }

            support = peer.Support;
        }

        try
        {
            return await support.WaitAsync(timeout, _time);
        }
        catch (TimeoutException)
        {
            return new PeerSupport(PeerKind.Unknown, $"no answer within {timeout.TotalMilliseconds:F0} ms");
        }
    }

    /// <summary>Whether a running broker is foreign, or has not told its kind yet. It asks such brokers, but waits for none.</summary>
    public async Task<bool> MayHaveForeignBrokerAsync()
    {
        PeerSupport[] peers = await Task.WhenAll(_image().Cluster.Brokers.Keys.Where(IsRunning).Select(id => FindSupportAsync(id, TimeSpan.Zero)));
        return Array.Exists(peers, peer => peer.Kind is PeerKind.Foreign or PeerKind.Unknown);
    }

    /// <summary>Adds this broker's id and token to a request.</summary>
    public void Sign(IPeerRequest request, int receiverId)
    {
        request.SenderId = _nodeId;
        request.Token = Find(receiverId)?.SentToken ?? Uuid.Zero;
    }

    /// <summary>Whether this broker sends the token to the receiver.</summary>
    public bool Confirms(ConfirmPeerRequest request, ConnectionInfo connection) =>
        IsInterBroker(connection) && Find(request.ReceiverId) is { } peer && Secrets.AreEqual(peer.SentToken, request.Token);

    /// <summary>Returns no error only if another broker of this cluster has sent the request.</summary>
    public async Task<ErrorCode> VerifyAsync(IPeerRequest request, RequestContext context)
    {
        if (!IsInterBroker(context.Connection) || Find(request.SenderId) is not { } peer)
        {
            return ErrorCode.ClusterAuthorizationFailed;
        }

        lock (_lock)
        {
            if (peer.ConfirmedToken is { } confirmed && Secrets.AreEqual(confirmed, request.Token))
            {
                return ErrorCode.None;
            }
        }

        // Another program may have taken the address of a broker that is down.
        if (!IsRunning(request.SenderId))
        {
            return ErrorCode.ClusterAuthorizationFailed;
        }

        var question = new ConfirmPeerRequest { ReceiverId = _nodeId, Token = request.Token };
        using PeerResult<ConfirmPeerResponse> answer =
            await _channels.SendAsync(request.SenderId, PeerRequest.Of(question, RequestTimeout));
        if (answer.Failure is PeerFailure.Unreachable or PeerFailure.Disconnected or PeerFailure.TimedOut)
        {
            return ErrorCode.NetworkException;
        }

        if (!answer.IsAnswered || !answer.Response.IsConfirmed)
        {
            return ErrorCode.ClusterAuthorizationFailed;
        }

        lock (_lock)
        {
            peer.ConfirmedToken = request.Token;
        }

        return ErrorCode.None;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _channels.DisposeAsync();

    private bool IsInterBroker(ConnectionInfo connection) => connection.ListenerName == _listenerName && !connection.IsFromConsole;

    private bool IsRunning(int brokerId) => RegistrationOf(brokerId) is { Fenced: false };

    private BrokerRegistration? RegistrationOf(int brokerId) => _image().Cluster.Brokers.GetValueOrDefault(brokerId);

    private Peer? Find(int brokerId)
    {
        lock (_lock)
        {
            if (brokerId == _nodeId || RegistrationOf(brokerId) is not { } broker)
            {
                return null;
            }

            if (_peers.TryGetValue(brokerId, out Peer? peer) && peer.IncarnationId == broker.IncarnationId)
            {
                return peer;
            }

            foreach (int unregistered in _peers.Keys.Where(id => RegistrationOf(id) is null).ToList())
            {
                _peers.Remove(unregistered);
            }

            peer = new Peer(broker.IncarnationId);
            _peers[brokerId] = peer;
            return peer;
        }
    }

    private async Task<PeerSupport> AskSupportAsync(int brokerId)
    {
        var request = new ApiVersionsRequest { ClientSoftwareName = PeerOptions.SoftwareName, ClientSoftwareVersion = Version };
        using PeerResult<ApiVersionsResponse> answer = await _channels.SendAsync(brokerId, PeerRequest.Of(request, RequestTimeout));
        if (!answer.IsAnswered || answer.Response.ErrorCode != ErrorCode.None)
        {
            return new PeerSupport(PeerKind.Unknown, answer.Reason ?? answer.Response.ErrorCode.KafkaName());
        }

        return new PeerSupport(answer.Response.PrivateApis.Count > 0 ? PeerKind.Current : PeerKind.Foreign);
    }

    /// <summary>One process of another broker.</summary>
    private sealed class Peer(Uuid incarnationId)
    {
        public Uuid IncarnationId => incarnationId;

        public Uuid SentToken { get; } = Secrets.CreateToken();

        public Uuid? ConfirmedToken { get; set; }

        public Task<PeerSupport>? Support { get; set; }
    }
}
