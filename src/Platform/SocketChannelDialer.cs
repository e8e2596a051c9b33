using System.Net.Sockets;

namespace Compat.Platform;

/// <summary>Connects by TCP, to the first address of the host that answers.</summary>
public sealed class SocketChannelDialer(SocketOptions options) : IChannelDialer, IDisposable
{
    private readonly SocketTransferPool _senders = new();

    /// <inheritdoc/>
    public async ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation)
    {
        Socket? socket = null;
        try
        {
            // Even this can fail, if no file handle is free.
            socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(host, port, cancellation);
            if (IsConnectedToItself(socket))
            {
                socket.Dispose();
                return new DialResult(null, "nothing listens on that port");
            }

            var channel = new SocketChannel(socket, options, _senders);
            if (channel.TryOpen())
            {
                return new DialResult(channel, null);
            }

            channel.Dispose();
            return new DialResult(null, "the connection was closed immediately");
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            socket?.Dispose();
            return e is SocketException failed ? new DialResult(null, e.Message) { Error = failed.SocketErrorCode } : new DialResult(null, "no answer in time");
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _senders.Dispose();

    /// <summary>
    /// The system may pick an unused target port as the socket's own source port. TCP then connects the socket to itself, and a
    /// restarting node could not bind that port.
    /// </summary>
    private static bool IsConnectedToItself(Socket socket) => Equals(socket.LocalEndPoint, socket.RemoteEndPoint);
}
