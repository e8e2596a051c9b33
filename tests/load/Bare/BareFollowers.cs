using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace Compat.Load.Bare;

/// <summary>One client's connections to the followers, which are bare servers too. They receive its produce requests over loopback.</summary>
internal sealed class BareFollowers(IEnumerable<BareServer> servers) : IDisposable
{
    private readonly NetworkStream[] _streams = [.. servers.Select(Connect)];
    private readonly byte[] _response = new byte[64 * 1024];

    public int Count => _streams.Length;

    /// <summary>Sends a request, including its length, to one follower.</summary>
    public void Send(int follower, ReadOnlySpan<byte> frame) => _streams[follower].Write(frame);

    /// <summary>Returns when each follower has responded, and so has written the records.</summary>
    public void WaitForResponses()
    {
        foreach (var stream in _streams)
        {
            stream.ReadExactly(_response.AsSpan(0, sizeof(int)));
            for (var left = BinaryPrimitives.ReadInt32BigEndian(_response); left > 0; left -= _response.Length)
            {
                stream.ReadExactly(_response.AsSpan(0, Math.Min(left, _response.Length)));
            }
        }
    }

    public void Dispose()
    {
        foreach (var stream in _streams)
        {
            stream.Dispose();
        }
    }

    private static NetworkStream Connect(BareServer server)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Connect(IPAddress.Loopback, server.Port);
        return new NetworkStream(socket, ownsSocket: true);
    }
}
