using Compat.Platform.Background;
using Compat.Platform.Network;

namespace Compat.Brokers.Transport;

/// <summary>
/// Keeps the console reachable while Kafka clients exhaust a connection limit, which is when operators need it. A connection over
/// the limit is held aside until its first bytes show its protocol. The console has its own limit.
/// </summary>
internal sealed partial class ConnectionServer
{
    /// <summary>Takes over a connection that begins with HTTP, with the four bytes that were read; null to close it. Set before the start.</summary>
    public Func<IByteChannel, ConnectionInfo, int, Task>? ServeHttp { get; set; }

    private bool MayHoldAside(IByteChannel channel) => ServeHttp is not null && !channel.IsInProcess && Volatile.Read(ref _held) < MaxHeldAside;

    /// <summary>Waits for a slot on a full listener, without blocking the accept loop.</summary>
    private async Task WaitAsideAsync(Listener listener, IByteChannel channel)
    {
        Interlocked.Increment(ref _held);
        await Task.Yield();
        PeekedChannel? peeked = channel.TryOpen() ? Peek(listener, channel) : null;
        bool hasSlot = peeked is not null && await EnterAsync(listener.Name, peeked);
        Interlocked.Decrement(ref _held);
        if (hasSlot)
        {
            await ServeAsync(listener, peeked!);
        }
        else if (peeked is null || !TryPassToConsole(listener, peeked))
        {
            (peeked ?? channel).Dispose();
        }
    }

    /// <summary>Closes a connection that exceeds a limit, unless it sends an HTTP request within a second.</summary>
    private async Task RefuseUnlessHttpAsync(Listener listener, IByteChannel channel, CloseReason reason)
    {
        if (MayHoldAside(channel) && !Connections.IsBanned(channel.RemoteEndPoint.Address))
        {
            Interlocked.Increment(ref _held);
            PeekedChannel peeked = channel as PeekedChannel ?? Peek(listener, channel);
            await peeked.Peeking.WaitAsync(RecheckInterval, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Interlocked.Decrement(ref _held);
            if (TryPassToConsole(listener, peeked))
            {
                return;
            }

            channel = peeked;
        }

        OnClosed?.Invoke(new ConnectionInfo(0, listener.Name, channel.LocalEndPoint, channel.RemoteEndPoint) { CloseReason = reason });
        channel.Dispose();
    }

    private static PeekedChannel Peek(Listener listener, IByteChannel channel) => new(listener.Security?.Protect(channel) ?? channel);

    private bool TryPassToConsole(Listener listener, PeekedChannel channel)
    {
        if (channel.HttpStart is not int firstBytes || Connections.IsBanned(channel.RemoteEndPoint.Address))
        {
            return false;
        }

        var info = new ConnectionInfo(Connections.NextId(), listener.Name, channel.LocalEndPoint, channel.RemoteEndPoint) { Protocol = listener.Protocol, Principal = channel.Principal! };
        _time.StartWork("HTTP connection", OnFailure.Continue, () => ServeHttp!(channel.Inner, info, firstBytes));
        return true;
    }
}
