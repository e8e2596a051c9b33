using System.Globalization;
using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Cleaning;

/// <summary>
/// The offset from which compaction has changed no segment of a replicated or durable log. Above it, recovery takes a gap between two segments
/// for lost records. The checkpoints cannot prove that, because they are written after a compaction and may be missing.
/// </summary>
internal static class CleaningLimitFile
{
    /// <summary>Null if the file is missing or incomplete. Any gap may then come from compaction.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static long? Read(IStorage storage, LogFolder folder)
    {
        string? text = storage.ReadAllText(folder.File(LogFiles.CleaningLimit.Name));
        return text is [.., '\n'] && long.TryParse(text, CultureInfo.InvariantCulture, out long offset) ? offset : null;
    }

    /// <summary>Returns when the offset is durable.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static void Write(IStorage storage, LogFolder folder, long offset) =>
        storage.ReplaceAllText(folder.File(LogFiles.CleaningLimit.Name), string.Create(CultureInfo.InvariantCulture, $"{offset}\n"), flush: true);
}
