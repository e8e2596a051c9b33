using System.Text.Unicode;
using Compat.Wire.Records;

namespace Compat.Operations.Records;

/// <summary>Finds the trace of binary data that was exported as text. rpk and others write U+FFFD for each byte that is not UTF-8.</summary>
public static class LostBytes
{
    private const string Explanation = "has the character U+FFFD. It seems to be binary data that lost bytes as text. "
        + "compat pull copies a topic exactly, and so does an export with base 64.";

    /// <summary>The warning for a record; null if it needs none. It is no error, because real text can have that character.</summary>
    public static string? FindIn(RecordLine record) => FindPart(record) is { } part ? $"The {part} {Explanation}" : null;

    /// <summary>Whether a line ends with a warning of <see cref="FindIn"/>.</summary>
    public static bool IsWarning(string line) => line.EndsWith(Explanation, StringComparison.Ordinal);

    private static string? FindPart(RecordLine record)
    {
        if (HasTrace(record.Key.Bytes))
        {
            return "key";
        }

        if (HasTrace(record.Value.Bytes))
        {
            return "value";
        }

        foreach (RecordHeader header in record.Headers ?? [])
        {
            if (HasTrace(header.Value))
            {
                return $"header {RecordLineReader.Quote(header.Key)}";
            }
        }

        return null;
    }

    // Intact binary data can have these three bytes by chance.
    private static bool HasTrace(ReadOnlyMemory<byte>? part) => part is { } bytes && bytes.Span.IndexOf("\uFFFD"u8) >= 0 && Utf8.IsValid(bytes.Span);
}
