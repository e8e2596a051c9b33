using Compat.Platform;

namespace Compat.Log.Storage;

/// <summary>
/// The file system of Windows, where names behave differently: an open file keeps its directory from being renamed, a deleted one keeps its
/// name until it is closed, virus scanners and backups hold files for a moment, and a few names are devices. This class waits for each of
/// these or works around it, so that a log need not know its platform.
/// </summary>
/// <param name="files">The file system as it is.</param>
/// <param name="wait">Waits on this thread.</param>
public sealed class WindowsStorage(IStorage files, Action<TimeSpan> wait) : IStorage
{
    private const int AccessDenied = unchecked((int)0x80070005);
    private const int SharingViolation = unchecked((int)0x80070020);
    private const int LockViolation = unchecked((int)0x80070021);

    /// <summary>What others hold for longer than this counts as a failure of the device.</summary>
    private static readonly TimeSpan InUseTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The same for a directory that is to be deleted, since that can be done later.</summary>
    private static readonly TimeSpan DeletionTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The same for a lock, which another broker may hold for good.</summary>
    private static readonly TimeSpan LockTimeout = TimeSpan.FromMilliseconds(100);

    private static readonly Backoff Retries = Backoff.FromMilliseconds(1, 250);

    private long _deletions;

    /// <summary>Waits by a clock.</summary>
    public WindowsStorage(IStorage files, TimeProvider time)
        : this(files, pause => Task.Delay(pause, time).Wait())
    {
    }

    /// <inheritdoc/>
    public bool CanFlushVolume => files.CanFlushVolume;

    /// <inheritdoc/>
    public IStorageFile Open(string path, StorageOpenMode mode, long preallocationBytes = 0) =>
        // A missing permission fails at once: a name that is only in use becomes free soon.
        WhenFree(() => files.Open(WindowsPath.Of(path), mode, preallocationBytes), isDenialPassing: false);

    /// <inheritdoc/>
    public bool FileExists(string path) => files.FileExists(WindowsPath.Of(path));

    /// <inheritdoc/>
    public bool DirectoryExists(string path) => files.DirectoryExists(WindowsPath.Of(path));

    /// <inheritdoc/>
    public void CreateDirectory(string path) => files.CreateDirectory(WindowsPath.Of(path));

    /// <inheritdoc/>
    public IReadOnlyList<StorageEntry> List(string directory) => files.List(WindowsPath.Of(directory));

    /// <inheritdoc/>
    public void Rename(string from, string to) => WhenFree(() => files.Rename(WindowsPath.Of(from), WindowsPath.Of(to)));

    /// <inheritdoc/>
    public void MoveAside(string from, string to, string lastFile)
    {
        try
        {
            files.Rename(WindowsPath.Of(from), WindowsPath.Of(to));
            return;
        }
        catch (Exception exception) when (IsInUse(exception, isDenialPassing: true))
        {
            // Files can be moved while they are open, only their directory cannot.
        }

        CreateDirectory(to);
        foreach (string name in List(from).Select(entry => entry.Name).OrderBy(name => name == lastFile))
        {
            if (FileExists(Path.Combine(from, name)))
            {
                Rename(Path.Combine(from, name), Path.Combine(to, name));
            }
        }

        DeleteDirectory(from);
    }

    /// <inheritdoc/>
    public bool DeleteFile(string path)
    {
        if (!FileExists(path))
        {
            return false;
        }

        // Open handles stay valid, but the name is free. If the process ends in between, the next start knows this suffix.
        string aside = $"{path}.{Interlocked.Increment(ref _deletions)}.deleted";
        Rename(path, aside);
        return WhenFree(() => files.DeleteFile(WindowsPath.Of(aside)));
    }

    /// <inheritdoc/>
    public void DeleteDirectory(string path)
    {
        try
        {
            WhenFree(() => files.DeleteDirectory(WindowsPath.Of(path)), DeletionTimeout);
        }
        catch (Exception exception) when (IsInUse(exception, isDenialPassing: true))
        {
            // It stays until a later call, as it does without an exception when its files are deleted and still open.
        }
    }

    /// <inheritdoc/>
    public void FlushDirectory(string path) => files.FlushDirectory(WindowsPath.Of(path));

    /// <inheritdoc/>
    public void FlushVolume(string directory) => files.FlushVolume(WindowsPath.Of(directory));

    /// <inheritdoc/>
    public long LastModifiedMs(string path) => files.LastModifiedMs(WindowsPath.Of(path));

    /// <inheritdoc/>
    public string? IdentityOf(string path) => files.IdentityOf(WindowsPath.Of(path));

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

    private static bool IsInUse(Exception exception, bool isDenialPassing) => exception is IOException or UnauthorizedAccessException
        && (exception.HResult is SharingViolation or LockViolation || (isDenialPassing && exception.HResult == AccessDenied));

    private void WhenFree(Action action, TimeSpan? timeout = null) => WhenFree(
        () =>
        {
            action();
            return true;
        },
        timeout);

    private T WhenFree<T>(Func<T> action, TimeSpan? timeout = null, bool isDenialPassing = true)
    {
        Pauses pauses = new(timeout ?? InUseTimeout);
        while (true)
        {
            TimeSpan pause;
            try
            {
                return action();
            }
            catch (Exception exception) when (IsInUse(exception, isDenialPassing) && pauses.TryNext(out pause))
            {
                // Another process has it open.
            }

            wait(pause);
        }
    }

    /// <summary>Longer and longer pauses that take no more than a limit together.</summary>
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
