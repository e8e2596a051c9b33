using System.Runtime.InteropServices;
using Compat.Wire;

namespace Compat.Platform.Processes;

/// <summary>Redirected output of a Windows process. .NET's console stream would hide a broken pipe.</summary>
internal sealed partial class WindowsOutputStream(nint handle) : ForwardStream(isForWriting: true)
{
    private const int PipeEnded = 109;
    private const int PipeClosing = 232;
    private const int PipeNotConnected = 233;

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        // A detached process has no handle, and its output is dropped.
        while (!buffer.IsEmpty && handle is not (0 or -1))
        {
            if (WriteFile(handle, buffer, buffer.Length, out int written, overlapped: 0) == 0)
            {
                int error = Marshal.GetLastPInvokeError();
                bool isReaderGone = error is PipeEnded or PipeClosing or PipeNotConnected;
                throw new IOException(isReaderGone ? StandardStream.BrokenPipe : Marshal.GetPInvokeErrorMessage(error));
            }

            buffer = buffer[written..];
        }
    }

    [LibraryImport("kernel32", SetLastError = true)]
    private static partial int WriteFile(nint handle, ReadOnlySpan<byte> bytes, int length, out int written, nint overlapped);
}
