using System.Net;
using System.Net.Sockets;
using Compat.Platform.Network;

namespace Compat.Brokers.Transport;

/// <summary>A source of channels: a bound socket, or a test.</summary>
internal interface IChannelListener : IDisposable
{
    /// <summary>The bound address, with the actual port if 0 was requested.</summary>
    IPEndPoint EndPoint { get; }

    /// <summary>Starts listening. Connections are refused before this call.</summary>
    /// <exception cref="SocketException">Another process listens there.</exception>
    void Listen();

    /// <summary>The next channel, or the reason why there is none. A failure is returned as a value, and the caller may retry.</summary>
    ValueTask<AcceptResult> AcceptAsync();
}

/// <summary>The result of an accept.</summary>
/// <param name="Channel">The channel; null if there is none.</param>
/// <param name="Failure">Why the accept failed, such as a shortage of file handles; null if the listener is closed.</param>
internal sealed record AcceptResult(IByteChannel? Channel, string? Failure)
{
    /// <summary>The listener is closed.</summary>
    public static AcceptResult Closed { get; } = new(null, null);
}
