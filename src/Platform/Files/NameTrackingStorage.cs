using System.Collections.Concurrent;

namespace Compat.Platform.Files;

/// <summary>
/// A storage that flushes a directory only if its entries may have changed since the last flush. Each component can then flush
/// what it depends on, and several consecutive changes cost one flush, which can take a second on a busy disk.
/// </summary>
/// <param name="files">The underlying storage. All changes to directories that are flushed here must use this object.</param>
public sealed class NameTrackingStorage(IStorage files) : IStorage
{
    /// <summary>At this size the table is cleared, which costs one more flush per directory.</summary>
    private const int MaxDirectories = 10_000;

    private static readonly object Flushed = new();

    // By full path: Flushed, or the flush in progress. The entry is removed after each change, so that a flush that may have missed the change does not count.
    private readonly ConcurrentDictionary<string, object> _directories = new(StringComparer.Ordinal);

    /// <inheritdoc/>
    public bool IsProcessMemory => files.IsProcessMemory;

    /// <inheritdoc/>
    public IStorageFile Open(string path, StorageOpenMode mode, long preallocationBytes = 0)
    {
        try
        {
            return files.Open(path, mode, preallocationBytes);
        }
        finally
        {
            if (mode != StorageOpenMode.Existing)
            {
                OnNameChanged(path);
            }
        }
    }

    /// <inheritdoc/>
    public bool FileExists(string path) => files.FileExists(path);

    /// <inheritdoc/>
    public bool DirectoryExists(string path) => files.DirectoryExists(path);

    /// <inheritdoc/>
    public void CreateDirectory(string path)
    {
        if (files.DirectoryExists(path))
        {
            return;
        }

        try
        {
            files.CreateDirectory(path);
        }
        finally
        {
            for (string? made = KeyOf(path); made is not null; made = Path.GetDirectoryName(made))
            {
                _directories.TryRemove(made, out _);
            }
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<StorageEntry> List(string directory) => files.List(directory);

    /// <inheritdoc/>
    public long CurrentLength(string path, long listedLength) => files.CurrentLength(path, listedLength);

    /// <inheritdoc/>
    public void Rename(string from, string to) => Move(from, to, () => files.Rename(from, to));

    /// <inheritdoc/>
    public void MoveAside(string from, string to, string lastFile) => Move(from, to, () => files.MoveAside(from, to, lastFile));

    /// <inheritdoc/>
    public bool DeleteFile(string path)
    {
        try
        {
            return files.DeleteFile(path);
        }
        finally
        {
            OnNameChanged(path);
        }
    }

    /// <inheritdoc/>
    public void DeleteDirectory(string path)
    {
        try
        {
            files.DeleteDirectory(path);
        }
        finally
        {
            OnNameChanged(path);
        }
    }

    /// <inheritdoc/>
    public void FlushDirectory(string path)
    {
        string directory = KeyOf(path);
        if (_directories.TryGetValue(directory, out object? last) && last == Flushed)
        {
            return;
        }

        if (_directories.Count >= MaxDirectories)
        {
            _directories.Clear();
        }

        object flush = new();
        _directories[directory] = flush;
        files.FlushDirectory(path);
        _directories.TryUpdate(directory, Flushed, flush);
    }

    /// <inheritdoc/>
    public void WriteBackDirectory(string path) => files.WriteBackDirectory(path);

    /// <inheritdoc/>
    public void FlushDevice(string directory) => files.FlushDevice(directory);

    /// <inheritdoc/>
    public bool SharesDeviceFlush(string directory) => files.SharesDeviceFlush(directory);

    /// <inheritdoc/>
    public long LastModifiedMs(string path) => files.LastModifiedMs(path);

    /// <inheritdoc/>
    public string? IdentityOf(string path) => files.IdentityOf(path);

    /// <inheritdoc/>
    public IDisposable? TryLock(string path) => files.TryLock(path);

    /// <inheritdoc/>
    public bool IsVolatile(string directory) => files.IsVolatile(directory);

    /// <inheritdoc/>
    public bool OverwritesFaster(string directory) => files.OverwritesFaster(directory);

    /// <inheritdoc/>
    public StorageVolume Volume(string directory) => files.Volume(directory);

    // Without the final separator, Windows 10 would resolve a directory such as con.events-0 to a device.
    private static string KeyOf(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path + Path.DirectorySeparatorChar));

    private void Move(string from, string to, Action move)
    {
        try
        {
            move();
        }
        finally
        {
            OnNameChanged(from);
            OnNameChanged(to);
        }
    }

    // The path may itself be a directory, which another one can replace.
    private void OnNameChanged(string path)
    {
        string changed = KeyOf(path);
        _directories.TryRemove(changed, out _);
        if (Path.GetDirectoryName(changed) is { } parent)
        {
            _directories.TryRemove(parent, out _);
        }
    }
}
