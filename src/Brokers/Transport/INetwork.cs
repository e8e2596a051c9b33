using System.Net;
using System.Net.Sockets;
using Compat.Platform.Network;

namespace Compat.Brokers.Transport;

/// <summary>The network on which a broker listens and connects: the machine's sockets, or a test's simulation.</summary>
internal interface INetwork : IDisposable
{
    /// <summary>Connects to other nodes.</summary>
    IChannelDialer Dialer { get; }

    /// <summary>Binds an address. Connections are refused until <see cref="IChannelListener.Listen"/>.</summary>
    /// <exception cref="SocketException">The address is taken or not this node's.</exception>
    IChannelListener Bind(IPEndPoint endPoint);
}
