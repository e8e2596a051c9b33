namespace Compat.Platform.Files;

/// <summary>
/// An in-memory file system, for temporary brokers and tests. Writes are visible at once and outlive their writers, as the page
/// cache outlives a process. Reopening the storage without closing anything simulates a killed process.
/// </summary>
/// <param name="time">The clock of modification times.</param>
/// <param name="limit">Decides when the storage and its copies are full; null permits all memory of the process.</param>
public sealed class MemoryStorage(TimeProvider time, IMemoryLimit? limit = null) : IStorage
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, MemoryDirectory> _directories = new(StringComparer.Ordinal);
    private readonly HashSet<string> _locks = new(StringComparer.Ordinal);
    private readonly MemorySpace _space = new(limit);

    /// <summary>The length of all files together.</summary>
    public long UsedBytes => _space.UsedBytes;

    /// <summary>
    /// A copy of the content without the locks: the state that a killed process would find at its next start. Unchanged bytes share
    /// their memory with the original.
    /// </summary>
    public MemoryStorage Copy()
    {
        MemoryStorage copy = new(time, _space.Limit);
        lock (_lock)
        {
            foreach ((string path, MemoryDirectory directory) in _directories)
            {
                copy.EnsureDirectory(path).Files = directory.Files.ToDictionary(file => file.Key, file => file.Value.CopyTo(copy._space));
            }
        }

        return copy;
    }

    /// <inheritdoc/>
    public bool IsProcessMemory => false;

    /// <inheritdoc/>
    public IStorageFile Open(string path, StorageOpenMode mode, long preallocationBytes = 0)
    {
        (string directoryPath, string name) = Split(path);
        lock (_lock)
        {
            if (!_directories.TryGetValue(directoryPath, out MemoryDirectory? directory))
            {
                throw new DirectoryNotFoundException($"Could not find a part of the path '{path}'.");
            }

            if (!directory.Files.TryGetValue(name, out MemoryFile? file))
            {
                if (mode == StorageOpenMode.Existing)
                {
                    throw new FileNotFoundException($"Could not find file '{path}'.", path);
                }

                file = new MemoryFile(time, _space);
                directory.Files[name] = file;
            }
            else if (mode == StorageOpenMode.Truncate)
            {
                file.Truncate(path, 0);
            }

            return new MemoryFileHandle(file, path);
        }
    }

    /// <inheritdoc/>
    public bool FileExists(string path) => Find(path) is not null;

    /// <inheritdoc/>
    public bool DirectoryExists(string path)
    {
        lock (_lock)
        {
            return _directories.ContainsKey(Normalize(path));
        }
    }

    /// <inheritdoc/>
    public void CreateDirectory(string path)
    {
        lock (_lock)
        {
            if (path.Length > 0)
            {
                EnsureDirectory(Normalize(path));
            }
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<StorageEntry> List(string directory)
    {
        string path = Normalize(directory);
        lock (_lock)
        {
            if (!_directories.TryGetValue(path, out MemoryDirectory? content))
            {
                return [];
            }

            return
            [
                .. content.Files.Select(file => new StorageEntry(file.Key, false, file.Value.Length)),
                .. content.Children.Select(child => new StorageEntry(Path.GetFileName(child), true, 0)),
            ];
        }
    }

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        string source = Normalize(from);
        lock (_lock)
        {
            if (_directories.ContainsKey(source))
            {
                RenameDirectory(source, Normalize(to));
            }
            else
            {
                RenameFile(from, to);
            }
        }
    }

    /// <inheritdoc/>
    public bool DeleteFile(string path)
    {
        (string directoryPath, string name) = Split(path);
        lock (_lock)
        {
            if (!_directories.TryGetValue(directoryPath, out MemoryDirectory? directory) || !directory.Files.Remove(name, out MemoryFile? file))
            {
                return false;
            }

            file.Delete();
            return true;
        }
    }

    /// <inheritdoc/>
    public void DeleteDirectory(string path)
    {
        string root = Normalize(path);
        lock (_lock)
        {
            foreach (MemoryFile file in RemoveTree(root).SelectMany(removed => removed.Directory.Files.Values))
            {
                file.Delete();
            }
        }
    }

    /// <inheritdoc/>
    public void FlushDirectory(string path)
    {
        // Memory needs no flush.
    }

    /// <inheritdoc/>
    public long LastModifiedMs(string path) => Find(path)?.LastModifiedMs ?? 0;

    /// <summary>The size and free space reported for every directory's volume; -1 for unknown.</summary>
    public StorageVolume Room { get; set; } = new(-1, -1);

    /// <inheritdoc/>
    public bool SharesDeviceFlush(string directory) => false;

    /// <inheritdoc/>
    public bool IsVolatile(string directory) => false;

    /// <inheritdoc/>
    public bool OverwritesFaster(string directory) => false;

    /// <inheritdoc/>
    public StorageVolume Volume(string directory) => Room;

    /// <inheritdoc/>
    public IDisposable? TryLock(string path)
    {
        string name = Normalize(path);
        lock (_lock)
        {
            return _locks.Add(name) ? new HeldLock(this, name) : null;
        }
    }

    // On Windows, /data/a, \data\a and C:\data\a name the same directory.
    private static string Normalize(string path)
    {
        // Only the root passes through GetFullPath, which would resolve a name such as con.events to a device.
        bool lacksDrive = Path.GetPathRoot(path.AsSpan()).Length == 1 && !Path.IsPathFullyQualified(path);
        string complete = lacksDrive ? Path.GetFullPath("/") + path[1..] : path;
        return Path.TrimEndingDirectorySeparator(complete.Replace(Path.AltDirectorySeparatorChar, Path.DirectorySeparatorChar));
    }

    private static (string Directory, string Name) Split(string path) =>
        (Normalize(Path.GetDirectoryName(path) ?? ""), Path.GetFileName(path));

    private MemoryFile? Find(string path)
    {
        (string directoryPath, string name) = Split(path);
        lock (_lock)
        {
            return _directories.TryGetValue(directoryPath, out MemoryDirectory? directory)
                ? directory.Files.GetValueOrDefault(name)
                : null;
        }
    }

    private void RenameDirectory(string source, string target)
    {
        if (_directories.ContainsKey(target))
        {
            throw new IOException($"Cannot create '{target}' because it already exists.");
        }

        foreach ((string path, MemoryDirectory directory) in RemoveTree(source))
        {
            EnsureDirectory(target + path[source.Length..]).Files = directory.Files;
        }
    }

    private void RenameFile(string from, string to)
    {
        (string sourcePath, string sourceName) = Split(from);
        (string targetPath, string targetName) = Split(to);
        if (!_directories.TryGetValue(sourcePath, out MemoryDirectory? source)
            || !source.Files.TryGetValue(sourceName, out MemoryFile? file))
        {
            throw new FileNotFoundException($"Could not find file '{from}'.", from);
        }

        if (!_directories.TryGetValue(targetPath, out MemoryDirectory? target))
        {
            throw new DirectoryNotFoundException($"Could not find a part of the path '{to}'.");
        }

        source.Files.Remove(sourceName);
        target.Files.GetValueOrDefault(targetName)?.ReleaseSpace();
        target.Files[targetName] = file;
    }

    private MemoryDirectory EnsureDirectory(string path)
    {
        if (_directories.TryGetValue(path, out MemoryDirectory? directory))
        {
            return directory;
        }

        if (Path.GetDirectoryName(path) is { Length: > 0 } parent)
        {
            EnsureDirectory(parent).Children.Add(path);
        }

        directory = new MemoryDirectory();
        _directories[path] = directory;
        return directory;
    }

    /// <summary>Removes a directory and all below it, and returns them with parents first.</summary>
    private List<(string Path, MemoryDirectory Directory)> RemoveTree(string root)
    {
        _directories.GetValueOrDefault(Path.GetDirectoryName(root) ?? "")?.Children.Remove(root);
        List<(string, MemoryDirectory)> removed = [];
        List<string> paths = [root];
        for (int index = 0; index < paths.Count; index++)
        {
            if (_directories.Remove(paths[index], out MemoryDirectory? directory))
            {
                removed.Add((paths[index], directory));
                paths.AddRange(directory.Children);
            }
        }

        return removed;
    }

    private sealed class MemoryDirectory
    {
        /// <summary>The files by name.</summary>
        public Dictionary<string, MemoryFile> Files { get; set; } = [];

        /// <summary>The full paths of the subdirectories.</summary>
        public HashSet<string> Children { get; } = [];
    }

    private sealed class HeldLock(MemoryStorage storage, string name) : IDisposable
    {
        public void Dispose()
        {
            lock (storage._lock)
            {
                storage._locks.Remove(name);
            }
        }
    }
}
