using MemoryDirectory = System.Collections.Generic.Dictionary<string, Compat.Platform.Files.MemoryFile>;

namespace Compat.Platform.Files;

/// <summary>
/// An in-memory file system, for temporary brokers and tests. Writes are visible at once and outlive their writers, as the page
/// cache outlives a process. Reopening the storage without closing anything simulates a killed process.
/// </summary>
/// <param name="time">The clock of modification times.</param>
public sealed class MemoryStorage(TimeProvider time) : IStorage
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, MemoryDirectory> _directories = new(StringComparer.Ordinal);
    private readonly HashSet<string> _locks = new(StringComparer.Ordinal);

    /// <summary>A copy of the content without the locks: the state that a killed process would find at its next start.</summary>
    public MemoryStorage Copy()
    {
        MemoryStorage copy = new(time);
        lock (_lock)
        {
            foreach ((string path, MemoryDirectory directory) in _directories)
            {
                copy._directories[path] = directory.ToDictionary(file => file.Key, file => file.Value.Copy());
            }
        }

        return copy;
    }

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

            if (!directory.TryGetValue(name, out MemoryFile? file))
            {
                if (mode == StorageOpenMode.Existing)
                {
                    throw new FileNotFoundException($"Could not find file '{path}'.", path);
                }

                file = new MemoryFile(time);
                directory[name] = file;
            }
            else if (mode == StorageOpenMode.Truncate)
            {
                file.Truncate(0);
            }

            return new MemoryFileHandle(file);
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
            for (string? each = Normalize(path); !string.IsNullOrEmpty(each); each = Path.GetDirectoryName(each))
            {
                _directories.TryAdd(each, new MemoryDirectory());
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

            List<StorageEntry> entries = [.. content.Select(file => new StorageEntry(file.Key, false, file.Value.Length))];
            entries.AddRange(_directories.Keys
                .Where(other => Path.GetDirectoryName(other) == path && other != path)
                .Select(other => new StorageEntry(Path.GetFileName(other), true, 0)));
            return entries;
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
            if (!_directories.TryGetValue(directoryPath, out MemoryDirectory? directory) || !directory.Remove(name, out MemoryFile? file))
            {
                return false;
            }

            file.IsDeleted = true;
            return true;
        }
    }

    /// <inheritdoc/>
    public void DeleteDirectory(string path)
    {
        string root = Normalize(path);
        lock (_lock)
        {
            foreach (string each in Below(root))
            {
                if (_directories.Remove(each, out MemoryDirectory? directory))
                {
                    directory.Values.ToList().ForEach(file => file.IsDeleted = true);
                }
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
                ? directory.GetValueOrDefault(name)
                : null;
        }
    }

    private void RenameDirectory(string source, string target)
    {
        if (_directories.ContainsKey(target))
        {
            throw new IOException($"Cannot create '{target}' because it already exists.");
        }

        foreach (string each in Below(source))
        {
            _directories.Remove(each, out MemoryDirectory? directory);
            _directories[target + each[source.Length..]] = directory!;
        }
    }

    private void RenameFile(string from, string to)
    {
        (string sourcePath, string sourceName) = Split(from);
        (string targetPath, string targetName) = Split(to);
        if (!_directories.TryGetValue(sourcePath, out MemoryDirectory? source)
            || !source.TryGetValue(sourceName, out MemoryFile? file))
        {
            throw new FileNotFoundException($"Could not find file '{from}'.", from);
        }

        if (!_directories.TryGetValue(targetPath, out MemoryDirectory? target))
        {
            throw new DirectoryNotFoundException($"Could not find a part of the path '{to}'.");
        }

        source.Remove(sourceName);
        target[targetName] = file;
    }

    private List<string> Below(string root) =>
        [.. _directories.Keys.Where(each => each == root || each.StartsWith(root + Path.DirectorySeparatorChar, StringComparison.Ordinal))];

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
