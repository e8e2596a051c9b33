using System.Text;

namespace Compat.Platform;

/// <summary>Text in a file that a user has saved.</summary>
public static class SavedText
{
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    // By what a file begins with. The mark of UTF-32 begins with that of UTF-16.
    private static readonly Encoding[] Marked = [Encoding.UTF8, Encoding.UTF32, Encoding.Unicode, Encoding.BigEndianUnicode];

    /// <summary>
    /// The text of a file: by its byte-order mark, which Windows' editors write, or else UTF-8. What is not valid UTF-8 is Latin-1, as which Java reads
    /// every file of properties.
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
