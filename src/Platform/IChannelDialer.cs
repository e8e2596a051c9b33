using System.Net.Sockets;

namespace Compat.Platform;

/// <summary>Connects to other nodes: over sockets, or in memory for tests.</summary>
public interface IChannelDialer
{
    /// <summary>Connects to a listener. A node that cannot be reached is ordinary, so failures are values.</summary>
    ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation);
}

/// <summary>What came of an attempt to connect.</summary>
/// <param name="Channel">The open channel, or null.</param>
/// <param name="Reason">Why there is none, in a line; null if there is one.</param>
/// <param name="Login">The login that was made on it, if that ends before the channel does.</param>
public readonly record struct DialResult(IByteChannel? Channel, string? Reason, IRenewableLogin? Login = null)
{
    /// <summary>The socket's error, if that is the reason.</summary>
    public SocketError Error { get; init; }
}

/// <summary>A login that ends unless it is proved again, with one message, on the same channel (KIP-368).</summary>
public interface IRenewableLogin
{
    /// <summary>The name of the SASL mechanism.</summary>
    string Mechanism { get; }

    /// <summary>How long it holds from its beginning.</summary>
    TimeSpan Lifetime { get; }

    /// <summary>The message that proves it again; null if there is none at this time.</summary>
    ValueTask<byte[]?> ProveAgainAsync();
}
