using Compat.Platform.Network;

namespace Compat.Brokers.Transport;

/// <summary>Turns a frame into an in-flight request.</summary>
internal interface IRequestDispatcher
{
    /// <summary>
    /// Starts the frame's request on <paramref name="connection"/>, or closes the connection if the frame is invalid. Takes over
    /// the frame's reference to its buffer.
    /// </summary>
    void Dispatch(Connection connection, Frame frame);

    /// <summary>The handler for the frame; null if there is none.</summary>
    RequestKind? FindKind(ReadOnlySpan<byte> frame);

    /// <summary>Starts a burst on this thread. Work that its requests trigger for other connections is deferred to its end.</summary>
    void BeginBurst();

    /// <summary>Ends a burst of the given size, after the responses that were ready have been sent.</summary>
    void EndBurst(long bytes);
}
