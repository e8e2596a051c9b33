using System.Globalization;
using System.Text;
using Compat.Platform.Files;

namespace Compat.Log.Checkpoints;

/// <summary>
/// The text format of Kafka's checkpoint files: a line with version 0, a line with the entry count, and one line per entry with
/// space-separated fields. A write replaces the whole file.
/// </summary>
internal static class CheckpointFile
{
    private const string Version = "0";

    /// <summary>The text of a checkpoint.</summary>
    public static string Text<T>(IReadOnlyCollection<T> entries, Func<T, string> format)
    {
        StringBuilder text = new();
        text.Append(Version).Append('\n').Append(CultureInfo.InvariantCulture, $"{entries.Count}").Append('\n');
        foreach (T entry in entries)
        {
            text.Append(format(entry)).Append('\n');
        }

        return text.ToString();
    }

    /// <summary>Reads the entries; null if the file is missing, incomplete or of another version. An empty file has no entries.</summary>
    public static List<T>? Read<T>(IStorage storage, string path, Func<string[], T?> parse)
        where T : struct => storage.ReadAllText(path) is { } text ? Parse(text, parse) : null;

    /// <summary>Like <see cref="Read"/>, for the text of a file.</summary>
    public static List<T>? Parse<T>(string text, Func<string[], T?> parse)
        where T : struct
    {
        string[] lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (lines.Length < 2)
        {
            return lines.Length == 0 || lines[0] == Version ? [] : null;
        }

        if (lines[0] != Version || !int.TryParse(lines[1], CultureInfo.InvariantCulture, out int count) || count != lines.Length - 2)
        {
            return null;
        }

        List<T> entries = new(count);
        foreach (string line in lines.AsSpan(2))
        {
            if (parse(line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)) is not { } entry)
            {
                return null;
            }

            entries.Add(entry);
        }

        return entries;
    }
}
