using System.Net.Sockets;

namespace Compat.Platform;

/// <summary>Connects by TCP, to the first address of the host that answers.</summary>
public sealed class SocketChannelDialer(SocketOptions options) : IChannelDialer, IDisposable
{
    /// <summary>The name prefix of the threads of <see cref="Streaming"/> connections.</summary>
    internal const string ThreadName = "stream";

    private readonly SocketTransferPool _senders = new();

    /// <inheritdoc/>
    public IChannelDialer Streaming => SocketPoller.IsSupported ? new StreamDialer(this) : this;

    /// <inheritdoc/>
    public ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation) => DialAsync(host, port, hasOwnThread: false, cancellation);

    /// <inheritdoc/>
    public void Dispose() => _senders.Dispose();

    private async ValueTask<DialResult> DialAsync(string host, int port, bool hasOwnThread, CancellationToken cancellation)
    {
        Socket? socket = null;
        try
        {
            // Even this can fail, if no file handle is free.
            socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await (hasOwnThread ? ConnectBlockingAsync(socket, host, port, cancellation) : socket.ConnectAsync(host, port, cancellation));
            if (IsConnectedToItself(socket))
            {
                socket.Dispose();
                return new DialResult(null, "nothing listens on that port");
            }

            // The open channel keeps the poller's thread alive.
            using SocketPoller? poller = hasOwnThread ? SocketPoller.TryPrepare(threads: 1, ThreadName) : null;
            var channel = new SocketChannel(socket, options with { Poller = poller }, _senders);
            if (channel.TryOpen())
            {
                return new DialResult(channel, null);
            }

            channel.Dispose();
            return new DialResult(null, "the connection was closed immediately");
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            // This also interrupts a blocking connect.
            socket?.Dispose();
            return new DialResult(null, e is OperationCanceledException ? "no answer in time" : e.Message) { Error = (e as SocketException)?.SocketErrorCode ?? default };
        }
    }

    /// <summary>
    /// Connects on a temporary thread. <c>ConnectAsync</c> would register the socket with the runtime's epoll instance, whose thread would then
    /// be woken for all data that the poller receives.
    /// </summary>
    private static async ValueTask ConnectBlockingAsync(Socket socket, string host, int port, CancellationToken cancellation)
    {
        Task connecting = Task.Factory.StartNew(() => socket.Connect(host, port), cancellation, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        // An attempt that is cancelled fails later, when nothing waits for it.
        _ = connecting.ContinueWith(static failed => failed.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        await connecting.WaitAsync(cancellation);
    }

    /// <summary>
    /// The system may pick an unused target port as the socket's own source port. TCP then connects the socket to itself, and a
    /// restarting node could not bind that port.
    /// </summary>
    private static bool IsConnectedToItself(Socket socket) => Equals(socket.LocalEndPoint, socket.RemoteEndPoint);

    private sealed class StreamDialer(SocketChannelDialer owner) : IChannelDialer
    {
        public ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation) => owner.DialAsync(host, port, hasOwnThread: true, cancellation);
    }
}
