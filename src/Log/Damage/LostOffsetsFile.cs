using System.Globalization;
using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Damage;

/// <summary>A file with ranges of offsets. Each line has the first offset, the limit, and <c>lost</c> or <c>torn</c>.</summary>
internal static class LostOffsetsFile
{
    /// <summary>The number of ranges that a file keeps.</summary>
    public const int MaxCount = 100;

    private const string Certain = "lost";
    private const string Uncertain = "torn";

    /// <summary>The ranges; null if the file is damaged.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static List<LostOffsets>? Read(LogFile file, IStorage storage, LogFolder folder)
    {
        if (file.ReadText(storage, folder.Path) is not [.. var lines, '\n'])
        {
            return null;
        }

        List<LostOffsets> ranges = [];
        foreach (string line in lines.Split('\n'))
        {
            if (line.Split(' ') is not [var first, var limit, (Certain or Uncertain) and var kind]
                || !long.TryParse(first, CultureInfo.InvariantCulture, out long from) || !long.TryParse(limit, CultureInfo.InvariantCulture, out long to))
            {
                return null;
            }

            ranges.Add(new LostOffsets(from, to, kind == Certain));
        }

        return ranges;
    }

    /// <summary>Stores the last <see cref="MaxCount"/> ranges durably, or deletes the file if there is none.</summary>
    /// <exception cref="IOException">The device fails or is full.</exception>
    public static void Write(LogFile file, IStorage storage, LogFolder folder, IReadOnlyCollection<LostOffsets> ranges)
    {
        if (ranges.Count == 0)
        {
            storage.DeleteFile(folder.File(file.Name));
            return;
        }

        IEnumerable<string> lines = ranges.TakeLast(MaxCount)
            .Select(range => string.Create(CultureInfo.InvariantCulture, $"{range.From} {range.To} {(range.IsCertain ? Certain : Uncertain)}\n"));
        file.WriteText(storage, folder.Path, string.Concat(lines));
    }
}
