using Compat.Platform.Network;

namespace Compat.Brokers.Transport;

/// <summary>The steps that a TLS or SASL listener takes before a connection's first request.</summary>
internal interface IListenerSecurity
{
    /// <summary>Wraps an open channel in TLS; returns the channel itself if the listener has no TLS.</summary>
    IByteChannel Protect(IByteChannel channel);

    /// <summary>
    /// Runs the client's login after the channel's handshake, and records the principal. False if the connection must close; it already has the reason.
    /// </summary>
    ValueTask<bool> LogInAsync(Connection connection, IByteChannel channel, FrameReader reader);
}

/// <summary>A login that expires.</summary>
internal interface IClientSession
{
    /// <summary>The reason to reject a request of this API now, or null.</summary>
    string? Refuse(Compat.Wire.ApiKey key);
}
