using System.Globalization;
using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Damage;

/// <summary>
/// The ends that the log of a coordinator or of the registry has lost. Only the start that truncates a log sees such a loss, and the
/// process may end before a replay has reacted to it. Each line has the first offset, the limit, and <c>lost</c> or <c>torn</c>.
/// </summary>
internal static class LostEndsFile
{
    /// <summary>The number of losses that are kept. The oldest one goes first.</summary>
    public const int MaxCount = 100;

    private const string Certain = "lost";
    private const string Uncertain = "torn";

    /// <summary>The readable lines; none if the file is missing.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static List<LostOffsets> Read(IStorage storage, LogFolder folder)
    {
        List<LostOffsets> ends = [];
        foreach (string line in storage.ReadAllText(folder.File(LogFiles.LostEnds.Name))?.Split('\n') ?? [])
        {
            if (line.Split(' ') is [var first, var limit, var kind]
                && long.TryParse(first, CultureInfo.InvariantCulture, out long from) && long.TryParse(limit, CultureInfo.InvariantCulture, out long to))
            {
                ends.Add(new LostOffsets(from, to, kind != Uncertain));
            }
        }

        return ends;
    }

    /// <summary>Returns when the file is durable.</summary>
    /// <exception cref="IOException">The device fails or is full.</exception>
    public static void Write(IStorage storage, LogFolder folder, IEnumerable<LostOffsets> ends)
    {
        IEnumerable<string> lines = ends.TakeLast(MaxCount)
            .Select(end => string.Create(CultureInfo.InvariantCulture, $"{end.From} {end.To} {(end.IsCertain ? Certain : Uncertain)}\n"));
        storage.ReplaceAllText(folder.File(LogFiles.LostEnds.Name), string.Concat(lines), flush: true);
    }
}
