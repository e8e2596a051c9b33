using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Damage;

/// <summary>Copies records to <c>.damaged</c> files before a truncation removes them.</summary>
internal sealed class DamagedFiles(LogContext context, LogFolder folder)
{
    /// <summary>The paths of the copies, in the order of their offsets.</summary>
    public List<string> Paths { get; } = [];

    /// <summary>The path itself, or a longer one if earlier records were kept there.</summary>
    public static string FindFreePath(LogContext context, string path) => context.Storage.FileExists(path) ? $"{path}-{context.NextUniqueName()}" : path;

    /// <summary>Copies a segment from a position on. A failure for lack of space removes all copies, because the next attempt repeats them.</summary>
    /// <param name="segment">The segment.</param>
    /// <param name="offset">The first offset of the copy, which names its file.</param>
    /// <param name="position">The position of that offset.</param>
    /// <exception cref="IOException">The device fails or is full.</exception>
    public void Add(Segment segment, long offset, int position)
    {
        Paths.Add(FindFreePath(context, folder.File(offset, LogFileNames.LogSuffix + LogFileNames.DamagedSuffix)));
        try
        {
            segment.Records.CopyTo(Paths[^1], position);
        }
        catch (StorageFullException)
        {
            Delete();
            throw;
        }
    }

    /// <summary>Makes the names of the copies durable.</summary>
    public void Flush() => context.Storage.FlushDirectory(folder.Path);

    /// <summary>Deletes the copies.</summary>
    public void Delete() => Paths.ForEach(path => context.Storage.DeleteFile(path));
}
