using System.Buffers.Binary;
using System.Globalization;
using System.Net.Sockets;

namespace Compat.Load.Protocol;

/// <summary>
/// A connection whose answers one thread waits for together with those of many others (<see cref="PollSet"/>): no task, no wake-up of another
/// thread and no garbage comes between the broker's answer and the clock.
/// </summary>
internal sealed class PolledConnection : IDisposable
{
    private readonly Socket _socket;
    private readonly byte[] _received;
    private int _count;

    /// <summary>Connects to <c>host:port</c> (the first of a list).</summary>
    public PolledConnection(string bootstrapServers, int maxResponseBytes = 1024)
    {
        _received = new byte[maxResponseBytes];
        var address = bootstrapServers.Split(',')[0];
        var colon = address.LastIndexOf(':');
        _socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        _socket.Connect(address[..colon].Trim('[', ']'), int.Parse(address[(colon + 1)..], CultureInfo.InvariantCulture));
    }

    /// <summary>When the request under way was meant to be sent; null while there is none.</summary>
    public long? Due { get; set; }

    /// <summary>What it sends when it has its turn.</summary>
    public byte[] Request { get; set; } = [];

    public int Descriptor => (int)_socket.Handle;

    public void Send(ReadOnlySpan<byte> frame)
    {
        while (frame.Length > 0)
        {
            frame = frame[_socket.Send(frame)..];
        }
    }

    /// <summary>Receives what has arrived. Whether that completes the answer, which is then in <paramref name="body"/> until the next call.</summary>
    /// <exception cref="IOException">The broker closed the connection.</exception>
    public bool TryReceive(out ReadOnlyMemory<byte> body)
    {
        var received = _socket.Receive(_received.AsSpan(_count));
        if (received == 0)
        {
            throw new IOException("the broker closed the connection");
        }

        _count += received;
        var length = _count < sizeof(int) ? int.MaxValue : BinaryPrimitives.ReadInt32BigEndian(_received);
        if (_count - sizeof(int) < length)
        {
            body = default;
            return false;
        }

        body = _received.AsMemory(sizeof(int), length);
        _count = 0;
        return true;
    }

    public void Dispose() => _socket.Dispose();
}
