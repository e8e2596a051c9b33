using Compat.Wire;

namespace Compat.Client.Peers;

/// <summary>Opens connections for Kafka requests to the cluster's other nodes.</summary>
public interface IPeers
{
    /// <summary>
    /// Opens a dedicated connection, which dials at its first request. A node responds in request order, so requests that must not wait for
    /// a long poll need a separate connection.
    /// </summary>
    /// <param name="endpoint">The listener of the other node.</param>
    /// <param name="observer">Notified when the connection is made and when it breaks; may be null.</param>
    IPeerConnection Open(BrokerEndpoint endpoint, IPeerObserver? observer = null);
}

/// <summary>
/// A connection to one listener of one node. The first request opens it, and the first request after a failure reopens it with a backoff.
/// It is thread-safe, and requests are sent in call order.
/// </summary>
public interface IPeerConnection : IAsyncDisposable
{
    /// <summary>The endpoint that it connects to.</summary>
    BrokerEndpoint Endpoint { get; }

    /// <summary>True while requests can be sent at once.</summary>
    bool IsConnected { get; }

    /// <summary>The part of a version range that the node supports; null if there is none. It is the whole range until the versions are known.</summary>
    (short Min, short Max)? Served(ApiKey key, short min, short max) => (min, max);

    /// <summary>
    /// Sends a request in the highest common version and waits for its response. Failures are returned. Only
    /// <paramref name="cancellation"/> causes an exception, and a later response is then discarded.
    /// </summary>
    ValueTask<PeerResult<TResponse>> SendAsync<TResponse>(PeerRequest<TResponse> request, CancellationToken cancellation = default)
        where TResponse : class, IWireMessage<TResponse>;
}

/// <summary>Observes a connection's state. It is called immediately on any thread, and must not block.</summary>
public interface IPeerObserver
{
    /// <summary>The connection is established and the node's versions are known.</summary>
    void OnConnected(IPeerConnection connection);

    /// <summary>
    /// An established connection broke, because the node's process or the network failed. It is not called if this side closed the
    /// connection after a timeout.
    /// </summary>
    /// <param name="connection">The connection.</param>
    /// <param name="reason">A one-line reason.</param>
    void OnDisconnected(IPeerConnection connection, string reason);
}
