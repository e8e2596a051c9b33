using Compat.Platform;

namespace Compat.Brokers.Transport;

/// <summary>Turns a frame into a request that is under way.</summary>
internal interface IRequestDispatcher
{
    /// <summary>
    /// Admits the frame on <paramref name="connection"/>, or closes the connection if it is no request. Takes over the
    /// frame's reference to its buffer.
    /// </summary>
    void Dispatch(Connection connection, Frame frame);

    /// <summary>What would carry the frame out; null if nothing does.</summary>
    RequestKind? FindKind(ReadOnlySpan<byte> frame);

    /// <summary>What follows on this thread came together: what it owes to others is left for the end.</summary>
    void BeginBurst();

    /// <summary>The burst of so many bytes has been carried out and answered, as far as it could be at once.</summary>
    void EndBurst(long bytes);
}
