using System.IO.Compression;

namespace Compat.Sequences.Tests;

/// <summary>A folder of recordings has a file for each family, with a line of JSON for each sequence.</summary>
internal static class SequenceFiles
{
    private const string Extension = ".jsonl.gz";

    public static string KafkaFolder => Path.Combine(Paths.Repository, "tests", "sequences", "Recordings");

    public static Sequence[] Read(string folder) => [.. Directory.GetFiles(folder, "*" + Extension).Order(StringComparer.Ordinal).SelectMany(ReadFile)];

    public static void Write(string folder, IEnumerable<Sequence> sequences)
    {
        Directory.CreateDirectory(folder);
        foreach (var family in sequences.GroupBy(sequence => sequence.Family))
        {
            string path = Path.Combine(folder, family.Key + Extension);
            using (StreamWriter writer = new(new GZipStream(File.Create(path + ".new"), CompressionLevel.SmallestSize)))
            {
                writer.Write(string.Concat(family.Select(sequence => $"{Json.Of(sequence)}\n")));
            }

            File.Move(path + ".new", path, overwrite: true);
        }
    }

    private static IEnumerable<Sequence> ReadFile(string path)
    {
        using StreamReader reader = new(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
        while (reader.ReadLine() is { } line)
        {
            yield return Json.Parse(line).To<Sequence>();
        }
    }
}
