using Compat.Platform.Network;

namespace Compat.Client.Peers;

/// <summary>Connects to other nodes over the transport's channels. <c>secure</c> wraps the dialer for the listener of a given name.</summary>
public sealed class PeerNetwork(IChannelDialer dialer, PeerOptions options, TimeProvider time, Func<IChannelDialer, string, IChannelDialer>? secure = null) : IPeers
{
    /// <inheritdoc/>
    public IPeerConnection Open(BrokerEndpoint endpoint, IPeerObserver? observer) => Create(endpoint, observer);

    /// <summary>Connects, exchanges versions and disconnects; null if that succeeds, else the reason. It needs no login.</summary>
    public async Task<string?> GreetAsync(BrokerEndpoint endpoint, CancellationToken cancellation)
    {
        await using PeerConnection connection = Create(endpoint, observer: null);
        return await connection.GreetAsync(cancellation);
    }

    private PeerConnection Create(BrokerEndpoint endpoint, IPeerObserver? observer) =>
        new(endpoint, secure?.Invoke(dialer, endpoint.ListenerName) ?? dialer, options, time, observer);
}
