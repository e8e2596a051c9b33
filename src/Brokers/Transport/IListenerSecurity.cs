using Compat.Platform;

namespace Compat.Brokers.Transport;

/// <summary>What a listener that is not PLAINTEXT does before the first request of a connection.</summary>
internal interface IListenerSecurity
{
    /// <summary>Puts encryption around an accepted channel that is open; the channel itself where there is none.</summary>
    IByteChannel Protect(IByteChannel channel);

    /// <summary>
    /// Has the client log in, once its channel has said who is there, and notes who it is. False if the connection has to end; the reason was told to it.
    /// </summary>
    ValueTask<bool> LogInAsync(Connection connection, IByteChannel channel, FrameReader reader);
}

/// <summary>A login that does not hold for ever.</summary>
internal interface IClientSession
{
    /// <summary>Why a request of this kind is not answered now, or null if it is.</summary>
    string? Refuse(Compat.Wire.ApiKey key);
}
