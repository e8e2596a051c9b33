using System.Net;
using System.Net.Sockets;

namespace Compat.Platform.Network;

/// <summary>Connects by TCP, to the first address of the host that answers.</summary>
public sealed class SocketChannelDialer(SocketOptions options) : IChannelDialer, IDisposable
{
    /// <summary>The name prefix of the threads of <see cref="Streaming"/> connections.</summary>
    internal const string ThreadName = "stream";

    // How long an address may be silent before the next one is tried in parallel (RFC 8305). Real sockets run in real time.
    private const int NextAddressAfterMs = 250;

    private readonly SocketTransferPool _senders = new();

    /// <inheritdoc/>
    public IChannelDialer Streaming => Capabilities.HasEpoll ? new StreamDialer(this) : this;

    internal HostLookups Lookups { get; init; } = new(Dns.GetHostAddresses);

    /// <inheritdoc/>
    public ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation) =>
        DialAsync(host, port, hasOwnThread: false, cancellation);

    /// <inheritdoc/>
    public void Dispose() => _senders.Dispose();

    private async ValueTask<DialResult> DialAsync(string host, int port, bool hasOwnThread, CancellationToken cancellation)
    {
        IPAddress[] addresses;
        try
        {
            addresses = await Lookups.ResolveAsync(host, cancellation);
        }
        catch (Exception e) when (IsFailure(e))
        {
            return FailureOf(e);
        }

        return await RaceAsync(new Queue<IPAddress>(addresses), port, hasOwnThread, cancellation);
    }

    /// <summary>Tries the next address whenever an attempt fails or stays silent. The first connection wins.</summary>
    private async Task<DialResult> RaceAsync(Queue<IPAddress> untried, int port, bool hasOwnThread, CancellationToken cancellation)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        List<Task<DialResult>> running = [];
        var result = new DialResult(null, "the name has no address") { Error = SocketError.NoData };
        while (result.Channel is null && untried.Count + running.Count > 0)
        {
            if (untried.TryDequeue(out IPAddress? address))
            {
                running.Add(ConnectAsync(address, port, hasOwnThread, over.Token));
            }

            Task any = Task.WhenAny(running);
            TimeSpan patience = TimeSpan.FromMilliseconds(untried.Count > 0 ? NextAddressAfterMs : Timeout.Infinite);
            await any.WaitAsync(patience, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (running.Find(attempt => attempt.IsCompleted) is not { } ended)
            {
                continue;
            }

            running.Remove(ended);
            DialResult outcome = await ended;

            // A refusal comes from the host itself, so it says more than an address family without a route.
            if (outcome.Channel is not null || result.Error != SocketError.ConnectionRefused)
            {
                result = outcome;
            }
        }

        await over.CancelAsync();
        foreach (Task<DialResult> slower in running)
        {
            (await slower).Channel?.Dispose();
        }

        return result;
    }

    private async Task<DialResult> ConnectAsync(IPAddress address, int port, bool hasOwnThread, CancellationToken cancellation)
    {
        Socket? socket = null;
        try
        {
            cancellation.ThrowIfCancellationRequested();
            var target = new IPEndPoint(address, port);

            // Even this can fail, if no file handle is free.
            socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            LoopbackRefusal.MakeImmediate(socket, address);
            await (hasOwnThread ? ConnectBlockingAsync(socket, target, cancellation) : socket.ConnectAsync(target, cancellation));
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
        catch (Exception e) when (IsFailure(e))
        {
            // This also interrupts a blocking connect.
            socket?.Dispose();
            return FailureOf(e);
        }
    }

    /// <summary>
    /// Connects on a temporary thread. <c>ConnectAsync</c> would register the socket with the runtime's epoll instance, whose thread would
    /// then be woken for all data that the poller receives.
    /// </summary>
    private static async ValueTask ConnectBlockingAsync(Socket socket, IPEndPoint target, CancellationToken cancellation)
    {
        Task connecting = BlockingCall.Start(() =>
        {
            socket.Connect(target);
            return socket;
        });
        await connecting.WaitAsync(cancellation);
    }

    // A node may advertise any text and number, so an invalid name or port is a failure too.
    private static bool IsFailure(Exception e) => e is SocketException or IOException or OperationCanceledException or ArgumentException;

    private static DialResult FailureOf(Exception e) => e switch
    {
        OperationCanceledException => new DialResult(null, "no answer in time"),
        ArgumentException => new DialResult(null, "that is not a valid host and port"),
        SocketException failure => new DialResult(null, e.Message) { Error = failure.SocketErrorCode },
        _ => new DialResult(null, e.Message),
    };

    /// <summary>
    /// The system may pick an unused target port as the socket's own source port. TCP then connects the socket to itself, and a
    /// restarting node could not bind that port.
    /// </summary>
    private static bool IsConnectedToItself(Socket socket) => Equals(socket.LocalEndPoint, socket.RemoteEndPoint);

    private sealed class StreamDialer(SocketChannelDialer owner) : IChannelDialer
    {
        public ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation) =>
            owner.DialAsync(host, port, hasOwnThread: true, cancellation);
    }
}
