using System.Text.Json;

namespace Compat.Tests;

/// <summary>
/// Recorded conversations with Apache Kafka 4.4. They are read from <c>shared/transcripts</c> beside a folder above the project; without them a test is skipped.
/// </summary>
internal static class Recordings
{
    private const string Folder = "shared/transcripts";

    /// <summary>The lines of a recording, without the first, which says how it was made.</summary>
    public static List<JsonElement> Read(string name)
    {
        string? path = Paths.FindAbove($"{Folder}/{name}");
        Assert.SkipWhen(path is null, $"{Folder}/{name} is beside no folder above the tests.");
        return [.. File.ReadLines(path).Skip(1).Select(line => JsonElement.Parse(line))];
    }
}
