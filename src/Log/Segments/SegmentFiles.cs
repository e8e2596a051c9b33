using Compat.Platform.Files;

namespace Compat.Log.Segments;

/// <summary>
/// The current paths of one segment's files. They have a suffix while the segment is not in the log: <c>.cleaned</c> and <c>.swap</c>
/// before it replaces other segments, and <c>.deleted</c> after its removal. A reader still finds the files during a rename.
/// </summary>
internal sealed class SegmentFiles(IStorage storage, LogFolder folder, long baseOffset, string suffix = "")
{
    private volatile string _suffix = suffix;

    /// <summary>The lowest offset that the segment may contain. It is the name of its files.</summary>
    public long BaseOffset => baseOffset;

    /// <summary>Held while the files are renamed, created or looked up.</summary>
    public Lock Lock { get; } = new();

    /// <summary>The path of a file now.</summary>
    /// <param name="kind">One of <see cref="LogFileNames.SegmentSuffixes"/>.</param>
    public string PathOf(string kind) => folder.File(baseOffset, kind) + _suffix;

    /// <summary>Tells the log that the records cannot be read.</summary>
    public void ReportUnreadable() => folder.OnUnreadable?.Invoke(baseOffset);

    /// <summary>Whether there is such a file.</summary>
    public bool Exists(string kind)
    {
        lock (Lock)
        {
            return storage.FileExists(PathOf(kind));
        }
    }

    /// <summary>Opens a file that exists.</summary>
    /// <exception cref="FileNotFoundException">It does not.</exception>
    public IStorageFile Open(string kind)
    {
        if (storage.OpenIfExists(PathOf(kind)) is { } file)
        {
            return file;
        }

        // It may have been renamed meanwhile. The lock excludes another rename.
        lock (Lock)
        {
            return storage.Open(PathOf(kind), StorageOpenMode.Existing);
        }
    }

    /// <summary>Opens a file, or null when there is none.</summary>
    public IStorageFile? OpenIfExists(string kind)
    {
        try
        {
            return Open(kind);
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Opens a file, and creates it if it is missing.</summary>
    /// <param name="kind">The file's suffix.</param>
    /// <param name="preallocationBytes">Bytes to reserve if it is created.</param>
    public IStorageFile OpenOrCreate(string kind, long preallocationBytes = 0)
    {
        lock (Lock)
        {
            return storage.Open(PathOf(kind), StorageOpenMode.OpenOrCreate, preallocationBytes);
        }
    }

    /// <summary>All bytes of a file, or null when there is none.</summary>
    public byte[]? ReadAllBytes(string kind)
    {
        lock (Lock)
        {
            return storage.ReadAllBytes(PathOf(kind));
        }
    }

    /// <summary>Replaces a file.</summary>
    public void WriteAllBytes(string kind, ReadOnlySpan<byte> bytes, bool flush)
    {
        lock (Lock)
        {
            storage.WriteAllBytes(PathOf(kind), bytes, flush);
        }
    }

    // kafka-dump-log fails on a missing index file. The entries of an active segment are in memory, so its files stay empty until it is rolled or closed.
    public void CreateIndexFiles() => ForEachIndexFile(kind => OpenOrCreate(kind).Dispose());

    // After a truncation, entries in the files may point past the end of the segment.
    public void EmptyIndexFiles() => ForEachIndexFile(kind => WriteAllBytes(kind, [], flush: false));

    /// <summary>When a file was last written, ms since 1970.</summary>
    public long LastModifiedMs(string kind) => storage.LastModifiedMs(PathOf(kind));

    /// <summary>Deletes a file if there is one.</summary>
    public void Delete(string kind)
    {
        lock (Lock)
        {
            storage.DeleteFile(PathOf(kind));
        }
    }

    /// <summary>Deletes all the files.</summary>
    public void DeleteAll()
    {
        // After a crash, an offset index without its records would look like a lost segment.
        Delete(LogFileNames.OffsetIndexSuffix);
        foreach (string kind in LogFileNames.SegmentSuffixes.Where(kind => kind != LogFileNames.OffsetIndexSuffix))
        {
            Delete(kind);
        }
    }

    /// <summary>Changes the suffix of all files, starting with the records.</summary>
    public void Rename(string newSuffix)
    {
        lock (Lock)
        {
            string suffix = newSuffix == LogFileNames.DeletedSuffix ? FreeDeletedSuffix() : newSuffix;
            foreach (string kind in LogFileNames.SegmentSuffixes)
            {
                string from = PathOf(kind);
                if (storage.FileExists(from))
                {
                    storage.Rename(from, folder.File(baseOffset, kind) + suffix);
                }
            }

            _suffix = suffix;
        }
    }

    public override string ToString() => $"segment {baseOffset}{_suffix} of {folder}";

    // Compaction may replace segments of the same name several times before the first one's files are deleted, and in-flight responses still read those.
    private string FreeDeletedSuffix()
    {
        string suffix = LogFileNames.DeletedSuffix;
        for (int number = 1; storage.FileExists(folder.File(baseOffset, LogFileNames.LogSuffix) + suffix); number++)
        {
            suffix = $".{number}{LogFileNames.DeletedSuffix}";
        }

        return suffix;
    }

    private static void ForEachIndexFile(Action<string> write)
    {
        try
        {
            write(LogFileNames.OffsetIndexSuffix);
            write(LogFileNames.TimeIndexSuffix);
        }
        catch (StorageFullException)
        {
            // Only tools read these files while the segment is active.
        }
    }
}
