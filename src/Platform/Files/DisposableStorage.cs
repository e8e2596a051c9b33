using Microsoft.Win32.SafeHandles;

namespace Compat.Platform.Files;

/// <summary>A storage for data that nobody opens again. It skips all flushes until <see cref="EnableFlushes"/>.</summary>
/// <param name="files">The underlying storage.</param>
public sealed class DisposableStorage(IStorage files) : IStorage
{
    private volatile bool _flushes;

    /// <summary>Passes all later flushes on.</summary>
    public void EnableFlushes() => _flushes = true;

    /// <inheritdoc/>
    public bool IsProcessMemory => files.IsProcessMemory;

    /// <inheritdoc/>
    public IStorageFile Open(string path, StorageOpenMode mode, long preallocationBytes = 0) => new DisposableFile(this, files.Open(path, mode, preallocationBytes));

    /// <inheritdoc/>
    public bool FileExists(string path) => files.FileExists(path);

    /// <inheritdoc/>
    public bool DirectoryExists(string path) => files.DirectoryExists(path);

    /// <inheritdoc/>
    public void CreateDirectory(string path) => files.CreateDirectory(path);

    /// <inheritdoc/>
    public IReadOnlyList<StorageEntry> List(string directory) => files.List(directory);

    /// <inheritdoc/>
    public IReadOnlyList<StorageEntry> List(string directory, string prefix) => files.List(directory, prefix);

    /// <inheritdoc/>
    public long CurrentLength(string path, long listedLength) => files.CurrentLength(path, listedLength);

    /// <inheritdoc/>
    public void Rename(string from, string to) => files.Rename(from, to);

    /// <inheritdoc/>
    public void MoveAside(string from, string to, string lastFile) => files.MoveAside(from, to, lastFile);

    /// <inheritdoc/>
    public bool DeleteFile(string path) => files.DeleteFile(path);

    /// <inheritdoc/>
    public void DeleteDirectory(string path) => files.DeleteDirectory(path);

    /// <inheritdoc/>
    public void FlushDirectory(string path) => IfEnabled(() => files.FlushDirectory(path));

    /// <inheritdoc/>
    public void WriteBackDirectory(string path) => IfEnabled(() => files.WriteBackDirectory(path));

    /// <inheritdoc/>
    public void FlushDevice(string directory) => IfEnabled(() => files.FlushDevice(directory));

    /// <inheritdoc/>
    public bool SharesDeviceFlush(string directory) => files.SharesDeviceFlush(directory);

    /// <inheritdoc/>
    public bool IsVolatile(string directory) => true;

    /// <inheritdoc/>
    public long LastModifiedMs(string path) => files.LastModifiedMs(path);

    /// <inheritdoc/>
    public string? IdentityOf(string path) => files.IdentityOf(path);

    /// <inheritdoc/>
    public IDisposable? TryLock(string path) => files.TryLock(path);

    /// <inheritdoc/>
    public bool OverwritesFaster(string directory) => _flushes && files.OverwritesFaster(directory);

    /// <inheritdoc/>
    public StorageVolume Volume(string directory) => files.Volume(directory);

    private void IfEnabled(Action flush)
    {
        if (_flushes)
        {
            flush();
        }
    }

    private sealed class DisposableFile(DisposableStorage storage, IStorageFile file) : IStorageFile
    {
        public long Length => file.Length;

        public SafeFileHandle? Handle => file.Handle;

        public bool IsFlushUnsupported => file.IsFlushUnsupported;

        public int FlushProgress => file.FlushProgress;

        public bool IsDeleted => file.IsDeleted;

        public int Read(Span<byte> destination, long position) => file.Read(destination, position);

        public long FindData(long position) => file.FindData(position);

        public void Write(ReadOnlySpan<byte> source, long position) => file.Write(source, position);

        public void Truncate(long length) => file.Truncate(length);

        public void Flush() => storage.IfEnabled(file.Flush);

        public void WriteBack() => storage.IfEnabled(file.WriteBack);

        public void StartFlush(long position, long length) => storage.IfEnabled(() => file.StartFlush(position, length));

        public void Dispose() => file.Dispose();
    }
}
