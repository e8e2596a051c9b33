using System.Runtime.CompilerServices;
using System.Text;

namespace Compat.Testing.Records;

/// <summary>Converts header values to text and back. The text of a binary value keeps its bytes, in whatever list a test puts it.</summary>
internal static class HeaderText
{
    // An entry belongs to one string object and ends with it, so clusters share nothing through this table.
    private static readonly ConditionalWeakTable<string, byte[]> Originals = [];

    public static string? Decode(ReadOnlyMemory<byte>? value)
    {
        if (value is not { } bytes)
        {
            return null;
        }

        string text = Encoding.UTF8.GetString(bytes.Span);
        if (text.Contains('\uFFFD', StringComparison.Ordinal))
        {
            Originals.AddOrUpdate(text, bytes.ToArray());
        }

        return text;
    }

    public static byte[]? Encode(string? text)
    {
        if (text is null)
        {
            return null;
        }

        return Originals.TryGetValue(text, out byte[]? original) ? original : Encoding.UTF8.GetBytes(text);
    }

    /// <summary>Whether the text has replacement characters whose original bytes are unknown.</summary>
    public static bool HasLostBytes(string? text) =>
        text is not null && text.Contains('\uFFFD', StringComparison.Ordinal) && !Originals.TryGetValue(text, out _);
}
