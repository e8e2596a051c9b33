using Compat.Platform.Files;

namespace Compat.Brokers.Tests.Monitoring;

/// <summary>A file system that has been mounted read-only.</summary>
internal sealed class ReadOnlyStorage : IStorage
{
    public bool IsProcessMemory => false;

    public IStorageFile Open(string path, StorageOpenMode mode, long preallocationBytes = 0) => throw Refuse();

    public bool FileExists(string path) => false;

    public bool DirectoryExists(string path) => true;

    public void CreateDirectory(string path) => throw Refuse();

    public IReadOnlyList<StorageEntry> List(string directory) => [];

    public void Rename(string from, string to) => throw Refuse();

    public bool DeleteFile(string path) => throw Refuse();

    public void DeleteDirectory(string path) => throw Refuse();

    public void FlushDirectory(string path) => throw Refuse();

    public long LastModifiedMs(string path) => 0;

    public IDisposable? TryLock(string path) => null;

    public bool SharesDeviceFlush(string directory) => false;

    public bool IsVolatile(string directory) => false;

    public bool OverwritesFaster(string directory) => false;

    public StorageVolume Volume(string directory) => new(-1, -1);

    private static IOException Refuse() => new("read-only file system");
}
