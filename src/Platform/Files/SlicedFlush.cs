using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Compat.Platform.Files;

/// <summary>
/// Flushes a large range of a file in slices on Linux. One <c>fsync</c> of a gigabyte occupies the disk for a second or more, and all other
/// requests to it wait. Those include the flushes of other logs, and the reads that an append or a page fault can need.
/// </summary>
internal static partial class SlicedFlush
{
    /// <summary>The size of a slice. It is a multiple of every page size, as a mapping requires.</summary>
    public const int SliceBytes = 8 << 20;

    /// <summary>Flushes all but the last slice of a range, which is left to the caller's <c>fsync</c>.</summary>
    /// <returns>The position at which the part for the <c>fsync</c> begins.</returns>
    /// <exception cref="IOException">The device fails. Linux reports that only once, so the <c>fsync</c> would succeed.</exception>
    public static long Run(SafeFileHandle file, string path, long from, long to, Action? onSlice = null)
    {
        if (!Capabilities.HasRangeFlush || to - from <= SliceBytes)
        {
            return from;
        }

        long position = from - (from % SliceBytes);
        while (position + SliceBytes < to && TryFlushSlice(file, path, position))
        {
            position += SliceBytes;
            onSlice?.Invoke();
        }

        return Math.Max(from, position);
    }

    /// <summary>Whether an error of <c>msync</c> reports no lost write, so that the <c>fsync</c> can take over.</summary>
    internal static bool CanFallBack(int error) => error is Errno.Interrupted or Errno.NotPermitted || Errno.IsUnsupported(error);

    // Only msync flushes a range through the device's cache. sync_file_range would leave the data there for one long flush. The mapping's pages
    // are never touched.
    private static bool TryFlushSlice(SafeFileHandle file, string path, long position)
    {
        const int Readable = 1, Shared = 1, Synchronous = 4;
        nint mapping = Map(0, SliceBytes, Readable, Shared, file, position);
        if (mapping == -1)
        {
            // Some file systems cannot map files.
            return false;
        }

        int error = Errno.Of(Synchronize(mapping, SliceBytes, Synchronous));
        _ = Unmap(mapping, SliceBytes);
        if (error != 0 && !CanFallBack(error))
        {
            throw FileSystemStorage.FlushFailure(path, error);
        }

        return error == 0;
    }

    [LibraryImport("libc", EntryPoint = "mmap")]
    private static partial nint Map(nint address, nuint length, int protection, int flags, SafeFileHandle file, long position);

    [LibraryImport("libc", EntryPoint = "msync", SetLastError = true)]
    private static partial int Synchronize(nint address, nuint length, int flags);

    [LibraryImport("libc", EntryPoint = "munmap")]
    private static partial int Unmap(nint address, nuint length);
}
