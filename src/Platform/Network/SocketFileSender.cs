using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Compat.Platform.Network;

/// <summary>Linux's sendfile(2) on a non-blocking socket. The runtime ignores the SIGPIPE that it can raise.</summary>
internal sealed partial class SocketFileSender(SafeSocketHandle socket) : IFileSender
{
    // MSG_NOSIGNAL, MSG_MORE and EAGAIN.
    private const int NoSignal = 0x4000;
    private const int More = 0x8000;
    private const int WouldBlock = 11;

    public int TrySendPrefix(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return CountOf(Send(socket, bytes, bytes.Length, NoSignal | More));
        }
        catch (ObjectDisposedException)
        {
            return IByteChannel.Failed;
        }
    }

    public int TrySend(SafeFileHandle file, long position, int count)
    {
        try
        {
            return CountOf(SendFile(socket, file, ref position, count));
        }
        catch (ObjectDisposedException)
        {
            return IByteChannel.Failed;
        }
    }

    private static int CountOf(nint result) => result >= 0 ? (int)result : Marshal.GetLastPInvokeError() == WouldBlock ? 0 : IByteChannel.Failed;

    [LibraryImport("libc", EntryPoint = "send", SetLastError = true)]
    private static partial nint Send(SafeSocketHandle socket, ReadOnlySpan<byte> bytes, nint count, int flags);

    [LibraryImport("libc", EntryPoint = "sendfile", SetLastError = true)]
    private static partial nint SendFile(SafeSocketHandle socket, SafeFileHandle file, ref long position, nint count);
}
