using System.Globalization;
using System.Text;
using Compat.Platform.Files;
using Compat.Wire.Records;

namespace Compat.Log.Files;

/// <summary>Reads and writes the small files whose first line is a checksum of the rest. Releases up to 0.11.0 wrote them without that line.</summary>
internal static class CheckedFiles
{
    private const string Prefix = "crc32c ";

    /// <summary>The content; null if the file is missing, and empty if it fails its checksum.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static string? ReadText(this LogFile file, IStorage storage, string folder)
    {
        string? text = storage.ReadAllText(Path.Combine(folder, file.Name));
        if (text is null || !text.StartsWith(Prefix, StringComparison.Ordinal))
        {
            // A damaged prefix leaves a line that no reader accepts.
            return text;
        }

        string content = text[(text.IndexOf('\n', StringComparison.Ordinal) + 1)..];
        return text == WithChecksum(content) ? content : "";
    }

    /// <summary>The number in the file; null if the file is missing or damaged.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static long? ReadNumber(this LogFile file, IStorage storage, string folder) =>
        file.ReadText(storage, folder) is [.., '\n'] text && long.TryParse(text, CultureInfo.InvariantCulture, out long number) ? number : null;

    /// <summary>Replaces the file, durably if it <see cref="LogFile.IsFlushed"/>.</summary>
    /// <exception cref="IOException">The device fails or is full.</exception>
    public static void WriteText(this LogFile file, IStorage storage, string folder, string content) =>
        storage.ReplaceAllText(Path.Combine(folder, file.Name), WithChecksum(content), file.IsFlushed);

    /// <inheritdoc cref="WriteText"/>
    public static void WriteNumber(this LogFile file, IStorage storage, string folder, long number) =>
        file.WriteText(storage, folder, string.Create(CultureInfo.InvariantCulture, $"{number}\n"));

    private static string WithChecksum(string content) =>
        string.Create(CultureInfo.InvariantCulture, $"{Prefix}{Crc32C.Compute(Encoding.UTF8.GetBytes(content)):x8}\n{content}");
}
