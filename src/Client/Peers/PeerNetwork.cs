using Compat.Platform;

namespace Compat.Client.Peers;

/// <summary>The other nodes, over channels of the transport. <c>secure</c> wraps the dialer for the listener of a given name.</summary>
public sealed class PeerNetwork(IChannelDialer dialer, PeerOptions options, TimeProvider time, Func<IChannelDialer, string, IChannelDialer>? secure = null) : IPeers
{
    /// <inheritdoc/>
    public IPeerConnection Open(BrokerEndpoint endpoint, IPeerObserver? observer) =>
        new PeerConnection(endpoint, secure?.Invoke(dialer, endpoint.ListenerName) ?? dialer, options, time, observer);
}
