using Microsoft.Win32.SafeHandles;

namespace Compat.Platform.Network;

/// <summary>
/// Sends a file's cached pages without copying them. The peer can therefore receive changes that are made to those bytes after the send.
/// Both methods send as much as possible without waiting, and return the number of bytes or <see cref="IByteChannel.Failed"/>.
/// </summary>
public interface IFileSender
{
    /// <summary>Sends bytes that share a packet with the next send, so that the peer wakes only once.</summary>
    int TrySendPrefix(ReadOnlySpan<byte> bytes);

    /// <summary>Sends a range of a file. After a failure, nothing of it was sent.</summary>
    int TrySend(SafeFileHandle file, long position, int count);
}
