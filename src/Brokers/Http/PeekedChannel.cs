using System.Net;
using Compat.Platform.Network;

namespace Compat.Brokers.Http;

/// <summary>An open channel whose first byte was read, and is received once more.</summary>
internal sealed class PeekedChannel(IByteChannel channel, byte first) : IByteChannel
{
    private bool _hasGivenFirst;

    public IPEndPoint LocalEndPoint => channel.LocalEndPoint;

    public IPEndPoint RemoteEndPoint => channel.RemoteEndPoint;

    public bool TryOpen() => true;

    public ValueTask<int> ReceiveAsync(Memory<byte> buffer)
    {
        if (_hasGivenFirst)
        {
            return channel.ReceiveAsync(buffer);
        }

        _hasGivenFirst = true;
        buffer.Span[0] = first;
        return new(1);
    }

    public int TrySend(ReadOnlySpan<byte> bytes) => channel.TrySend(bytes);

    public ValueTask<bool> SendAsync(IReadOnlyList<ReadOnlyMemory<byte>> segments) => channel.SendAsync(segments);

    public void Abort() => channel.Abort();

    public void Dispose() => channel.Dispose();
}
