using Compat.Platform.Files;

namespace Compat.Brokers.Health;

/// <summary>Checks that every log directory is online and writable.</summary>
/// <param name="directories">The directories by path, with the failure of those that are offline.</param>
/// <param name="storage">The file system.</param>
internal sealed class LogDirectoriesCheck(Func<IEnumerable<(string Path, Exception? Failure)>> directories, IStorage storage)
{
    /// <summary>The file that is written; Kafka ignores unknown files.</summary>
    private const string ProbeFile = ".health";

    // Two probes at once would delete each other's file.
    private readonly Lock _lock = new();

    /// <summary>Returns the first problem, or null.</summary>
    public string? Run()
    {
        foreach ((string path, Exception? failure) in directories())
        {
            if ((failure?.Message ?? TryWrite(path)) is { } problem)
            {
                return $"{path}: {problem}";
            }
        }

        return null;
    }

    private string? TryWrite(string directory)
    {
        string path = Path.Combine(directory, ProbeFile);
        using Lock.Scope one = _lock.EnterScope();
        try
        {
            using (IStorageFile file = storage.Open(path, StorageOpenMode.Truncate))
            {
                file.Write([0], 0);
            }

            storage.DeleteFile(path);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }
}
