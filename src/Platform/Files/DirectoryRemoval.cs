namespace Compat.Platform.Files;

/// <summary>
/// Moves a directory aside for its deletion. A folder of Windows cannot be renamed while it has an open file, even if Linux has mounted it.
/// The files then move one by one, and a marker tells the next start that the remaining ones are obsolete.
/// </summary>
internal static class DirectoryRemoval
{
    // Every release, and Kafka, deletes files with this suffix when it opens a log. So a log that is in use never has the marker.
    private const string MarkerName = "directory.deleted";
    private const string RemainderName = "remainder";

    /// <summary>Whether <see cref="IStorage.MoveAside"/> has begun to empty a directory and has not finished.</summary>
    public static bool WasInterrupted(IStorage storage, string directory) => storage.FileExists(Path.Combine(directory, MarkerName));

    /// <summary>Implements <see cref="IStorage.MoveAside"/>. <paramref name="renameOnce"/> must not wait for open files to close.</summary>
    internal static void MoveAside(IStorage storage, string from, string to, string lastFile, Action<string, string> renameOnce)
    {
        if (TryRename(from, to))
        {
            return;
        }

        bool hasMoved = TryMoveFiles(storage, from, to, lastFile);

        // The marker leaves together with the directory, because an empty directory would look like a new log.
        if (!hasMoved || !TryRename(from, Path.Combine(to, RemainderName)))
        {
            DeleteInPlace(storage, from, lastFile);
        }

        bool TryRename(string source, string target)
        {
            try
            {
                renameOnce(source, target);
                return true;
            }
            catch (Exception exception) when (MayBeInUse(exception))
            {
                return false;
            }
        }
    }

    // A missing permission gives the same errors, and then fails the next step too.
    private static bool MayBeInUse(Exception exception) =>
        WindowsStorage.IsInUse(exception, retriesAccessDenied: true) || exception is IOException { HResult: Errno.AccessDenied or Errno.Busy };

    // Returns false on a full disk, where a deletion must still work.
    private static bool TryMoveFiles(IStorage storage, string from, string to, string lastFile)
    {
        try
        {
            storage.Open(Path.Combine(from, MarkerName), StorageOpenMode.OpenOrCreate).Dispose();
            storage.CreateDirectory(to);
        }
        catch (StorageFullException)
        {
            return false;
        }

        ForEachOtherFile(storage, from, lastFile, name => storage.Rename(Path.Combine(from, name), Path.Combine(to, name)));
        return true;
    }

    private static void DeleteInPlace(IStorage storage, string directory, string lastFile)
    {
        ForEachOtherFile(storage, directory, lastFile, name => storage.DeleteFile(Path.Combine(directory, name)));
        storage.DeleteFile(Path.Combine(directory, lastFile));
        try
        {
            storage.DeleteDirectory(directory);
        }
        catch (IOException exception) when (Errno.IsDirectoryInUse(exception.HResult))
        {
            // A deleted file is still open, or the cleaner has just created one. The directory has no records, so a new log can use it.
        }
    }

    private static void ForEachOtherFile(IStorage storage, string directory, string lastFile, Action<string> action)
    {
        foreach (string name in storage.List(directory).Select(entry => entry.Name).Except([lastFile, MarkerName]))
        {
            try
            {
                // Windows lists a deleted file until it is closed.
                if (storage.FileExists(Path.Combine(directory, name)))
                {
                    action(name);
                }
            }
            catch (FileNotFoundException)
            {
                // The delayed deletion of a segment was faster.
            }
        }
    }
}
