using System.Runtime.InteropServices;
using System.Text;
using Compat.Wire;

namespace Compat.Platform.Processes;

/// <summary>A Windows console as UTF-8. It uses the UTF-16 calls, which do not depend on the code page.</summary>
internal sealed unsafe partial class WindowsConsoleStream(nint handle, bool isForWriting) : ForwardStream(isForWriting)
{
    private const int ChunkLength = 4096;
    private const char ControlZ = '\x1A';
    private const int OperationAborted = 995;

    // These keep a character that is split between two calls.
    private readonly Decoder _decoder = Encoding.UTF8.GetDecoder();
    private readonly Encoder _encoder = Encoding.UTF8.GetEncoder();
    private ReadOnlyMemory<byte> _unread;

    public override int Read(Span<byte> buffer)
    {
        while (_unread.IsEmpty)
        {
            if (!TryFill())
            {
                return 0;
            }
        }

        int count = Math.Min(buffer.Length, _unread.Length);
        _unread.Span[..count].CopyTo(buffer);
        _unread = _unread[count..];
        return count;
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        char* text = stackalloc char[ChunkLength];
        while (!buffer.IsEmpty)
        {
            _decoder.Convert(buffer, new Span<char>(text, ChunkLength), flush: false, out int used, out int length, out _);
            buffer = buffer[used..];
            for (int done = 0; done < length;)
            {
                if (WriteConsole(handle, text + done, length - done, out int written, reserved: 0) == 0)
                {
                    throw new IOException(Marshal.GetLastPInvokeErrorMessage());
                }

                done += written;
            }
        }
    }

    /// <summary>False at the end of the input.</summary>
    private bool TryFill()
    {
        char* text = stackalloc char[ChunkLength];
        bool hasRead = ReadConsole(handle, text, ChunkLength, out int length, control: 0) != 0;
        if (length == 0 && Marshal.GetLastPInvokeError() == OperationAborted)
        {
            // Ctrl+C must not look like a complete input.
            return true;
        }

        if (!hasRead)
        {
            throw new IOException(Marshal.GetLastPInvokeErrorMessage());
        }

        if (length == 0 || text[0] == ControlZ)
        {
            return false;
        }

        byte[] bytes = new byte[Encoding.UTF8.GetMaxByteCount(length)];
        _unread = bytes.AsMemory(0, _encoder.GetBytes(new ReadOnlySpan<char>(text, length), bytes, flush: false));
        return true;
    }

    [LibraryImport("kernel32", EntryPoint = "ReadConsoleW", SetLastError = true)]
    private static partial int ReadConsole(nint handle, void* text, int length, out int read, nint control);

    [LibraryImport("kernel32", EntryPoint = "WriteConsoleW", SetLastError = true)]
    private static partial int WriteConsole(nint handle, void* text, int length, out int written, nint reserved);
}
