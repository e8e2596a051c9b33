using System.Globalization;
using System.Text;

namespace Compat.Schemas.Serdes;

/// <summary>.NET's JSON writer always escapes some characters that JSON allows, such as emoji. People read decoded records and search them, so these are restored.</summary>
internal static class UnicodeEscapes
{
    private const int EscapeBytes = 6;

    /// <summary>Replaces the escapes of characters beyond ASCII by their UTF-8, in place, and returns the new length.</summary>
    public static int Remove(Span<byte> json)
    {
        if (json.IndexOf("\\u"u8) < 0)
        {
            return json.Length;
        }

        int written = 0;
        for (int read = 0; read < json.Length;)
        {
            char first = CharacterAt(json[read..]);
            if (first >= 0x80 && (Rune.TryCreate(first, out Rune rune) || Rune.TryCreate(first, CharacterAt(json[(read + EscapeBytes)..]), out rune)))
            {
                read += EscapeBytes * rune.Utf16SequenceLength;
                written += rune.EncodeToUtf8(json[written..]);
                continue;
            }

            // The byte after a backslash cannot begin an escape.
            for (int count = json[read] == '\\' ? 2 : 1; count > 0; count--)
            {
                json[written++] = json[read++];
            }
        }

        return written;
    }

    /// <summary>The character of an escape at the start; 0 if there is none.</summary>
    private static char CharacterAt(ReadOnlySpan<byte> json) =>
        json.StartsWith("\\u"u8) ? (char)int.Parse(json[2..EscapeBytes], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture) : '\0';
}
