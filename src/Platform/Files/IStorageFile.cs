using Microsoft.Win32.SafeHandles;

namespace Compat.Platform.Files;

/// <summary>
/// An open file for positional reads and writes. It has no cursor, and several threads may use it at once if they do not write the same bytes.
/// </summary>
public interface IStorageFile : IDisposable
{
    /// <summary>The length in bytes.</summary>
    long Length { get; }

    /// <summary>The operating system's handle, for sending without a copy; null if the file has none.</summary>
    SafeFileHandle? Handle => null;

    /// <summary>Reads at a position until the destination is full or the file ends; returns the bytes read.</summary>
    int Read(Span<byte> destination, long position);

    /// <summary>Skips a hole of a sparse file: all bytes from a position up to the result are zero. The result may be that position.</summary>
    long FindData(long position) => position;

    /// <summary>Writes all the bytes at a position; on an error an unknown part of them may have been written.</summary>
    void Write(ReadOnlySpan<byte> source, long position);

    /// <summary>Sets the length and discards the bytes after it.</summary>
    void Truncate(long length);

    /// <summary>Returns when everything written is on the device.</summary>
    void Flush();

    /// <summary>Whether a flush had no effect, because the file system cannot flush files.</summary>
    bool IsFlushUnsupported => false;

    /// <summary>A count that grows while a long flush makes progress; constant if the platform cannot tell.</summary>
    int FlushProgress => 0;

    /// <summary>A flush for <see cref="FlushBatch"/>, which may leave the data in the device's cache.</summary>
    void WriteBack() => Flush();

    /// <summary>Whether the file has been deleted, so that writes to it are lost; false if the platform cannot tell.</summary>
    bool IsDeleted => false;

    /// <summary>Starts the writeback of a range, without waiting or any guarantee. Does nothing if the platform has no such call.</summary>
    void StartFlush(long position, long length)
    {
    }
}
