namespace Compat.Platform.Files;

/// <summary>One name in a directory.</summary>
/// <param name="Name">The name without its path.</param>
/// <param name="IsDirectory">Whether it is a directory.</param>
/// <param name="Length">The length in bytes of a file, 0 for a directory.</param>
public sealed record StorageEntry(string Name, bool IsDirectory, long Length);

/// <summary>The size and free space of a directory's volume.</summary>
/// <param name="TotalBytes">The size of the volume, -1 when unknown.</param>
/// <param name="UsableBytes">The bytes that may still be written, -1 when unknown.</param>
public readonly record struct StorageVolume(long TotalBytes, long UsableBytes);

/// <summary>What opening a file does when it exists or does not.</summary>
public enum StorageOpenMode
{
    /// <summary>The file must exist.</summary>
    Existing,

    /// <summary>The file is created when it does not exist.</summary>
    OpenOrCreate,

    /// <summary>The file is created, or emptied when it exists.</summary>
    Truncate,
}

/// <summary>The disk is full. Stored data is still readable, so this alone takes no directory offline.</summary>
public class StorageFullException(string message, Exception? inner = null) : IOException(message, inner);

/// <summary>The process has reached its limit of open files. Like a full disk, this is temporary and does not affect stored data.</summary>
public sealed class TooManyOpenFilesException(string path, Exception? inner = null)
    : StorageFullException($"{path} cannot be opened now: the process has as many files open as it may.", inner);
