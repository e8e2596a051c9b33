using Microsoft.Win32.SafeHandles;

namespace Compat.Platform.Files;

/// <summary>
/// A storage that registers its operations while they run, so that one that never returns is noticed. Listing and deleting a directory are not watched,
/// because their time grows with its content.
/// </summary>
/// <param name="files">The underlying storage.</param>
/// <param name="pending">Gets the operations.</param>
public sealed class WatchedStorage(IStorage files, PendingOperations pending) : IStorage
{
    /// <inheritdoc/>
    public bool IsProcessMemory => files.IsProcessMemory;

    /// <inheritdoc/>
    public IStorageFile Open(string path, StorageOpenMode mode, long preallocationBytes = 0)
    {
        using PendingOperations.Scope operation = pending.Begin(path);
        return new WatchedFile(files.Open(path, mode, preallocationBytes), path, pending);
    }

    /// <inheritdoc/>
    public bool FileExists(string path)
    {
        using PendingOperations.Scope operation = pending.Begin(path);
        return files.FileExists(path);
    }

    /// <inheritdoc/>
    public bool DirectoryExists(string path)
    {
        using PendingOperations.Scope operation = pending.Begin(path);
        return files.DirectoryExists(path);
    }

    /// <inheritdoc/>
    public void CreateDirectory(string path)
    {
        using PendingOperations.Scope operation = pending.Begin(path);
        files.CreateDirectory(path);
    }

    /// <inheritdoc/>
    public IReadOnlyList<StorageEntry> List(string directory) => files.List(directory);

    /// <inheritdoc/>
    public IReadOnlyList<StorageEntry> List(string directory, string prefix) => files.List(directory, prefix);

    /// <inheritdoc/>
    public long CurrentLength(string path, long listedLength) => files.CurrentLength(path, listedLength);

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        using PendingOperations.Scope operation = pending.Begin(from);
        files.Rename(from, to);
    }

    /// <inheritdoc/>
    public void MoveAside(string from, string to, string lastFile)
    {
        using PendingOperations.Scope operation = pending.Begin(from);
        files.MoveAside(from, to, lastFile);
    }

    /// <inheritdoc/>
    public bool DeleteFile(string path)
    {
        using PendingOperations.Scope operation = pending.Begin(path);
        return files.DeleteFile(path);
    }

    /// <inheritdoc/>
    public void DeleteDirectory(string path) => files.DeleteDirectory(path);

    /// <inheritdoc/>
    public void FlushDirectory(string path)
    {
        using PendingOperations.Scope operation = pending.Begin(path);
        files.FlushDirectory(path);
    }

    /// <inheritdoc/>
    public void WriteBackDirectory(string path)
    {
        using PendingOperations.Scope operation = pending.Begin(path);
        files.WriteBackDirectory(path);
    }

    /// <inheritdoc/>
    public void FlushDevice(string directory)
    {
        using PendingOperations.Scope operation = pending.Begin(directory);
        files.FlushDevice(directory);
    }

    /// <inheritdoc/>
    public bool SharesDeviceFlush(string directory) => files.SharesDeviceFlush(directory);

    /// <inheritdoc/>
    public bool IsVolatile(string directory) => files.IsVolatile(directory);

    /// <inheritdoc/>
    public long LastModifiedMs(string path) => files.LastModifiedMs(path);

    /// <inheritdoc/>
    public string? IdentityOf(string path)
    {
        using PendingOperations.Scope operation = pending.Begin(path);
        return files.IdentityOf(path);
    }

    /// <inheritdoc/>
    public IDisposable? TryLock(string path) => files.TryLock(path);

    /// <inheritdoc/>
    public bool OverwritesFaster(string directory) => files.OverwritesFaster(directory);

    /// <inheritdoc/>
    public StorageVolume Volume(string directory) => files.Volume(directory);

    private sealed class WatchedFile(IStorageFile file, string path, PendingOperations pending) : IStorageFile
    {
        public long Length => file.Length;

        public SafeFileHandle? Handle => file.Handle;

        public bool IsFlushUnsupported => file.IsFlushUnsupported;

        public int FlushProgress => file.FlushProgress;

        public bool IsDeleted => file.IsDeleted;

        public int Read(Span<byte> destination, long position)
        {
            using PendingOperations.Scope operation = pending.Begin(path);
            return file.Read(destination, position);
        }

        public long FindData(long position) => file.FindData(position);

        public void Write(ReadOnlySpan<byte> source, long position)
        {
            using PendingOperations.Scope operation = pending.Begin(path);
            file.Write(source, position);
        }

        public void Truncate(long length)
        {
            using PendingOperations.Scope operation = pending.Begin(path);
            file.Truncate(length);
        }

        public void Flush()
        {
            using PendingOperations.Scope operation = pending.Begin(path, file);
            file.Flush();
        }

        public void WriteBack()
        {
            using PendingOperations.Scope operation = pending.Begin(path, file);
            file.WriteBack();
        }

        public void StartFlush(long position, long length)
        {
            using PendingOperations.Scope operation = pending.Begin(path);
            file.StartFlush(position, length);
        }

        public void Dispose()
        {
            using PendingOperations.Scope operation = pending.Begin(path);
            file.Dispose();
        }
    }
}
