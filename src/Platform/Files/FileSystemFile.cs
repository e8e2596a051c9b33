// The one place of the product that talks to the file system.
#pragma warning disable RS0030

using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Compat.Platform.Files;

/// <summary>A file of the operating system, by <c>pread</c> and <c>pwrite</c>.</summary>
internal sealed partial class FileSystemFile(SafeFileHandle handle, string path) : IStorageFile
{
    private const long NothingWritten = long.MaxValue;

    // The lowest position that this handle has written since its last flush. It only paces the flush, so a lost update is harmless.
    private long _writtenFrom = NothingWritten;
    private int _flushedSlices;

    public long Length => RandomAccess.GetLength(handle);

    public SafeFileHandle Handle => handle;

    public bool IsDeleted => FileStatus.IsDeleted(handle, path);

    public bool IsFlushUnsupported { get; private set; }

    public int FlushProgress => Volatile.Read(ref _flushedSlices);

    public int Read(Span<byte> destination, long position)
    {
        int total = 0;
        while (total < destination.Length)
        {
            int read = RandomAccess.Read(handle, destination[total..], position + total);
            if (read == 0)
            {
                break;
            }

            total += read;
        }

        return total;
    }

    public long FindData(long position)
    {
        const int SeekData = 3, NoMoreData = 6;
        if (!Capabilities.CanFindHoles)
        {
            return position;
        }

        long found = Seek(handle, position, SeekData);
        return found < 0 && Marshal.GetLastPInvokeError() == NoMoreData ? Math.Max(position, Length) : Math.Max(position, found);
    }

    public void Write(ReadOnlySpan<byte> source, long position)
    {
        try
        {
            RandomAccess.Write(handle, source, position);
            _writtenFrom = Math.Min(_writtenFrom, position);
        }
        catch (IOException exception) when (FileSystemStorage.IsFull(exception))
        {
            throw FileSystemStorage.Full(path, exception);
        }
    }

    public void Truncate(long length) => RandomAccess.SetLength(handle, length);

    public void Flush()
    {
        if (Interlocked.Exchange(ref _writtenFrom, NothingWritten) is not NothingWritten and long from)
        {
            SlicedFlush.Run(handle, path, from, Length, () => Interlocked.Increment(ref _flushedSlices));
        }

        IsFlushUnsupported |= !FileSystemStorage.Flush(handle, path);
    }

    public void WriteBack()
    {
        if (OperatingSystem.IsMacOS())
        {
            IsFlushUnsupported |= !FileSystemStorage.Synchronize(handle, path);
        }
        else
        {
            Flush();
        }
    }

    public void StartFlush(long position, long length) => FileSystemStorage.StartFlush(handle, position, length);

    public void Dispose() => handle.Dispose();

    [LibraryImport("libc", EntryPoint = "lseek", SetLastError = true)]
    private static partial long Seek(SafeFileHandle file, long position, int origin);
}
