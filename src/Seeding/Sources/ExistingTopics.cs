namespace Compat.Seeding.Sources;

/// <summary>Tells the user why a file's records are not in a topic.</summary>
internal static class ExistingTopics
{
    private const int MaxNamed = 5;

    /// <summary>Logs one line about the topics of a file that existed before this start, if there are any.</summary>
    public static void ReportExisting(this SeedTarget target, SeedFile file, List<string> topics)
    {
        if (topics.Count > 0)
        {
            string names = topics.Count > MaxNamed ? $"{string.Join(", ", topics.GetRange(0, MaxNamed))} and {topics.Count - MaxNamed} more" : string.Join(", ", topics);
            target.Context.Inform($"{file.Path}: no records are loaded into existing topics ({names}). To load a topic again, delete it and restart.");
        }
    }
}
