namespace Compat.Platform.Files;

/// <summary>
/// Hides the file system rules of Windows from the log, by retries and workarounds. An open file prevents renaming its directory,
/// a deleted file keeps its name until it is closed, virus scanners and backups briefly lock files, and a few names are devices.
/// </summary>
/// <param name="files">The underlying file system.</param>
/// <param name="wait">Waits on this thread.</param>
public sealed class WindowsStorage(IStorage files, Action<TimeSpan> wait) : IStorage
{
    private const int AccessDenied = unchecked((int)0x80070005);
    private const int SharingViolation = unchecked((int)0x80070020);
    private const int LockViolation = unchecked((int)0x80070021);

    /// <summary>A file that another process locks for longer than this counts as a device failure.</summary>
    private static readonly TimeSpan InUseTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The timeout for deleting a directory, which can be retried later.</summary>
    private static readonly TimeSpan DeletionTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The timeout for a lock, which another broker may hold permanently.</summary>
    private static readonly TimeSpan LockTimeout = TimeSpan.FromMilliseconds(100);

    private static readonly Backoff Retries = Backoff.FromMilliseconds(1, 250);

    private long _deletions;

    /// <summary>Waits by a clock.</summary>
    public WindowsStorage(IStorage files, TimeProvider time)
        : this(files, pause => Task.Delay(pause, time).Wait())
    {
    }

    /// <inheritdoc/>
    public bool IsProcessMemory => files.IsProcessMemory;

    /// <inheritdoc/>
    public IStorageFile Open(string path, StorageOpenMode mode, long preallocationBytes = 0) =>
        // Access denied fails at once. Only a file that is in use is retried.
        RetryWhileInUse(() => files.Open(WindowsPath.Of(path), mode, preallocationBytes), retriesAccessDenied: false);

    /// <inheritdoc/>
    public bool FileExists(string path) => files.FileExists(WindowsPath.Of(path));

    /// <inheritdoc/>
    public bool DirectoryExists(string path) => files.DirectoryExists(WindowsPath.Of(path));

    /// <inheritdoc/>
    public void CreateDirectory(string path) => files.CreateDirectory(WindowsPath.Of(path));

    /// <inheritdoc/>
    public IReadOnlyList<StorageEntry> List(string directory) => files.List(WindowsPath.Of(directory));

    /// <inheritdoc/>
    public long CurrentLength(string path, long listedLength)
    {
        // NTFS may update the length in a directory entry only when the file is closed.
        using IStorageFile file = Open(path, StorageOpenMode.Existing);
        return file.Length;
    }

    /// <inheritdoc/>
    public void Rename(string from, string to) => RetryWhileInUse(() => RenameOnce(from, to));

    /// <inheritdoc/>
    public void MoveAside(string from, string to, string lastFile) => DirectoryRemoval.MoveAside(this, from, to, lastFile, RenameOnce);

    /// <inheritdoc/>
    public bool DeleteFile(string path)
    {
        if (!FileExists(path))
        {
            return false;
        }

        // The rename frees the name while open handles stay valid. After a crash before the deletion, the next start removes files with this suffix.
        string aside = $"{path}.{Interlocked.Increment(ref _deletions)}.deleted";
        Rename(path, aside);
        return RetryWhileInUse(() => files.DeleteFile(WindowsPath.Of(aside)));
    }

    /// <inheritdoc/>
    public void DeleteDirectory(string path)
    {
        try
        {
            RetryWhileInUse(() => files.DeleteDirectory(WindowsPath.Of(path)), DeletionTimeout);
        }
        catch (Exception exception) when (IsInUse(exception, retriesAccessDenied: true))
        {
            // The directory stays until a later call, as it also does when its files are deleted but still open.
        }
    }

    /// <inheritdoc/>
    public void FlushDirectory(string path) => files.FlushDirectory(WindowsPath.Of(path));

    /// <inheritdoc/>
    public void WriteBackDirectory(string path) => files.WriteBackDirectory(WindowsPath.Of(path));

    /// <inheritdoc/>
    public void FlushDevice(string directory) => files.FlushDevice(WindowsPath.Of(directory));

    /// <inheritdoc/>
    public long LastModifiedMs(string path) => files.LastModifiedMs(WindowsPath.Of(path));

    /// <inheritdoc/>
    public string? IdentityOf(string path) => files.IdentityOf(WindowsPath.Of(path));

    /// <inheritdoc/>
    public bool SharesDeviceFlush(string directory) => files.SharesDeviceFlush(directory);

    /// <inheritdoc/>
    public bool IsVolatile(string directory) => files.IsVolatile(directory);

    /// <inheritdoc/>
    public bool OverwritesFaster(string directory) => files.OverwritesFaster(directory);

    /// <inheritdoc/>
    public StorageVolume Volume(string directory) => files.Volume(directory);

    /// <inheritdoc/>
    public IDisposable? TryLock(string path)
    {
        IDisposable? held = files.TryLock(path);
        for (Pauses pauses = new(LockTimeout); held is null && pauses.TryNext(out TimeSpan pause);)
        {
            wait(pause);
            held = files.TryLock(path);
        }

        return held;
    }

    internal static bool IsInUse(Exception exception, bool retriesAccessDenied) => exception is IOException or UnauthorizedAccessException
        && (exception.HResult is SharingViolation or LockViolation || (retriesAccessDenied && exception.HResult == AccessDenied));

    private void RenameOnce(string from, string to) => files.Rename(WindowsPath.Of(from), WindowsPath.Of(to));

    private void RetryWhileInUse(Action action, TimeSpan? timeout = null) => RetryWhileInUse(
        () =>
        {
            action();
            return true;
        },
        timeout);

    private T RetryWhileInUse<T>(Func<T> action, TimeSpan? timeout = null, bool retriesAccessDenied = true)
    {
        Pauses pauses = new(timeout ?? InUseTimeout);
        while (true)
        {
            TimeSpan pause;
            try
            {
                return action();
            }
            catch (Exception exception) when (IsInUse(exception, retriesAccessDenied) && pauses.TryNext(out pause))
            {
                // Another process has it open.
            }

            wait(pause);
        }
    }

    /// <summary>Increasing delays whose total stays within a limit.</summary>
    private struct Pauses(TimeSpan limit)
    {
        private int _failures;
        private TimeSpan _left = limit;

        public bool TryNext(out TimeSpan pause)
        {
            pause = Retries.After(++_failures);
            _left -= pause;
            return _left >= TimeSpan.Zero;
        }
    }
}
