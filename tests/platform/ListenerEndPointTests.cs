using System.Net;
using System.Net.Sockets;
using Compat.Platform.Network;

namespace Compat.Platform.Tests;

public class ListenerEndPointTests
{
    private readonly ListenerEndPoint _listener = new(new IPEndPoint(IPAddress.IPv6Loopback, 1000));

    [Fact]
    public void An_empty_peer_address_is_unknown_and_not_local()
    {
        var empty = new SocketAddress(AddressFamily.InterNetworkV6) { Size = 0 };

        Assert.Equal(new IPEndPoint(IPAddress.None, 0), _listener.Create(empty));
    }

    [Fact]
    public void Another_peer_address_is_unchanged()
    {
        IPEndPoint peer = IPEndPoint.Parse("[2001:db8::1]:2000");

        Assert.Equal(peer, _listener.Create(peer.Serialize()));
    }
}
