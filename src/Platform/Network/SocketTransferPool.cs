using System.Collections.Concurrent;

namespace Compat.Platform.Network;

/// <summary>
/// Senders shared by all connections: only a connection that is sending has one. At most <see cref="Limit"/> are kept.
/// </summary>
public sealed class SocketTransferPool : IDisposable
{
    /// <summary>The maximum number of idle senders.</summary>
    internal const int Limit = 64;

    private readonly ConcurrentStack<SocketTransfer> _idle = new();
    private int _idleCount;

    /// <summary>Rents a sender for exclusive use.</summary>
    internal SocketTransfer Rent()
    {
        if (_idle.TryPop(out SocketTransfer? transfer))
        {
            Interlocked.Decrement(ref _idleCount);
            return transfer;
        }

        return new SocketTransfer();
    }

    /// <summary>Returns a sender that has no send in progress.</summary>
    internal void Return(SocketTransfer transfer)
    {
        transfer.Forget();
        if (Interlocked.Increment(ref _idleCount) <= Limit)
        {
            _idle.Push(transfer);
            return;
        }

        Interlocked.Decrement(ref _idleCount);
        transfer.Dispose();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        while (_idle.TryPop(out SocketTransfer? transfer))
        {
            transfer.Dispose();
        }
    }
}
