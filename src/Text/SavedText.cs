using System.Text;

namespace Compat.Text;

/// <summary>Text in a file that a user has saved.</summary>
public static class SavedText
{
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    // Recognized by their byte-order marks. UTF-32 comes before UTF-16, whose mark is a prefix of its own.
    private static readonly Encoding[] Marked = [Encoding.UTF8, Encoding.UTF32, Encoding.Unicode, Encoding.BigEndianUnicode];

    /// <summary>
    /// Decodes a file by its byte-order mark, which Windows editors write, or else as UTF-8. Invalid UTF-8 is decoded as Latin-1,
    /// the encoding that Java uses for properties files.
    /// </summary>
    public static string Decode(ReadOnlySpan<byte> content)
    {
        foreach (Encoding encoding in Marked)
        {
            if (content.StartsWith(encoding.Preamble))
            {
                return encoding.GetString(content[encoding.Preamble.Length..]);
            }
        }

        // UTF-16 without a mark: the first character of such a file is ASCII, so one of its two bytes is 0.
        if (content is [0, not 0, ..] or [not 0, 0, ..])
        {
            return (content[0] == 0 ? Encoding.BigEndianUnicode : Encoding.Unicode).GetString(content);
        }

        try
        {
            return StrictUtf8.GetString(content);
        }
        catch (DecoderFallbackException)
        {
            return Encoding.Latin1.GetString(content);
        }
    }
}
