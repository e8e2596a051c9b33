using System.Buffers.Binary;
using System.Net;
using Compat.Platform.Network;

namespace Compat.Brokers.Transport;

/// <summary>Performs the TLS handshake and reads the first four bytes in advance, to tell a browser from a Kafka client. The reader still receives those bytes.</summary>
internal sealed class PeekedChannel : IByteChannel
{
    private readonly byte[] _first = new byte[sizeof(int)];
    private int _received;
    private int _repeated;

    public PeekedChannel(IByteChannel channel)
    {
        Inner = channel;
        Peeking = PeekAsync();
    }

    /// <summary>The channel, after the four bytes.</summary>
    public IByteChannel Inner { get; }

    /// <summary>Completes when the bytes have arrived, or the connection has ended.</summary>
    public Task Peeking { get; }

    /// <summary>The result of the handshake.</summary>
    public Principal? Principal { get; private set; }

    /// <summary>The four bytes, if they have arrived and begin an HTTP request.</summary>
    public int? HttpStart => Peeking.IsCompleted && BinaryPrimitives.ReadInt32BigEndian(_first) is var bytes && ForeignProtocol.IsHttp(bytes) ? bytes : null;

    public CloseReason? Refusal => Inner.Refusal;

    public IFileSender? FileSender => Inner.FileSender;

    public IPEndPoint LocalEndPoint => Inner.LocalEndPoint;

    public IPEndPoint RemoteEndPoint => Inner.RemoteEndPoint;

    public bool TryOpen() => true;

    public async ValueTask<Principal?> AuthenticateAsync()
    {
        await Peeking;
        return Principal;
    }

    public ValueTask<int> ReceiveAsync(Memory<byte> buffer)
    {
        int count = Math.Min(_received - _repeated, buffer.Length);
        _first.AsSpan(_repeated, count).CopyTo(buffer.Span);
        _repeated += count;
        return count > 0 ? new(count) : Inner.ReceiveAsync(buffer);
    }

    public int TrySend(ReadOnlySpan<byte> bytes) => Inner.TrySend(bytes);

    public ValueTask<bool> SendAsync(IReadOnlyList<ReadOnlyMemory<byte>> segments) => Inner.SendAsync(segments);

    public void Abort() => Inner.Abort();

    /// <summary>A channel must not be disposed while it receives.</summary>
    public void Dispose()
    {
        Abort();
        Peeking.ConfigureAwait(false).GetAwaiter().OnCompleted(Inner.Dispose);
    }

    private async Task PeekAsync()
    {
        Principal = await Inner.AuthenticateAsync();
        while (Principal is not null && _received < _first.Length && await Inner.ReceiveAsync(_first.AsMemory(_received)) is > 0 and var count)
        {
            _received += count;
        }
    }
}
