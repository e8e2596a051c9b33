namespace Compat.Log;

/// <content>Checks that the directory is still the one that was opened: directories get deleted, and volumes unmounted.</content>
public sealed partial class LogDirectory
{
    private string? _lockIdentity;
    private MetaProperties? _owner;
    private bool _isSuspect;

    /// <summary>False once the directory was found to be removed or replaced under the running broker.</summary>
    public bool IsInPlace { get; private set; } = true;

    /// <summary>Whether a path leads to this directory, under any name.</summary>
    internal bool IsAt(string path) =>
        System.IO.Path.TrimEndingDirectorySeparator(System.IO.Path.GetFullPath(path)) == FullPath
        || (_lockIdentity is { Length: > 0 } && Storage.IdentityOf(System.IO.Path.Combine(path, LockName)) == _lockIdentity);

    /// <summary>Whether its path has its lock file and <c>meta.properties</c> at this moment.</summary>
    internal bool HasOwnFiles() => HasOwnLock() && Storage.FileExists(PathOf(MetaProperties.FileName));

    /// <summary>Prevents creating a log in a removed directory. That would recreate the directory, and the next start would find only this log.</summary>
    /// <exception cref="IOException">The directory is gone.</exception>
    internal void ThrowIfGone()
    {
        if (!HasOwnLock() || !Storage.DirectoryExists(Path))
        {
            throw Gone("has been removed or replaced");
        }
    }

    /// <summary>
    /// Checks that the directory is still in place, which normally takes two file system calls. If a cleanup job deleted only the
    /// lock file or <c>meta.properties</c>, they are written again.
    /// </summary>
    /// <param name="names">The names of the directories that have to be in it.</param>
    /// <exception cref="IOException">The directory is gone, or its device fails.</exception>
    internal void Watch(Func<IEnumerable<string>> names)
    {
        bool isInPlace = HasOwnFiles();
        if (isInPlace || !_isSuspect)
        {
            // A directory is removed one file at a time, so the decision waits for the next check.
            _isSuspect = !isInPlace;
            return;
        }

        _isSuspect = false;
        if (!Storage.DirectoryExists(Path))
        {
            throw Gone("has been removed");
        }

        HashSet<string> found = [.. Storage.List(Path).Select(entry => entry.Name)];
        if (!HasOwnLock() && found.Contains(LockName))
        {
            throw Gone("has been replaced by another");
        }

        string[] expected = [.. names()];
        if (Array.Find(expected, name => !found.Contains(name)) is { } missing)
        {
            throw Gone($"has lost {missing}");
        }

        if (found.Count == 0)
        {
            throw Gone("has been emptied");
        }

        Restore();
    }

    private bool HasOwnLock() => Storage.IdentityOf(PathOf(LockName)) is var now && (now == _lockIdentity || now is { Length: 0 });

    private void Restore()
    {
        if (!HasOwnLock())
        {
            IDisposable? former = _lock;
            _lock = Storage.TryLock(PathOf(LockName)) ?? throw Gone("has been taken by another broker, since its .lock file was deleted");
            _lockIdentity = Storage.IdentityOf(PathOf(LockName));
            former?.Dispose();
        }

        if (!Storage.FileExists(PathOf(MetaProperties.FileName)))
        {
            _owner!.Write(Storage, Path, _context.Time);
        }

        LogMessages.FilesRestored(_context.Logger, Path);
    }

    private IOException Gone(string what)
    {
        IsInPlace = false;
        return new IOException($"The log directory {Path} {what} while the broker was using it.");
    }
}
