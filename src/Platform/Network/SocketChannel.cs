using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Compat.Platform.Network;

/// <summary>A connected TCP socket.</summary>
public sealed class SocketChannel(Socket socket, SocketOptions options, SocketTransferPool senders) : IByteChannel
{
    // Receives run on the poller's threads or, without a poller, on the runtime's.
    private PolledReceiver? _polled;
    private SocketTransfer? _transfer;
    private int _isAborted;

    /// <inheritdoc/>
    public IPEndPoint LocalEndPoint { get; private set; } = Unknown;

    /// <inheritdoc/>
    public IPEndPoint RemoteEndPoint { get; private set; } = Unknown;

    /// <inheritdoc/>
    public IFileSender? FileSender => Capabilities.HasSendFile ? new SocketFileSender(socket.SafeHandle) : null;

    private static IPEndPoint Unknown => new(IPAddress.None, 0);

    /// <inheritdoc/>
    public bool TryOpen()
    {
        try
        {
            socket.Blocking = false;
            socket.NoDelay = true;
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            if (options.SendBufferBytes > 0)
            {
                socket.SendBufferSize = options.SendBufferBytes;
            }

            if (options.ReceiveBufferBytes > 0)
            {
                socket.ReceiveBufferSize = options.ReceiveBufferBytes;
            }

            LocalEndPoint = Unmapped((IPEndPoint)socket.LocalEndPoint!);
            RemoteEndPoint = Unmapped((IPEndPoint)socket.RemoteEndPoint!);
            _polled = options.Poller is SocketPoller poller ? new PolledReceiver(socket, poller) : null;
            _transfer = _polled is null ? new SocketTransfer() : null;
            return true;
        }
        catch (SocketException)
        {
            // The client has already disconnected.
            return false;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<bool> SendAsync(IReadOnlyList<ReadOnlyMemory<byte>> segments)
    {
        SocketTransfer sender = senders.Rent();
        try
        {
            return segments.Count == 1
                ? await SendOneAsync(sender, segments[0])
                : await SendGatheredAsync(sender, segments);
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
        finally
        {
            senders.Return(sender);
        }
    }

    /// <inheritdoc/>
    public int TrySend(ReadOnlySpan<byte> bytes)
    {
        try
        {
            int sent = socket.Send(bytes, SocketFlags.None, out SocketError error);
            return error is SocketError.Success or SocketError.WouldBlock ? sent : IByteChannel.Failed;
        }
        catch (ObjectDisposedException)
        {
            return IByteChannel.Failed;
        }
    }

    /// <inheritdoc/>
    public ValueTask<int> ReceiveAsync(Memory<byte> buffer) => ReceiveAsync(buffer, isAnnounced: false);

    /// <inheritdoc/>
    public ValueTask<int> ReceiveAnnouncedAsync(Memory<byte> buffer) => ReceiveAsync(buffer, isAnnounced: true);

    /// <inheritdoc/>
    public int TryReceiveAnnounced(Span<byte> buffer)
    {
        try
        {
            return _polled?.TryReceiveAnnounced(buffer) ?? 0;
        }
        catch (ObjectDisposedException)
        {
            return 0;
        }
    }

    /// <inheritdoc/>
    public void Abort()
    {
        if (Interlocked.Exchange(ref _isAborted, 1) != 0)
        {
            return;
        }

        try
        {
            // A shutdown still delivers the sent bytes. Closing alone could reset the connection first.
            socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The client disconnected first.
        }

        // The shutdown ends a polled receive, which needs its socket until then.
        if (_polled is null)
        {
            socket.Dispose();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Abort();
        _polled?.Dispose();
        _transfer?.Dispose();
        socket.Dispose();
    }

    private ValueTask<int> ReceiveAsync(Memory<byte> buffer, bool isAnnounced)
    {
        try
        {
            return _polled is null ? _transfer!.ReceiveAsync(socket, buffer) : _polled.ReceiveAsync(buffer, isAnnounced);
        }
        catch (ObjectDisposedException)
        {
            return new ValueTask<int>(IByteChannel.Failed);
        }
    }

    private async ValueTask<bool> SendOneAsync(SocketTransfer sender, ReadOnlyMemory<byte> left)
    {
        while (!left.IsEmpty)
        {
            int sent = await sender.SendAsync(socket, left);
            if (sent <= 0)
            {
                return false;
            }

            left = left[sent..];
        }

        return true;
    }

    private async ValueTask<bool> SendGatheredAsync(SocketTransfer sender, IReadOnlyList<ReadOnlyMemory<byte>> segments)
    {
        var left = new List<ArraySegment<byte>>(segments.Count);
        foreach (ReadOnlyMemory<byte> segment in segments)
        {
            MemoryMarshal.TryGetArray(segment, out ArraySegment<byte> array);
            left.Add(array);
        }

        while (left.Count > 0)
        {
            int sent = await sender.SendAsync(socket, left);
            if (sent <= 0)
            {
                return false;
            }

            Skip(left, sent);
        }

        return true;
    }

    private static void Skip(List<ArraySegment<byte>> segments, int bytes)
    {
        int done = 0;
        while (done < segments.Count && bytes >= segments[done].Count)
        {
            bytes -= segments[done++].Count;
        }

        segments.RemoveRange(0, done);
        if (bytes > 0)
        {
            segments[0] = segments[0][bytes..];
        }
    }

    /// <summary>An IPv4 address that arrived on a dual-stack socket, in its own form.</summary>
    private static IPEndPoint Unmapped(IPEndPoint endPoint) =>
        endPoint.Address.IsIPv4MappedToIPv6 ? new IPEndPoint(endPoint.Address.MapToIPv4(), endPoint.Port) : endPoint;
}
