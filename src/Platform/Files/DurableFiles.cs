// Like HostMachine, this class is the replacement for the banned APIs.
#pragma warning disable RS0030

namespace Compat.Platform.Files;

/// <summary>
/// Makes new files and directories survive a power failure. A flush of a file covers only its content. Its name is part of its directory,
/// whose name is part of the next one.
/// </summary>
public static class DurableFiles
{
    /// <summary>Creates a directory and its missing parents, and flushes every directory that got a new one.</summary>
    /// <exception cref="IOException">A directory cannot be created, or a flush failed.</exception>
    public static void CreateDirectoryDurably(this IStorage storage, string path)
    {
        List<string> missing = [];
        for (string? next = path; next is not null && !storage.DirectoryExists(next); next = DirectoryOf(next))
        {
            missing.Add(next);
        }

        storage.CreateDirectory(path);
        missing.ForEach(storage.FlushName);
    }

    /// <summary>Flushes the directory that has the name of a file, a link or another directory.</summary>
    /// <exception cref="IOException">The flush failed.</exception>
    public static void FlushName(this IStorage storage, string path)
    {
        try
        {
            if (DirectoryOf(path) is { } directory)
            {
                storage.FlushDirectory(directory);
            }
        }
        catch (Exception e) when (e is UnauthorizedAccessException or IOException { HResult: Errno.AccessDenied })
        {
            // A user who may only add names to a directory cannot open it. That is like a file system without flushes, and no fault of the disk.
        }
    }

    /// <summary>Writes a file in place, so that a link, a device or a pipe stays what it is. Creates its directory, and flushes both.</summary>
    /// <exception cref="IOException">It cannot be written, or a flush failed.</exception>
    public static void Write(IStorage storage, string path, ReadOnlySpan<byte> content)
    {
        storage.CreateDirectoryDurably(DirectoryOf(path) ?? path);
        using var file = new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.Read, bufferSize: 0);
        file.Write(content);
        if (!file.CanSeek)
        {
            return;
        }

        FileSystemStorage.Flush(file.SafeFileHandle, path);
        storage.FlushName(File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path);
    }

    // Without the trimming, "data/" would be a name in "data".
    private static string? DirectoryOf(string path) => Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)));
}
