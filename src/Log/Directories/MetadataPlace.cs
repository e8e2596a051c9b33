using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log;

/// <summary>
/// Locates the metadata log. Without it, a node would consider itself new and its existing logs strays. So the start fails if the
/// metadata log is, or must be, somewhere else.
/// </summary>
internal static class MetadataPlace
{
    public const string LogName = "__cluster_metadata-0";

    /// <summary>Checks that the metadata log is in its configured directory, before anything is written.</summary>
    /// <exception cref="LogDirectoryException">It is in another log directory, or gone with its disk.</exception>
    public static void Check(IStorage storage, LogManagerOptions options)
    {
        string place = PathOf(options);
        if (HasMetadata(storage, place))
        {
            return;
        }

        string[] others = [.. options.LogDirs.Where(directory => directory != place)];
        if (Array.Find(others, directory => HasMetadata(storage, directory)) is { } former)
        {
            throw new LogDirectoryException(
                $"The metadata log is in {former}, and this node looks for it in {place}: set metadata.log.dir={former}, or name it first in log.dirs.");
        }

        if (!options.HasOtherNodes && Array.Find(others, directory => HasLogs(storage, directory)) is { } used)
        {
            throw new LogDirectoryException(
                $"There is no metadata log in {place}, although {used} has logs of topics: is the disk mounted? Without the metadata it is unknown which topics they belong to.");
        }
    }

    /// <summary>Checks that the metadata log is not missing from a directory that has topic logs.</summary>
    /// <exception cref="LogDirectoryException">It is gone, and no other directory has it.</exception>
    public static void CheckNeighbours(IStorage storage, LogManagerOptions options)
    {
        string place = PathOf(options);
        if (!options.HasOtherNodes && !HasMetadata(storage, place) && HasLogs(storage, place))
        {
            throw new LogDirectoryException(
                $"There is no metadata log ({LogName}) in {place}, although it has logs of topics: put it back, or move the logs away to begin with a new cluster.");
        }
    }

    /// <summary>The directory of the metadata log: one of the log directories, or one of its own that only this node may use.</summary>
    /// <exception cref="LogDirectoryException">It cannot be used.</exception>
    public static LogDirectory Open(LogContext context, LogManagerOptions options, List<LogDirectory> directories)
    {
        string place = PathOf(options);
        if (directories.Find(directory => directory.IsAt(place)) is { } shared)
        {
            return shared;
        }

        // Earlier releases wrote no directory id there, and the quorum knows this node by the id of the first log directory.
        Uuid formerId = HasMetadata(context.Storage, place) ? directories[0].DirectoryId : Uuid.Zero;
        LogDirectory own = LogDirectory.Open(context, place, options, formerId);
        if (own.IsOnline)
        {
            return own;
        }

        own.Dispose();
        throw new LogDirectoryException($"metadata.log.dir: {place} cannot be used: {own.Failure!.Message}", own.Failure);
    }

    public static string PathOf(LogManagerOptions options) => options.MetadataLogDir ?? options.LogDirs[0];

    public static bool HasMetadata(IStorage storage, string directory) => storage.DirectoryExists(Path.Combine(directory, LogName));

    public static bool HasLogs(IStorage storage, string directory) => HasLogs(storage, directory, except: null);

    public static bool HasTopicLogs(IStorage storage, string directory) => HasLogs(storage, directory, except: LogName);

    private static bool HasLogs(IStorage storage, string directory, string? except)
    {
        try
        {
            return storage.DirectoryExists(directory) && storage.List(directory).Any(
                entry => entry.IsDirectory && entry.Name != except && LogDirectoryName.TryParse(entry.Name, out _, out LogDirectoryKind kind) && kind == LogDirectoryKind.Current);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The error is reported when the directory is opened.
            return false;
        }
    }
}
