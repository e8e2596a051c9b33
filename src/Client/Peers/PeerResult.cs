using Compat.Platform.Network;
using Compat.Wire;

namespace Compat.Client.Peers;

/// <summary>The reason why a request to another node got no response.</summary>
public enum PeerFailure
{
    /// <summary>The node responded. The response may contain an error code.</summary>
    None,

    /// <summary>The request was certainly not sent: the node cannot be reached.</summary>
    Unreachable,

    /// <summary>The connection broke before the response. The node may or may not have executed the request.</summary>
    Disconnected,

    /// <summary>The request timed out. The node may or may not execute it.</summary>
    TimedOut,

    /// <summary>The request was not sent: the two nodes have no common version of the API.</summary>
    UnsupportedVersion,

    /// <summary>The node is reachable, but its response is malformed or unusable.</summary>
    Malformed,

    /// <summary>The request was not sent: this side closed the connection.</summary>
    Closed,
}

/// <summary>
/// Another node's response, or the reason why there is none. Byte and record fields are slices of the received frame, which this object
/// owns. Disposing it releases the frame's memory for reuse.
/// </summary>
/// <typeparam name="TResponse">The response type.</typeparam>
public sealed class PeerResult<TResponse> : IDisposable
    where TResponse : class, IWireMessage<TResponse>
{
    private readonly TResponse? _response;
    private IDisposable? _frame;

    private PeerResult(TResponse? response, short version, PeerFailure failure, string? reason, IDisposable? frame)
    {
        _response = response;
        Version = version;
        Failure = failure;
        Reason = reason;
        _frame = frame;
    }

    /// <summary>Why there is no response; <see cref="PeerFailure.None"/> if there is one.</summary>
    public PeerFailure Failure { get; }

    /// <summary>A one-line description of the failure; null if there is none.</summary>
    public string? Reason { get; }

    /// <summary>The cause of a failed handshake or login.</summary>
    public CloseKind Cause { get; private init; }

    /// <summary>The version of the request and the response.</summary>
    public short Version { get; }

    /// <summary>True if the node responded.</summary>
    public bool IsAnswered => Failure == PeerFailure.None;

    /// <summary>The response.</summary>
    /// <exception cref="InvalidOperationException">There is no response.</exception>
    public TResponse Response => _response ?? throw new InvalidOperationException($"There is no response: {Failure}, {Reason}");

    /// <summary>A result with a response.</summary>
    public static PeerResult<TResponse> Of(TResponse response, short version, IDisposable? frame = null) =>
        new(response, version, PeerFailure.None, null, frame);

    /// <summary>A result without a response.</summary>
    public static PeerResult<TResponse> Failed(PeerFailure failure, string reason, CloseKind cause = CloseKind.Other) =>
        new(null, -1, failure, reason, null) { Cause = cause };

    /// <summary>Releases the frame.</summary>
    public void Dispose() => Interlocked.Exchange(ref _frame, null)?.Dispose();
}
