using System.Net;
using System.Net.Sockets;
using Compat.Brokers.Transport;
using Compat.Platform.Network;

namespace Compat.Brokers.Tests.Peers;

public sealed class SocketDialTests : IDisposable
{
    private static readonly SocketOptions Options = new(-1, -1, 50);

    private readonly SocketChannelDialer _dialer = new(Options);

    public void Dispose() => _dialer.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_listener_is_reached_by_its_name(bool isStreaming)
    {
        using var listener = SocketChannelListener.Bind(new IPEndPoint(IPAddress.Loopback, 0), Options);
        listener.Listen();
        DialResult dialled = await Dialer(isStreaming).DialAsync("localhost", listener.EndPoint.Port, default);
        using IByteChannel client = dialled.Channel!;
        using IByteChannel? server = (await listener.AcceptAsync()).Channel;
        Assert.True(server!.TryOpen());
        Assert.Equal(listener.EndPoint.Port, client.RemoteEndPoint.Port);
        Assert.True(await client.SendAsync([new byte[] { 7 }]));
        byte[] received = new byte[1];
        Assert.Equal(1, await server.ReceiveAsync(received));
        Assert.Equal(7, received[0]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_port_that_nobody_listens_on_is_a_reason(bool isStreaming)
    {
        using HeldPorts closed = new(1);
        DialResult dialled = await Dialer(isStreaming).DialAsync("127.0.0.1", closed[0], default);
        Assert.Null(dialled.Channel);
        Assert.NotEmpty(dialled.Reason!);
        Assert.Equal(SocketError.ConnectionRefused, dialled.Error);
    }

    private IChannelDialer Dialer(bool isStreaming) => isStreaming ? _dialer.Streaming : _dialer;
}
