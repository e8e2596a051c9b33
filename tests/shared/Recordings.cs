using System.Text.Json;

namespace Compat.Tests;

/// <summary>
/// Apache Kafka 4.4's schemas and recorded responses, from the folder that COMPAT_RECORDINGS names. They are not part of the repository,
/// so a test that reads them has the trait Needs=Recordings.
/// </summary>
internal static class Recordings
{
    private const string Variable = "COMPAT_RECORDINGS";

    /// <summary>The path of a file or folder. The test is skipped without the variable, and fails if the path does not exist.</summary>
    public static string PathOf(string name)
    {
        string folder = Environment.GetEnvironmentVariable(Variable) ?? "";
        Assert.SkipWhen(folder.Length == 0, $"Set {Variable} to a folder with recordings of Apache Kafka.");
        string path = Path.GetFullPath(Path.Combine(folder, name), Paths.Repository);
        Assert.True(Path.Exists(path), $"{path} does not exist. Check {Variable}.");
        return path;
    }

    /// <summary>The lines of a transcript, without the first, which says how it was made.</summary>
    public static List<JsonElement> Read(string name) =>
        [.. File.ReadLines(PathOf($"transcripts/{name}")).Skip(1).Select(line => JsonElement.Parse(line))];
}
