using Compat.Platform;
using Compat.Replication.Metadata;
using Compat.Replication.Peers;

namespace Compat.Brokers.Peers;

/// <summary>The other nodes, over channels of the transport. <c>secure</c> wraps the dialer for the listener of a given name.</summary>
internal sealed class PeerNetwork(IChannelDialer dialer, PeerOptions options, TimeProvider time, Func<IChannelDialer, string, IChannelDialer>? secure = null) : IPeers
{
    private readonly IChannelDialer _dialer = dialer;
    private readonly PeerOptions _options = options;
    private readonly TimeProvider _time = time;

    /// <inheritdoc/>
    public IPeerConnection Open(BrokerEndpoint endpoint, IPeerObserver? observer) =>
        new PeerConnection(endpoint, secure?.Invoke(_dialer, endpoint.ListenerName) ?? _dialer, _options, _time, observer);
}
