using System.Net.Sockets;

namespace Compat.Platform.Network;

/// <summary>Connects to other nodes: over sockets, or in memory for tests.</summary>
public interface IChannelDialer
{
    /// <summary>
    /// The dialer for the few connections that receive a continuous stream of records. Each may get a thread that receives only from it,
    /// so its user must end a receive before it disposes the channel.
    /// </summary>
    IChannelDialer Streaming => this;

    /// <summary>Connects to a listener. An unreachable node is normal, so failures are returned as values.</summary>
    ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation);
}

/// <summary>The result of a connection attempt.</summary>
/// <param name="Channel">The open channel, or null.</param>
/// <param name="Reason">Why the attempt failed, in one line; null if it succeeded.</param>
/// <param name="Login">The channel's login, if it expires.</param>
public readonly record struct DialResult(IByteChannel? Channel, string? Reason, IRenewableLogin? Login = null)
{
    /// <summary>The socket's error, if that is the reason.</summary>
    public SocketError Error { get; init; }

    /// <summary>The cause of a failed handshake or login.</summary>
    public CloseKind Cause { get; init; }
}
