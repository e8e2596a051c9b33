using System.Net;

namespace Compat.Platform;

/// <summary>
/// One connected stream of bytes: a socket, or the in-memory form that tests use. A failing peer is ordinary, so
/// failures are values here and never exceptions. One receive and one send may be under way at a time.
/// </summary>
public interface IByteChannel : IDisposable
{
    /// <summary>What a transfer returns when the stream has failed or was aborted.</summary>
    const int Failed = -1;

    /// <summary>
    /// Makes an accepted channel ready for use, once and before anything else. False when the peer has gone already.
    /// </summary>
    bool TryOpen();

    /// <summary>
    /// Takes the steps that come before the first request, such as a TLS handshake, and tells who the peer is; null when they fail. Plaintext takes none.
    /// </summary>
    ValueTask<Principal?> AuthenticateAsync() => new(Principal.Anonymous);

    /// <summary>
    /// Whether <see cref="AuthenticateAsync"/> knows the peer without asking it, because this process has made both ends. The listener then asks for nothing either.
    /// </summary>
    bool IsOfThisProcess => false;

    /// <summary>Why <see cref="AuthenticateAsync"/> failed, if that is worth a line in the log.</summary>
    string? Refusal => null;

    /// <summary>The address that the client dialled.</summary>
    IPEndPoint LocalEndPoint { get; }

    /// <summary>The address that the client came from.</summary>
    IPEndPoint RemoteEndPoint { get; }

    /// <summary>
    /// Receives at least one byte into <paramref name="buffer"/>, which must not be empty. Returns the number of bytes,
    /// 0 when the peer has finished sending, or <see cref="Failed"/>.
    /// </summary>
    ValueTask<int> ReceiveAsync(Memory<byte> buffer);

    /// <summary>
    /// The same for a buffer that the peer has announced to fill: there is nothing to be done before it has, so the channel may gather a good piece
    /// before it wakes anybody.
    /// </summary>
    ValueTask<int> ReceiveAnnouncedAsync(Memory<byte> buffer) => ReceiveAsync(buffer);

    /// <summary>
    /// Receives what is there, or comes in a moment, into a buffer that the peer has announced to fill. 0 when that is nothing: the next receive tells
    /// whether more comes.
    /// </summary>
    int TryReceiveAnnounced(Span<byte> buffer) => 0;

    /// <summary>
    /// Sends what is taken without waiting, and returns how many bytes that were, or <see cref="Failed"/>. A channel that transforms what it sends
    /// may hold a little of it; no other send may be under way.
    /// </summary>
    int TrySend(ReadOnlySpan<byte> bytes);

    /// <summary>
    /// Sends all of <paramref name="segments"/>, gathered. Returns false when the stream has failed. The memory may be
    /// reused as soon as the task is complete.
    /// </summary>
    ValueTask<bool> SendAsync(IReadOnlyList<ReadOnlyMemory<byte>> segments);

    /// <summary>Ends transfers under way, now and for good. Safe to call from any thread, any number of times.</summary>
    void Abort();
}
