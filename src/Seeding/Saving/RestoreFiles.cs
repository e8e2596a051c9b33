using System.Globalization;
using Compat.Platform.Files;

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

/// <summary>How far a pending restore has come.</summary>
internal enum RestorePhase
{
    /// <summary>The marker is from a release that recorded no phase.</summary>
    Unknown,

    /// <summary>The restore has not changed the brokers' data.</summary>
    Waiting,

    /// <summary>The data may be partly replaced. The undo file has the former state.</summary>
    Applying,

    /// <summary>The data may be partly replaced, and the next start loads the undo file.</summary>
    RollingBack,

    /// <summary>The brokers have their former state. Only the files remain to be put back.</summary>
    Cancelled,
}

/// <summary>
/// The files of a restore in the first broker's log directory. The new state and the former one are written under a fresh number, and
/// replacing the marker commits both at once. The phase is the name of an empty file, so no later step needs disk space.
/// </summary>
/// <remarks>The caller has the directory to itself.</remarks>
public sealed class RestoreFiles
{
    /// <summary>The file whose presence means that a restore has not been applied completely.</summary>
    public const string MarkerName = "restore.pending";

    /// <summary>The file with the state before the last restore.</summary>
    public const string UndoName = "before-restore.tar.zst";

    private const string Prefix = "restore-";
    private const string Suffix = ".pending.tar.zst";
    private const int MaxKeptFiles = 100;

    // In the order of the enums.
    private static readonly string[] ModeNames = ["replace", "undo", "add"];
    private static readonly string[] PhaseNames = ["unknown", "waiting", "applying", "rolling-back", "cancelled"];

    private readonly IStorage _storage;
    private readonly string _directory;
    private long _number;

    /// <inheritdoc cref="Recover"/>
    public RestoreFiles(IStorage storage, string directory)
    {
        _storage = storage;
        _directory = directory;
        Recover();
    }

    /// <summary>What the next start does; null for no restore.</summary>
    public RestoreMode? Pending { get; private set; }

    /// <summary>The state that the next start loads.</summary>
    public string PendingPath
    {
        get
        {
            if (Phase == RestorePhase.RollingBack)
            {
                return UndoPath;
            }

            return Pending == RestoreMode.Undo ? EarlierUndoPath : ReceivedPath;
        }
    }

    /// <summary>The state before the last restore.</summary>
    public string UndoPath => PathOf(UndoName);

    /// <summary>The phase of <see cref="Pending"/>.</summary>
    internal RestorePhase Phase { get; private set; }

    /// <summary>Where the next state goes before <see cref="Commit"/>.</summary>
    internal string NextPath => PathOf($"{Prefix}{_number + 1}{Suffix}");

    /// <summary>Where the present state goes before <see cref="Commit"/>.</summary>
    internal string NextUndoPath => PathOf($"{Prefix}{_number + 1}-former{Suffix}");

    private string ReceivedPath => PathOf($"{Prefix}{_number}{Suffix}");

    // The undo file from before this restore. An undo loads it, and a restore that fails puts it back.
    private string EarlierUndoPath => PathOf($"{Prefix}earlier{Suffix}");

    private string MarkerPath => PathOf(MarkerName);

    /// <summary>An unused name for a state that is not the undo file and that only the user may delete.</summary>
    internal static string NewKeptPath(IStorage storage, string directory)
    {
        for (int number = 1; number <= MaxKeptFiles; number++)
        {
            string path = Path.Combine(directory, $"kept-state-{number}.tar.zst");
            if (!storage.FileExists(path))
            {
                return path;
            }
        }

        throw new IOException($"{directory} has {MaxKeptFiles} files named kept-state-N.tar.zst. Delete those that you do not need.");
    }

    /// <summary>Reads the marker, finishes an interrupted step, and removes the files that no restore needs.</summary>
    /// <exception cref="IOException">The device fails, or the marker is damaged.</exception>
    internal void Recover()
    {
        ReadMarker();
        if (Pending is not null)
        {
            FinishCommit();
        }

        if (Phase == RestorePhase.Cancelled)
        {
            MoveIfExists(EarlierUndoPath, UndoPath);
            DeleteMarker();
        }
        else if (Phase == RestorePhase.RollingBack)
        {
            Pending = RestoreMode.Undo;
        }

        if (Pending is null && _storage.FileExists(EarlierUndoPath))
        {
            new UndoHistory(_storage, _directory).Add(EarlierUndoPath);
        }

        DeleteLeftovers();
    }

    /// <summary>Makes the next state the pending one, and the present one, if it was saved, the one for an undo.</summary>
    internal void Commit(RestoreMode mode)
    {
        if (Pending is null)
        {
            Enter(RestorePhase.Waiting);
        }

        _storage.FlushDirectory(_directory);
        _storage.ReplaceAllText(MarkerPath, $"{_number + 1} {ModeNames[(int)mode]}\n", flush: true);
        if (Phase == RestorePhase.RollingBack)
        {
            Enter(RestorePhase.Applying);
        }

        Recover();
    }

    /// <summary>Records a phase durably.</summary>
    internal void Enter(RestorePhase phase)
    {
        if (Phase == RestorePhase.Unknown)
        {
            _storage.Open(PathOf(phase), StorageOpenMode.Truncate).Dispose();
        }
        else if (Phase != phase)
        {
            _storage.Rename(PathOf(Phase), PathOf(phase));
        }

        _storage.FlushDirectory(_directory);
        Phase = phase;
    }

    /// <summary>Cancels the pending restore. If it has changed data, the next start loads the undo file.</summary>
    /// <param name="allowsRedo">Whether a replacement that was never applied becomes the undo file, if there was none before.</param>
    internal void RollBack(bool allowsRedo)
    {
        Enter(Phase == RestorePhase.Waiting ? RestorePhase.Cancelled : RestorePhase.RollingBack);
        if (allowsRedo && Phase == RestorePhase.Cancelled && Pending == RestoreMode.Replace && !_storage.FileExists(EarlierUndoPath))
        {
            MoveIfExists(ReceivedPath, EarlierUndoPath);
        }

        Recover();
    }

    /// <summary>
    /// Notes that the pending state is loaded. This is durable before a client writes records that the next start would remove.
    /// </summary>
    /// <param name="isPartial">Whether the load has left something out, so that an undo must keep its file.</param>
    internal void Complete(bool isPartial = false)
    {
        if (Phase == RestorePhase.RollingBack)
        {
            Enter(RestorePhase.Cancelled);
        }
        else if (Pending == RestoreMode.Undo && !isPartial)
        {
            DeleteMarker();
            _storage.DeleteFile(EarlierUndoPath);
        }
        else
        {
            DeleteMarker();
        }

        Recover();
    }

    /// <summary>Moves all files to another directory. The marker is the last, so an interrupted move is repeated.</summary>
    internal void MoveTo(string directory)
    {
        if (_storage.FileExists(UndoPath))
        {
            MoveIfExists(Path.Combine(directory, UndoName), NewKeptPath(_storage, directory));
        }

        foreach (string path in (string[])[ReceivedPath, EarlierUndoPath, PathOf(Phase), UndoPath, MarkerPath])
        {
            MoveIfExists(path, Path.Combine(directory, Path.GetFileName(path)));
        }

        _storage.FlushDirectory(_directory);
    }

    /// <summary>Renames a file durably, if it exists.</summary>
    internal void MoveIfExists(string from, string to)
    {
        if (_storage.FileExists(from))
        {
            _storage.Rename(from, to);
            _storage.FlushDirectory(Path.GetDirectoryName(to)!);
        }
    }

    internal static bool HasForm(string name, string prefix, string suffix) =>
        name.StartsWith(prefix, StringComparison.Ordinal) && name.EndsWith(suffix, StringComparison.Ordinal);

    private void ReadMarker()
    {
        Pending = null;
        Phase = RestorePhase.Unknown;
        if (_storage.ReadAllText(MarkerPath) is not { } text)
        {
            return;
        }

        string[] fields = text.Trim().Split(' ');
        int mode = Array.IndexOf(ModeNames, fields[^1]);
        if (fields.Length != 2 || mode < 0 || !long.TryParse(fields[0], CultureInfo.InvariantCulture, out _number))
        {
            throw new IOException(
                $"{MarkerPath} is damaged. Copy {UndoName} to a safe place, delete the damaged file, and restore again.");
        }

        Pending = (RestoreMode)mode;
        Phase = Array.Find(Enum.GetValues<RestorePhase>(), phase => _storage.FileExists(PathOf(phase)));
    }

    private void FinishCommit()
    {
        string former = PathOf($"{Prefix}{_number}-former{Suffix}");
        if (_storage.FileExists(former))
        {
            MoveIfExists(UndoPath, EarlierUndoPath);
            MoveIfExists(former, UndoPath);
        }

        // An earlier release made a copy of the undo file for an undo.
        if (Pending == RestoreMode.Undo)
        {
            MoveIfExists(ReceivedPath, EarlierUndoPath);
        }
    }

    private void DeleteMarker()
    {
        _storage.DeleteFile(MarkerPath);
        _storage.FlushDirectory(_directory);
        Pending = null;
        Phase = RestorePhase.Unknown;
    }

    private void DeleteLeftovers()
    {
        HashSet<string> needed = Pending is null ? [] : [PendingPath, EarlierUndoPath, PathOf(Phase)];
        HashSet<string> phases = [.. Enum.GetValues<RestorePhase>().Select(PathOf)];
        foreach (StorageEntry entry in _storage.List(_directory).Where(entry => !entry.IsDirectory))
        {
            string path = PathOf(entry.Name);
            bool isOurs = HasForm(entry.Name, Prefix, Suffix) || HasForm(entry.Name, ".compat-", ".tmp") || phases.Contains(path);
            if (isOurs && !needed.Contains(path))
            {
                _storage.DeleteFile(path);
            }
        }
    }

    private string PathOf(RestorePhase phase) => PathOf($"restore.{PhaseNames[(int)phase]}");

    private string PathOf(string name) => Path.Combine(_directory, name);
}
