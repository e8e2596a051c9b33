using System.Net;
using Compat.Platform.Network;

namespace Compat.Brokers.Transport;

/// <summary>The machine's TCP sockets, with the threads that receive from them.</summary>
internal sealed class SocketNetwork : INetwork
{
    private readonly SocketPoller? _poller = SocketPoller.TryStart(SocketPoller.DefaultThreads);
    private readonly SocketOptions _options;
    private readonly SocketChannelDialer _dialer;
    private readonly ReservedPorts? _reserved;

    public SocketNetwork(SocketOptions options, ReservedPorts? reserved = null)
    {
        _reserved = reserved;
        _options = options with { Poller = _poller };
        // The poller does not receive the responses of peers, because a slow disk could occupy all its threads.
        _dialer = new SocketChannelDialer(options);
    }

    public IChannelDialer Dialer => _dialer;

    public IChannelListener Bind(IPEndPoint endPoint) => _reserved?.Take(endPoint) is { } socket
        ? SocketChannelListener.Adopt(socket, _options)
        : SocketChannelListener.Bind(endPoint, _options);

    public void Dispose()
    {
        _dialer.Dispose();
        _poller?.Dispose();
    }
}
