namespace Compat.Server.Tests.Released.Behavior;

/// <summary>Reads and writes the tables of this folder. Each has a header line, and tabs between its columns.</summary>
internal static class BehaviorFiles
{
    private const string Empty = "-";

    public static BehaviorRules ReadRules() => new(
        Directory.GetFiles(PathOf("Recordings"), "*.tsv").Select(path => Version.Parse(Path.GetFileNameWithoutExtension(path))).ToDictionary(release => release, ReadRecording),
        [.. ReadRows(PathOf("Corrections.tsv"), columns: 5).Select(row => new Correction(row[0], Version.Parse(row[1]), row[2], row[3], row[4]))],
        ReadRows(PathOf("Conflicts.tsv"), columns: 2).ToDictionary(row => row[0], row => row[1]));

    /// <summary>The justification of each row in VERSIONS.md, by VERSION SUBJECT.</summary>
    public static Dictionary<string, (string Mark, string Test)> ReadVersionRows() =>
        ReadRows(PathOf("VersionRows.tsv"), columns: 4).ToDictionary(row => $"{row[0]} {row[1]}", row => (row[2], row[3]));

    public static Dictionary<string, Observation> ReadRecording(Version release) =>
        File.Exists(PathOf(release)) ? ReadRows(PathOf(release), columns: 3).ToDictionary(row => row[0], row => new Observation(row[1], row[2])) : [];

    public static void AddToRecording(Version release, IEnumerable<KeyValuePair<string, Observation>> added)
    {
        IEnumerable<string> rows = ReadRecording(release).Concat(added)
            .Select(row => $"{row.Key}\t{row.Value.Result}\t{(row.Value.Members.Length == 0 ? Empty : row.Value.Members)}\n");
        File.WriteAllText(PathOf(release), "case\tresult\tmembers\n" + string.Concat(rows.Order(StringComparer.Ordinal)));
    }

    private static string PathOf(Version release) => PathOf(Path.Combine("Recordings", $"{release}.tsv"));

    private static string PathOf(string name) => Path.Combine(Paths.SourceFolder(), name);

    private static IEnumerable<string[]> ReadRows(string path, int columns)
    {
        foreach (string line in File.ReadLines(path).Skip(1))
        {
            string[] cells = line.Split('\t');
            Assert.True(cells.Length == columns, $"{path} needs {columns} columns with tabs between them: {line}");
            yield return Array.ConvertAll(cells, cell => cell == Empty ? "" : cell);
        }
    }
}
