using System.Net;
using System.Net.Sockets;
using Compat.Brokers.Transport;

namespace Compat.Load.Bare;

/// <summary>Listens on a free loopback port and gives each connection a blocking thread of its own.</summary>
internal sealed class LoopbackListener : IDisposable
{
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Action<Socket> _serve;

    /// <summary>Begins to listen; <paramref name="serve"/> returns when its connection has ended, and gives the socket back.</summary>
    public LoopbackListener(Action<Socket> serve)
    {
        _serve = serve;
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _ = LocalPacing.TryDisable(_listener);
        _listener.Listen(512);
        new Thread(Accept) { IsBackground = true, Name = "accept" }.Start();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndPoint!).Port;

    public void Dispose() => _listener.Dispose();

    private void Accept()
    {
        try
        {
            while (true)
            {
                var socket = _listener.Accept();
                socket.NoDelay = true;
                new Thread(() => _serve(socket)) { IsBackground = true, Name = "connection" }.Start();
            }
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The server has ended.
        }
    }
}
