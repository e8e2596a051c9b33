using Compat.Platform.Network;

namespace Compat.Brokers.Transport;

/// <summary>A request's entry in its connection's response queue, from arrival to response. Only the handler knows the request's content.</summary>
public abstract class PendingRequest
{
    private bool _isFrameReleased;

    private protected PendingRequest()
    {
    }

    /// <summary>Encodes the response, and determines which requests may run concurrently with this one.</summary>
    internal RequestKind? Kind { get; set; }

    /// <summary>The received bytes. The response may refer to them, so they are held until it is encoded, or until <see cref="ReleaseFrame"/>.</summary>
    internal Frame Frame { get; set; }

    /// <summary>Whether the frame's bytes are still this request's. Its length stays known afterwards.</summary>
    internal bool HoldsFrame => !Volatile.Read(ref _isFrameReleased);

    /// <summary>Resources that the response needs, such as open files. They are disposed when it is sent or dropped.</summary>
    internal IDisposable? Resources { get; set; }

    /// <summary>Called, possibly more than once, when the connection's next request waits for this one. It must be fast. Set by the handler.</summary>
    internal Action<RequestKind>? OnNext { get; set; }

    /// <summary>Whether the handler has finished, with or without a response. Guarded by the connection's lock.</summary>
    internal bool IsComplete { get; set; }

    /// <summary>The request of the same connection that is answered after this one.</summary>
    internal PendingRequest? Next { get; set; }

    /// <summary>Releases the frame and the resources, once the response is encoded or dropped.</summary>
    internal virtual void Release()
    {
        ReleaseFrame();
        Resources?.Dispose();
    }

    /// <summary>Gives the frame's buffer to the next request. No byte or record field of the decoded request may be read afterwards.</summary>
    internal void ReleaseFrame()
    {
        if (!Interlocked.Exchange(ref _isFrameReleased, true))
        {
            // A request that did not arrive on a connection has no frame.
            Frame.Buffer?.Release();
        }
    }
}

/// <summary>The properties of a request type that a connection needs.</summary>
public abstract class RequestKind
{
    private protected RequestKind()
    {
    }

    /// <summary>
    /// Whether a request may wait a long time for other clients, and is safe to leave unanswered. A stopping connection does not
    /// wait for such a request, and sends no response to it.
    /// </summary>
    internal virtual bool WaitsForOthers => false;

    /// <summary>
    /// Whether a request may start while an <paramref name="earlier"/> request of its connection is in flight. As in Kafka, a request must
    /// see all effects of the earlier ones, so allow this only if no client can notice. Each override gives its reason.
    /// </summary>
    internal virtual bool MayRunConcurrentlyWith(RequestKind earlier) => false;

    /// <summary>Writes a completed request's response with its length and header, or nothing if it has none.</summary>
    internal abstract void Encode(PendingRequest request, ResponseWriter output);
}

/// <summary>The connection, as its requests see it.</summary>
internal interface IRequestOwner
{
    /// <summary>Is cancelled when the connection ends.</summary>
    CancellationToken Closed { get; }

    void Complete(PendingRequest request);

    void Fail(PendingRequest request, Exception exception);

    void Close(string reason);

    /// <summary>Accepts no requests for the given time. In-flight requests still get their responses.</summary>
    void Mute(TimeSpan duration);
}
