using System.Globalization;
using Compat.Log.Storage;

namespace Compat.Seeding.Saving;

/// <summary>What a restore does with the present state.</summary>
public enum RestoreMode
{
    /// <summary>Replaces it. Users stay unless the file has passwords.</summary>
    Replace,

    /// <summary>Replaces it with the state before the last restore, including the users.</summary>
    Undo,

    /// <summary>Keeps it, and adds the missing topics.</summary>
    Add,
}

/// <summary>
/// The files of a restore in the data directory. The new state and the former one are written under a fresh number, and replacing the marker commits
/// both at once. Every start applies the marked state until one has finished. So a kill leaves either the former state or the new one.
/// </summary>
/// <remarks>The caller has the directory to itself.</remarks>
public sealed class RestoreFiles
{
    /// <summary>The file whose presence means that a restore has not been applied completely.</summary>
    public const string MarkerName = "restore.pending";

    /// <summary>The file with the state before the last restore.</summary>
    public const string UndoName = "before-restore.tar.zst";

    private const string Prefix = "restore-";

    private readonly IStorage _storage;
    private readonly string _directory;
    private long _number;

    /// <summary>Reads the marker, and finishes or removes what a killed process has left.</summary>
    /// <exception cref="IOException">The device fails, or the marker is damaged.</exception>
    public RestoreFiles(IStorage storage, string directory)
    {
        (_storage, _directory) = (storage, directory);
        if (storage.ReadAllText(MarkerPath) is { } text)
        {
            Pending = text.Trim().Split(' ') is [var number, var mode] && long.TryParse(number, CultureInfo.InvariantCulture, out _number) && mode is "replace" or "undo" or "add"
                ? mode == "add" ? RestoreMode.Add : mode == "undo" ? RestoreMode.Undo : RestoreMode.Replace
                : throw new IOException($"{MarkerPath} is damaged. Delete it, and restore again.");
        }

        Tidy();
    }

    /// <summary>The restore that the next start applies; null for none.</summary>
    public RestoreMode? Pending { get; private set; }

    /// <summary>The state of <see cref="Pending"/>.</summary>
    public string PendingPath => PathOf(_number, "");

    /// <summary>The state before the last restore.</summary>
    public string UndoPath => Path.Combine(_directory, UndoName);

    /// <summary>Where the next state goes before <see cref="Commit"/>.</summary>
    internal string NextPath => PathOf(_number + 1, "");

    /// <summary>Where the present state goes before <see cref="Commit"/>.</summary>
    internal string NextUndoPath => PathOf(_number + 1, "-former");

    private string MarkerPath => Path.Combine(_directory, MarkerName);

    /// <summary>Removes the files that no marker names.</summary>
    public void Tidy()
    {
        if (Pending is not null && _storage.FileExists(PathOf(_number, "-former")))
        {
            _storage.Rename(PathOf(_number, "-former"), UndoPath);
            _storage.FlushDirectory(_directory);
        }

        foreach (StorageEntry entry in _storage.List(_directory))
        {
            string path = Path.Combine(_directory, entry.Name);
            bool isOurs = (entry.Name.StartsWith(Prefix, StringComparison.Ordinal) && entry.Name.EndsWith(".pending.tar.zst", StringComparison.Ordinal))
                || (entry.Name.StartsWith(".compat-", StringComparison.Ordinal) && entry.Name.EndsWith(".tmp", StringComparison.Ordinal));
            if (isOurs && !entry.IsDirectory && (Pending is null || path != PendingPath))
            {
                _storage.DeleteFile(path);
            }
        }
    }

    /// <summary>Makes the next state the pending one, and the present one, if it was saved, the one for an undo.</summary>
    internal void Commit(RestoreMode mode)
    {
        _storage.FlushDirectory(_directory);
        _storage.ReplaceAllText(MarkerPath, $"{_number + 1} {(mode == RestoreMode.Add ? "add" : mode == RestoreMode.Undo ? "undo" : "replace")}\n", flush: true);
        (_number, Pending) = (_number + 1, mode);
        Tidy();
    }

    /// <summary>Notes that the pending state is applied. This is durable before a client writes, or the next start would remove those records.</summary>
    internal void Complete()
    {
        _storage.DeleteFile(MarkerPath);
        _storage.FlushDirectory(_directory);
        Pending = null;
        Tidy();
    }

    private string PathOf(long number, string kind) => Path.Combine(_directory, $"{Prefix}{number}{kind}.pending.tar.zst");
}
