using Compat.Wire;

namespace Compat.Client.Peers;

/// <summary>The connection to another node at its current address. A node that moves gets a new connection.</summary>
/// <param name="peers">The other nodes.</param>
/// <param name="findEndpoint">Returns the node's current endpoint, or null if it is unknown.</param>
/// <param name="unknown">The failure reason to report while the endpoint is unknown.</param>
/// <param name="observer">Observes the connection's state; may be null.</param>
public sealed class PeerChannel(IPeers peers, Func<BrokerEndpoint?> findEndpoint, string unknown, IPeerObserver? observer = null) : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private IPeerConnection? _connection;
    private bool _isDisposed;

    /// <summary>The connection of the last request; null before the first one.</summary>
    public IPeerConnection? Connection => Volatile.Read(ref _connection);

    /// <summary>Sends a request and waits for its response.</summary>
    public async ValueTask<PeerResult<TResponse>> SendAsync<TResponse>(PeerRequest<TResponse> request, CancellationToken cancellation)
        where TResponse : class, IWireMessage<TResponse>
    {
        (IPeerConnection? connection, IPeerConnection? former) = Connect();
        if (former is not null)
        {
            await former.DisposeAsync().ConfigureAwait(false);
        }
        return connection is null
            ? PeerResult<TResponse>.Failed(PeerFailure.Unreachable, unknown)
            : await connection.SendAsync(request, cancellation).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        IPeerConnection? connection;
        lock (_gate)
        {
            _isDisposed = true;
            (connection, _connection) = (_connection, null);
        }
        if (connection is not null)
        {
            await connection.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>The connection to the current address, and any obsolete connection to the previous address.</summary>
    private (IPeerConnection? Connection, IPeerConnection? Former) Connect()
    {
        lock (_gate)
        {
            // Look it up under the lock, so that a request with a stale address cannot replace the new connection.
            BrokerEndpoint? endpoint = findEndpoint();
            if (endpoint is null || _isDisposed || endpoint == _connection?.Endpoint)
            {
                return (endpoint is null ? null : _connection, null);
            }
            IPeerConnection? former = _connection;
            _connection = peers.Open(endpoint, observer);
            return (_connection, former);
        }
    }
}
