using System.Net.Sockets;

namespace Compat.Platform;

/// <summary>Receives from a socket by the runtime's own means, where there is no <see cref="SocketPoller"/>.</summary>
internal sealed class RuntimeReceiver(Socket socket) : ISocketReceiver
{
    private readonly SocketTransfer _transfer = new();

    /// <inheritdoc/>
    public bool EndsByShutdown => false;

    /// <inheritdoc/>
    public ValueTask<int> ReceiveAsync(Memory<byte> buffer, bool isAnnounced) => _transfer.ReceiveAsync(socket, buffer);

    /// <inheritdoc/>
    public int TryReceiveAnnounced(Span<byte> buffer) => 0;

    public void Dispose() => _transfer.Dispose();
}
