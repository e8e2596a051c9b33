using System.Net;
using System.Net.Sockets;

namespace Compat.Client.Tests;

/// <summary>A loopback port that this test holds and that refuses connections.</summary>
internal sealed class ClosedPort : IDisposable
{
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public ClosedPort() => _socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));

    public string Address => $"{_socket.LocalEndPoint}";

    public void Dispose() => _socket.Dispose();
}
