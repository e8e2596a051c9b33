using System.Text.RegularExpressions;
using Compat.Platform.Files;
using Microsoft.Win32.SafeHandles;

namespace Compat.Log.Tests.Faults;

/// <summary>
/// What Windows allows of files and names, with the exceptions that .NET throws there. All handles share reading, writing and deletion, as ours do;
/// a lock shares nothing. The rules are those of every file system that Windows has: NTFS frees the name of a deleted file at once since 2018, others do not.
/// </summary>
/// <param name="files">Where the bytes are.</param>
internal sealed partial class WindowsRules(IStorage files) : IStorage
{
    private const string Verbatim = @"\\?\";
    private const int AccessDenied = unchecked((int)0x80070005);
    private const int SharingViolation = unchecked((int)0x80070020);
    private const int InvalidName = unchecked((int)0x8007007B);
    private const int LongestName = 255;

    private readonly Lock _lock = new();
    private readonly List<OpenFile> _open = [];
    private readonly Dictionary<string, TimeSpan> _scanned = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>How long a virus scanner holds a file that was just made, and lets nobody rename or delete it.</summary>
    public TimeSpan ScannerHolds { get; set; }

    /// <summary>The paths that the scanner looks at.</summary>
    public Func<string, bool> IsScanned { get; set; } = _ => true;

    /// <summary>The time that was waited for others.</summary>
    public TimeSpan Waited { get; private set; }

    /// <summary>Lets time pass for the scanner.</summary>
    public void Wait(TimeSpan time)
    {
        lock (_lock)
        {
            Waited += time;
            foreach ((string path, TimeSpan left) in _scanned.ToList())
            {
                if (left <= time)
                {
                    _scanned.Remove(path);
                }
                else
                {
                    _scanned[path] = left - time;
                }
            }
        }
    }

    public bool IsProcessMemory => files.IsProcessMemory;

    public IStorageFile Open(string path, StorageOpenMode mode, long preallocationBytes = 0)
    {
        lock (_lock)
        {
            path = Resolve(path);
            ThrowIfPending(path);
            if (_open.Exists(each => each.IsLock && Same(each.Path, path)))
            {
                throw Violation(path);
            }

            bool isNew = !files.FileExists(path);
            OpenFile open = new(path, isLock: false);
            IStorageFile file = files.Open(path, mode, preallocationBytes);
            if (isNew && ScannerHolds > TimeSpan.Zero && IsScanned(path))
            {
                _scanned[path] = ScannerHolds;
            }

            _open.Add(open);
            return new WindowsFile(this, file, open);
        }
    }

    public bool FileExists(string path) => Locked(() => files.FileExists(Resolve(path)));

    public bool DirectoryExists(string path) => Locked(() => files.DirectoryExists(Resolve(path)));

    public void CreateDirectory(string path) => Locked(() =>
    {
        files.CreateDirectory(Resolve(path));
        return true;
    });

    // A file that is to go with its last handle is still listed.
    public IReadOnlyList<StorageEntry> List(string directory) => Locked(() =>
    {
        string path = Resolve(directory);
        return (IReadOnlyList<StorageEntry>)
        [
            .. files.List(path).Select(WithOutdatedLength),
            .. _open.Where(each => each.IsDeleted && Same(Path.GetDirectoryName(each.Path)!, path))
                .Select(each => each.Path).Distinct().Select(each => new StorageEntry(Path.GetFileName(each), false, 0)),
        ];
    });

    public void Rename(string from, string to) => Locked(() =>
    {
        string source = Resolve(from);
        string target = Resolve(to);
        if (files.DirectoryExists(source))
        {
            // Only the case of a name may change in place.
            if (IsUsedBelow(source) || (files.DirectoryExists(target) && !Same(source, target)))
            {
                throw new IOException($"Access to the path '{from}' is denied.", AccessDenied);
            }

            files.Rename(source, WithNameOf(target, to));
            return true;
        }

        ThrowIfHeld(source);
        ThrowIfHeld(target);
        ThrowIfPending(target);
        if (!Same(source, target) && _open.Exists(each => Same(each.Path, target)))
        {
            throw new UnauthorizedAccessException($"Access to the path '{to}' is denied.");
        }

        files.Rename(source, target);
        foreach (OpenFile open in _open.Where(each => !each.IsDeleted && Same(each.Path, source)))
        {
            open.Path = target;
        }

        return true;
    });

    public bool DeleteFile(string path) => Locked(() =>
    {
        string resolved = Resolve(path);
        ThrowIfHeld(resolved);
        return Delete(resolved);
    });

    public void DeleteDirectory(string path) => Locked(() =>
    {
        string directory = Resolve(path);
        if (!files.DirectoryExists(directory))
        {
            return true;
        }

        IOException? first = null;
        foreach (StorageEntry entry in files.List(directory))
        {
            string each = Path.Combine(directory, entry.Name);
            if (entry.IsDirectory)
            {
                DeleteDirectory(each);
            }
            else if (IsHeld(each))
            {
                first ??= Violation(each);
            }
            else
            {
                Delete(each);
            }
        }

        // The runtime says nothing of a directory that stays because its files are still open.
        if (first is null && !IsUsedBelow(directory))
        {
            files.DeleteDirectory(directory);
        }

        return first is null ? true : throw first;
    });

    public void FlushDirectory(string path) => files.FlushDirectory(Locked(() => Resolve(path)));

    public long LastModifiedMs(string path) => files.LastModifiedMs(Locked(() => Resolve(path)));

    public bool SharesDeviceFlush(string directory) => files.SharesDeviceFlush(directory);

    public bool IsVolatile(string directory) => files.IsVolatile(directory);

    public bool OverwritesFaster(string directory) => files.OverwritesFaster(directory);

    public StorageVolume Volume(string directory) => files.Volume(directory);

    public IDisposable? TryLock(string path) => Locked(() =>
    {
        string resolved = Resolve(path);
        if (_open.Exists(each => Same(each.Path, resolved)) || IsHeld(resolved) || files.TryLock(resolved) is not { } held)
        {
            return null;
        }

        OpenFile open = new(resolved, isLock: true);
        _open.Add(open);
        return new HeldLock(this, held, open);
    });

    // NTFS lists the length at the last close. Segments and indexes stay open from their creation, so that length may be 0.
    private static StorageEntry WithOutdatedLength(StorageEntry entry) =>
        Path.GetExtension(entry.Name) is ".log" or ".index" ? entry with { Length = 0 } : entry;

    private static bool Same(string one, string other) => one.Equals(other, StringComparison.OrdinalIgnoreCase);

    private static string WithNameOf(string path, string other) => Path.Combine(Path.GetDirectoryName(path)!, Path.GetFileName(other));

    private static IOException Violation(string path) =>
        new($"The process cannot access the file '{path}' because it is being used by another process.", SharingViolation);

    private T Locked<T>(Func<T> operation)
    {
        lock (_lock)
        {
            return operation();
        }
    }

    private bool Delete(string path)
    {
        foreach (OpenFile open in _open.Where(each => Same(each.Path, path)))
        {
            open.IsDeleted = true;
        }

        _scanned.Remove(path);
        return files.DeleteFile(path);
    }

    private bool IsHeld(string path) => _scanned.ContainsKey(path) || _open.Exists(each => each.IsLock && Same(each.Path, path));

    private bool IsUsedBelow(string directory)
    {
        string prefix = directory + Path.DirectorySeparatorChar;
        return _open.Select(each => each.Path).Concat(_scanned.Keys).Any(each => each.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));
    }

    private void ThrowIfHeld(string path)
    {
        if (IsHeld(path))
        {
            throw Violation(path);
        }
    }

    private void ThrowIfPending(string path)
    {
        if (_open.Exists(each => each.IsDeleted && Same(each.Path, path)))
        {
            throw new UnauthorizedAccessException($"Access to the path '{path}' is denied.");
        }
    }

    // The path as it was first written, whatever the case it is asked for in.
    private string Resolve(string path)
    {
        bool isVerbatim = path.StartsWith(Verbatim, StringComparison.Ordinal);
        path = Path.TrimEndingDirectorySeparator(isVerbatim ? path[Verbatim.Length..] : path);
        path = path.Replace(Path.AltDirectorySeparatorChar, Path.DirectorySeparatorChar);
        if (files.FileExists(path) || files.DirectoryExists(path))
        {
            ThrowIfImpossible(path, isVerbatim);
            return path;
        }

        string? parent = Path.GetDirectoryName(path);
        string name = Path.GetFileName(path);
        if (string.IsNullOrEmpty(parent) || name.Length == 0)
        {
            return path;
        }

        ThrowIfImpossible(name, isVerbatim);
        string directory = Resolve(isVerbatim ? Verbatim + parent : parent);
        string? found = files.List(directory).Select(entry => entry.Name).FirstOrDefault(each => Same(each, name));
        return Path.Combine(directory, found ?? name);
    }

    private static void ThrowIfImpossible(string path, bool isVerbatim)
    {
        foreach (string name in FaultyStorage.AsUnix(path).Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            if (name.Length > LongestName || name.AsSpan().IndexOfAny("<>:\"|?*\\") >= 0
                || (!isVerbatim && (name[^1] is '.' or ' ' || Device().IsMatch(name))))
            {
                throw new IOException($"The filename, directory name, or volume label syntax is incorrect. : '{path}'", InvalidName);
            }
        }
    }

    [GeneratedRegex(@"^(con|prn|aux|nul|conin\$|conout\$|(com|lpt)[1-9¹²³]) *(\.|$)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Device();

    private sealed class OpenFile(string path, bool isLock)
    {
        public string Path { get; set; } = path;

        public bool IsLock => isLock;

        public bool IsDeleted { get; set; }
    }

    private sealed class HeldLock(WindowsRules rules, IDisposable held, OpenFile open) : IDisposable
    {
        public void Dispose()
        {
            held.Dispose();
            rules.Locked(() => rules._open.Remove(open));
        }
    }

    private sealed class WindowsFile(WindowsRules rules, IStorageFile file, OpenFile open) : IStorageFile
    {
        public bool IsFlushUnsupported => file.IsFlushUnsupported;

        public SafeFileHandle? Handle => file.Handle;

        public long Length => file.Length;

        public int Read(Span<byte> destination, long position) => file.Read(destination, position);

        public void Write(ReadOnlySpan<byte> source, long position) => file.Write(source, position);

        public void Truncate(long length) => file.Truncate(length);

        public void Flush() => file.Flush();

        public void StartFlush(long position, long length) => file.StartFlush(position, length);

        public void Dispose()
        {
            file.Dispose();
            rules.Locked(() => rules._open.Remove(open));
        }
    }
}
