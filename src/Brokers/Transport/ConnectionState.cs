namespace Compat.Brokers.Transport;

/// <summary>
/// The state of a <see cref="Connection"/>. The closing steps are never undone, and each includes the steps that it implies.
/// <see cref="InBurst"/> and <see cref="Draining"/> are set and cleared independently.
/// </summary>
[Flags]
internal enum ConnectionState
{
    /// <summary>It takes requests.</summary>
    Open = 0,

    /// <summary>It takes no more requests, and ends when all have their response.</summary>
    Closing = 1,

    /// <summary>It is closing, and does not wait for requests that wait for other clients.</summary>
    Stopping = Closing | 2,

    /// <summary>The channel is aborted.</summary>
    Aborted = 4,

    /// <summary>The receive loop has ended.</summary>
    Closed = Aborted | 8,

    /// <summary>Unsent responses are dropped, so a request that completes now releases its own buffer.</summary>
    Released = Closed | 16,

    /// <summary>The receive loop dispatches buffered requests, and sends their responses together afterwards.</summary>
    InBurst = 32,

    /// <summary>A thread encodes and sends responses.</summary>
    Draining = 64,
}
