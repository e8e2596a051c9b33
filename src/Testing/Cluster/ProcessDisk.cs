using System.Collections.Concurrent;
using Compat.Platform.Files;

namespace Compat.Testing.Cluster;

/// <summary>
/// One process's view of a broker's disk. After a kill, none of its writes reach the disk, so the next process finds the files as
/// a real kill leaves them.
/// </summary>
internal sealed class ProcessDisk(IStorage device, DiskCondition condition) : IStorage
{
    private readonly ReaderWriterLockSlim _changes = new(LockRecursionPolicy.SupportsRecursion);
    private readonly ConcurrentDictionary<IDisposable, string> _locks = new();
    private bool _isEnded;

    public bool IsProcessMemory => device is MemoryStorage;

    /// <summary>Detaches the process: running writes finish, later ones fail, and its locks are released.</summary>
    public void End()
    {
        _changes.EnterWriteLock();
        _isEnded = true;
        _changes.ExitWriteLock();
        foreach (IDisposable held in _locks.Keys)
        {
            held.Dispose();
        }
    }

    /// <summary>Blocks all writes until the result is disposed, on the same thread.</summary>
    public IDisposable Hold()
    {
        _changes.EnterWriteLock();
        return new Held(_changes);
    }

    public IStorageFile Open(string path, StorageOpenMode mode, long preallocationBytes = 0)
    {
        condition.ThrowIfBroken();
        return new ProcessFile(this, mode == StorageOpenMode.Existing ? device.Open(path, mode) : Change(() => device.Open(path, mode, preallocationBytes)));
    }

    public bool FileExists(string path) => device.FileExists(path);

    public bool DirectoryExists(string path) => device.DirectoryExists(path);

    public void CreateDirectory(string path) => Change(() => device.CreateDirectory(path));

    public IReadOnlyList<StorageEntry> List(string directory)
    {
        condition.ThrowIfBroken();
        return device.List(directory);
    }

    public long CurrentLength(string path, long listedLength) => device.CurrentLength(path, listedLength);

    public void Rename(string from, string to) => Change(() => device.Rename(from, to));

    public void MoveAside(string from, string to, string lastFile) => Change(() => device.MoveAside(from, to, lastFile));

    public bool DeleteFile(string path) => Change(() => device.DeleteFile(path));

    public void DeleteDirectory(string path) => Change(() => device.DeleteDirectory(path));

    public void FlushDirectory(string path) => Change(() => device.FlushDirectory(path));

    public void WriteBackDirectory(string path) => Change(() => device.WriteBackDirectory(path));

    public void FlushDevice(string directory) => Change(() => device.FlushDevice(directory));

    public long LastModifiedMs(string path) => device.LastModifiedMs(path);

    public string? IdentityOf(string path) => device.IdentityOf(path);

    public bool SharesDeviceFlush(string directory) => device.SharesDeviceFlush(directory);

    public bool IsVolatile(string directory) => device.IsVolatile(directory);

    public bool OverwritesFaster(string directory) => device.OverwritesFaster(directory);

    public StorageVolume Volume(string directory) => condition.IsFull ? device.Volume(directory) with { UsableBytes = 0 } : device.Volume(directory);

    public IDisposable? TryLock(string path)
    {
        IDisposable? taken = Change(() => device.TryLock(path));
        if (taken is not null)
        {
            _locks[taken] = path;
        }

        return taken;
    }

    private void Change(Action change)
    {
        BeginChange();
        try
        {
            change();
        }
        finally
        {
            _changes.ExitReadLock();
        }
    }

    private T Change<T>(Func<T> change)
    {
        BeginChange();
        try
        {
            return change();
        }
        finally
        {
            _changes.ExitReadLock();
        }
    }

    private void BeginChange()
    {
        condition.ThrowIfBroken();
        _changes.EnterReadLock();
        if (_isEnded)
        {
            _changes.ExitReadLock();
            throw new IOException("The process was killed.");
        }
    }

    private void BeginGrowth(long growth)
    {
        condition.ThrowIfNoSpace(growth);
        BeginChange();
    }

    private void ThrowIfBroken() => condition.ThrowIfBroken();

    private sealed class Held(ReaderWriterLockSlim changes) : IDisposable
    {
        public void Dispose() => changes.ExitWriteLock();
    }

    private sealed class ProcessFile(ProcessDisk disk, IStorageFile file) : IStorageFile
    {
        public long Length => file.Length;

        public bool IsDeleted => file.IsDeleted;

        public bool IsFlushUnsupported => file.IsFlushUnsupported;

        public int Read(Span<byte> destination, long position)
        {
            disk.ThrowIfBroken();
            return file.Read(destination, position);
        }

        public void Write(ReadOnlySpan<byte> source, long position)
        {
            disk.BeginGrowth(position + source.Length - file.Length);
            try
            {
                file.Write(source, position);
            }
            finally
            {
                disk._changes.ExitReadLock();
            }
        }

        public void Truncate(long length) => disk.Change(() => file.Truncate(length));

        public void Flush() => disk.Change(file.Flush);

        public void WriteBack() => disk.Change(file.WriteBack);

        public void StartFlush(long position, long length) => file.StartFlush(position, length);

        public void Dispose() => file.Dispose();
    }
}
