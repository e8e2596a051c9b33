using System.Globalization;
using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Cleaning;

/// <summary>Stores a <see cref="TombstoneHold.Remainder"/>. Without the file, an idle log would keep its tombstones after a restart.</summary>
internal static class DeleteHorizonFile
{
    private const string Expired = "expired";

    /// <summary>Null if the file is missing.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static TombstoneHold.Remainder? Read(IStorage storage, LogFolder folder)
    {
        if (LogFiles.DeleteHorizon.ReadText(storage, folder.Path)?.Split(' ') is not { } words)
        {
            return null;
        }

        return long.TryParse(words[0], CultureInfo.InvariantCulture, out long horizonMs)
            ? new TombstoneHold.Remainder(horizonMs, words is [_, Expired])
            : TombstoneHold.Remainder.Unknown;
    }

    /// <summary>Creates an empty file, which reads as an unknown remainder.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static void WriteUnknown(IStorage storage, LogFolder folder) => storage.WriteAllBytes(folder.File(LogFiles.DeleteHorizon.Name), [], flush: false);

    /// <summary>Replaces the file, or deletes it if nothing remains.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static void Write(IStorage storage, LogFolder folder, TombstoneHold.Remainder? remainder)
    {
        if (remainder is null)
        {
            storage.DeleteFile(folder.File(LogFiles.DeleteHorizon.Name));
            return;
        }

        string horizon = remainder.HorizonMs.ToString(CultureInfo.InvariantCulture);
        LogFiles.DeleteHorizon.WriteText(storage, folder.Path, remainder.HasExpired ? $"{horizon} {Expired}" : horizon);
    }
}
