using System.Text;

namespace Compat.Operations.States;

/// <summary>A file is damaged, or this release cannot read it. The message is one line without the file's name.</summary>
public sealed class StateFileException(string message) : IOException(message)
{
    private const int MaxQuoted = 300;

    /// <summary>Text from a file for a message: short, in quotes, and without control characters.</summary>
    internal static string Quote(string text)
    {
        var quoted = new StringBuilder("\"");
        foreach (char next in text.AsSpan(0, Math.Min(text.Length, MaxQuoted)))
        {
            quoted.Append(char.IsControl(next) || char.IsSurrogate(next) ? '?' : next);
        }

        return quoted.Append(text.Length > MaxQuoted ? "...\"" : "\"").ToString();
    }
}
