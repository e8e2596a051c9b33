using System.Runtime.InteropServices;
using Compat.Wire;

namespace Compat.Platform.Processes;

/// <summary>
/// A standard stream of a Unix process, through plain system calls. .NET's console stream hides a broken pipe and changes the terminal's mode, and its file
/// stream keeps a position of its own, which overwrites output in a shared file.
/// </summary>
internal sealed unsafe partial class UnixStandardStream(int descriptor) : ForwardStream(isForWriting: descriptor != 0)
{
    private const int Interrupted = 4;
    private const short Readable = 1;
    private const short Writable = 4;

    private static int WouldBlock => OperatingSystem.IsLinux() ? 11 : 35;

    public override int Read(Span<byte> buffer)
    {
        fixed (byte* start = buffer)
        {
            nint count;
            while ((count = Read(descriptor, start, buffer.Length)) < 0)
            {
                WaitOrThrow(Readable);
            }

            return (int)count;
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        fixed (byte* start = buffer)
        {
            for (nint done = 0; done < buffer.Length;)
            {
                nint count = Write(descriptor, start + done, buffer.Length - done);
                if (count < 0)
                {
                    WaitOrThrow(Writable);
                }

                done += Math.Max(count, 0);
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    private static partial nint Read(int descriptor, byte* buffer, nint count);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint Write(int descriptor, byte* buffer, nint count);

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(int* descriptorAndEvents, nuint count, int timeoutMs);

    private void WaitOrThrow(short events)
    {
        int error = Marshal.GetLastPInvokeError();
        if (error == WouldBlock)
        {
            // Some parents, such as Node.js, pass non-blocking pipes. The two numbers are a struct pollfd on a little-endian machine.
            int* request = stackalloc int[] { descriptor, events };
            _ = Poll(request, 1, -1);
        }
        else if (error != Interrupted)
        {
            throw new IOException(Marshal.GetPInvokeErrorMessage(error));
        }
    }
}
