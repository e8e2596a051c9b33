using System.Net;

namespace Compat.Platform.Network;

/// <summary>
/// A connected byte stream: a socket, or an in-memory channel. Peer failures are normal, so they are returned as values and never
/// thrown. One receive and one send may be in progress at a time.
/// </summary>
public interface IByteChannel : IDisposable
{
    /// <summary>What a transfer returns when the stream has failed or was aborted.</summary>
    const int Failed = -1;

    /// <summary>Prepares an accepted channel. Call it once, before any other method. False if the peer has already disconnected.</summary>
    bool TryOpen();

    /// <summary>
    /// Runs the handshake before the first request, such as TLS, and returns the peer's principal; null if it fails. Plaintext has no handshake.
    /// </summary>
    ValueTask<Principal?> AuthenticateAsync() => new(Principal.Anonymous);

    /// <summary>
    /// Whether this process created both ends, so that <see cref="AuthenticateAsync"/> already knows the peer. The listener then skips TLS and SASL.
    /// </summary>
    bool IsInProcess => false;

    /// <summary>Why <see cref="AuthenticateAsync"/> or a later receive failed, if that should be logged.</summary>
    CloseReason? Refusal => null;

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
    /// Receives into a buffer that the peer has announced it will fill. The caller needs all of it, so the channel may collect a
    /// large piece before it wakes a thread.
    /// </summary>
    ValueTask<int> ReceiveAnnouncedAsync(Memory<byte> buffer) => ReceiveAsync(buffer);

    /// <summary>
    /// Receives the bytes that are available now or very soon, into a buffer that the peer has announced it will fill. Returns 0
    /// if there are none; the next receive detects a closed stream.
    /// </summary>
    int TryReceiveAnnounced(Span<byte> buffer) => 0;

    /// <summary>
    /// Sends as much as possible without waiting, and returns the number of bytes or <see cref="Failed"/>. A channel that
    /// transforms its data may buffer a little. No other send may be in progress.
    /// </summary>
    int TrySend(ReadOnlySpan<byte> bytes);

    /// <summary>Sends files without a copy; null if the channel transforms its bytes, or the platform has no such call.</summary>
    IFileSender? FileSender => null;

    /// <summary>
    /// Sends all of <paramref name="segments"/>, gathered. Returns false when the stream has failed. The memory may be
    /// reused as soon as the task is complete.
    /// </summary>
    ValueTask<bool> SendAsync(IReadOnlyList<ReadOnlyMemory<byte>> segments);

    /// <summary>Cancels current and future transfers. Any thread may call it, any number of times.</summary>
    void Abort();
}
