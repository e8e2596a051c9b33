using Compat.Platform.Files;
using Compat.Seeding.Sources;

// The user's files are outside of the broker's storage, like those of SettingFiles.
#pragma warning disable RS0030

namespace Compat.Seeding.Start;

/// <summary>The files that the paths of a start name: in the order of the paths, and within a folder in the order of their names.</summary>
internal sealed class SeedFiles
{
    /// <summary>The most files of one start.</summary>
    public const int MaxFiles = 100_000;

    private readonly HashSet<string> _seen = [];
    private readonly List<string> _ignored = [];
    private readonly string? _scriptFolder;

    /// <param name="paths">The files and folders.</param>
    /// <param name="scriptFolder">A folder whose <c>.sh</c> files another program runs, so that they need no warning.</param>
    /// <exception cref="SeedException">A path does not exist, or a folder cannot be read.</exception>
    public SeedFiles(IEnumerable<string> paths, string? scriptFolder = null)
    {
        _scriptFolder = scriptFolder;
        foreach (string path in paths)
        {
            if (Directory.Exists(path))
            {
                AddFolder(path);
            }
            else
            {
                Add(File.Exists(path) ? path : throw SeedException.At(path, 0, "there is no such file or folder to load"));
            }
        }
    }

    public List<SeedFile> Found { get; } = [];

    /// <summary>One line about all that is not loaded; null if there is nothing.</summary>
    public string? Warning => _ignored.Count == 0 ? null
        : $"Not loaded: {SeedText.List(_ignored, max: 10)}. "
            + "Only files that end in .yaml, .yml, .json, .jsonl or .tar are loaded, the last two also with .gz or .zst. The broker itself runs no scripts, and a subfolder needs its own --from";

    public static Stream Open(string path)
    {
        try
        {
            return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0, FileOptions.SequentialScan);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unreadable(path, e);
        }
    }

    private static SeedException Unreadable(string path, Exception e) => SeedException.At(
        path, 0, e is UnauthorizedAccessException ? "this process may not read it" : e is FileNotFoundException or DirectoryNotFoundException ? "there is no such file" : e.Message, e);

    private static SeedKind? KindOf(string ending, bool isCompressed) => ending.ToUpperInvariant() switch
    {
        ".YAML" or ".YML" or ".JSON" when !isCompressed => SeedKind.Declarations,
        ".JSONL" or ".NDJSON" => SeedKind.Records,
        ".TAR" => SeedKind.State,
        ".TGZ" or ".TZST" when !isCompressed => SeedKind.State,
        _ => null,
    };

    private void AddFolder(string folder)
    {
        string[] entries;
        try
        {
            entries = [.. Directory.EnumerateFileSystemEntries(folder).Take(MaxFiles + 1)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unreadable(folder, e);
        }

        if (entries.Length > MaxFiles)
        {
            throw SeedException.At(folder, 0, $"a folder to load may have at most {MaxFiles} entries");
        }

        Array.Sort(entries, StringComparer.Ordinal);

        // Hidden entries belong to editors, to macOS (._topics.yaml) or to Kubernetes, which keeps a second copy of a ConfigMap in ..data.
        foreach (string entry in entries.Where(entry => !Path.GetFileName(entry).StartsWith('.')))
        {
            if (Directory.Exists(entry))
            {
                _ignored.Add(entry + Path.DirectorySeparatorChar);
            }
            else
            {
                Add(entry);
            }
        }
    }

    private void Add(string path)
    {
        // A file that is named twice, as by itself and by its folder, must not double its records.
        if (!_seen.Add(Path.GetFullPath(path)))
        {
            return;
        }

        if (_seen.Count > MaxFiles)
        {
            throw SeedException.At(path, 0, $"a start loads at most {MaxFiles} files");
        }

        string name = Path.GetFileName(path);
        bool isCompressed = Path.GetExtension(name).ToUpperInvariant() is ".GZ" or ".ZST" or ".ZSTD";
        name = isCompressed ? Path.GetFileNameWithoutExtension(name) : name;
        if (KindOf(Path.GetExtension(name), isCompressed) is { } kind)
        {
            Found.Add(new SeedFile(path, kind, Path.GetFileNameWithoutExtension(name), () => Open(path)));
        }
        else if (!IsStartScript(path))
        {
            _ignored.Add(path);
        }
    }

    private bool IsStartScript(string path) =>
        Path.GetExtension(path) == ".sh" && Path.GetDirectoryName(Path.GetFullPath(path)) == _scriptFolder;
}
