using Compat.Log.Checkpoints;
using Compat.Platform.Files;

namespace Compat.Log.Tests;

internal static class StoredOffsets
{
    /// <summary>The lines of a checkpoint between its header and its checksum; null if the checksum is missing or wrong.</summary>
    public static string? ReadOffsets(this IStorage storage, string path) =>
        OffsetFile.Read(storage, path).State == CheckpointState.Verified ? string.Join('\n', storage.ReadAllText(path)!.Split('\n')[2..^2]) : null;
}
