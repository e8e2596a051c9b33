using Compat.Platform;

namespace Compat.Brokers.Transport;

/// <summary>
/// A request from its arrival to its answer: its place in the connection's queue of answers. What it asks for, only what carries it out knows.
/// </summary>
public abstract class PendingRequest
{
    private bool _isFrameReleased;

    private protected PendingRequest()
    {
    }

    /// <summary>What encodes the answer, and says beside which requests this one may run.</summary>
    internal RequestKind? Kind { get; init; }

    /// <summary>The request as received; held until the answer is encoded, because the answer may quote it, or until <see cref="ReleaseFrame"/>.</summary>
    internal Frame Frame { get; set; }

    /// <summary>Whether the frame's bytes are still this request's. Its length stays known afterwards.</summary>
    internal bool HoldsFrame => !Volatile.Read(ref _isFrameReleased);

    /// <summary>What the answer needs until it is encoded, for example open files; given up then, or when it is dropped.</summary>
    internal IDisposable? Resources { get; set; }

    /// <summary>Called when the next request of the connection waits for this one, more than once perhaps; it must be quick. Set by the handler.</summary>
    internal Action? OnNext { get; set; }

    /// <summary>Whether the request was carried out, with or without an answer. Guarded by the connection's lock.</summary>
    internal bool IsComplete { get; set; }

    /// <summary>The request of the same connection that is answered after this one.</summary>
    internal PendingRequest? Next { get; set; }

    /// <summary>Gives up the frame and the resources, once the answer is encoded or will not be.</summary>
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

/// <summary>What a connection has to know of the requests of one kind.</summary>
public abstract class RequestKind
{
    private protected RequestKind()
    {
    }

    /// <summary>
    /// Whether a request may wait long for what others do, having changed nothing that the client could miss: it is not waited for when
    /// the connection is stopped, and gets no answer then.
    /// </summary>
    internal virtual bool WaitsForOthers => false;

    /// <summary>
    /// Whether a request may begin while one of <paramref name="earlier"/> before it on its connection is under way. Only where no client
    /// can tell: as in Kafka a request sees all that the ones before it did. The override says why.
    /// </summary>
    internal virtual bool MayRunBeside(RequestKind earlier) => false;

    /// <summary>Writes the answer of a completed request, with its length and header, or nothing if there is none.</summary>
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

    /// <summary>Takes no request for a while. What is under way is answered.</summary>
    void Mute(TimeSpan duration);
}
