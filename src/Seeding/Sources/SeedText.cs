using Compat.Brokers.Logging;

namespace Compat.Seeding.Sources;

/// <summary>Log lines and their parts that several sources share.</summary>
internal static class SeedText
{
    /// <summary>The first names, and how many others there are.</summary>
    public static string List(IReadOnlyCollection<string> names, int max) =>
        LogText.Escape(string.Join(", ", names.Take(max))) + (names.Count > max ? $" and {names.Count - max} more" : "");

    /// <summary>Logs one line about the topics of a file that existed before this start, if there are any.</summary>
    public static void ReportExisting(this SeedTarget target, SeedFile file, List<string> topics)
    {
        if (topics.Count > 0)
        {
            target.Context.Inform($"{file.Path}: no records are loaded into existing topics ({List(topics, max: 5)}). To load a topic again, delete it and restart.");
        }
    }
}
