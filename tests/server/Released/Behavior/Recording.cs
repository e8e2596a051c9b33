namespace Compat.Server.Tests.Released.Behavior;

/// <summary>Reads and writes Recording.tsv. Each line has a case's name, a tab and its row.</summary>
internal static class Recording
{
    private const string Header = "case\tresult\tmembers\n";
    private const string NoMembers = "-";

    private static readonly string FilePath = Path.Combine(Paths.SourceFolder(), "Recording.tsv");

    public static string RowOf(Observation observation) =>
        $"{observation.Result}\t{(observation.Members.Length == 0 ? NoMembers : observation.Members)}";

    /// <summary>The rows by case.</summary>
    public static Dictionary<string, string> Read() =>
        File.ReadLines(FilePath).Skip(1).Select(line => line.Split('\t', 2)).ToDictionary(cells => cells[0], cells => cells[1]);

    public static void Write(IEnumerable<KeyValuePair<string, string>> rows) =>
        File.WriteAllText(FilePath, Header + string.Concat(rows.Select(row => $"{row.Key}\t{row.Value}\n").Order(StringComparer.Ordinal)));
}
