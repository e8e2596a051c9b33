using System.Text;

namespace Compat.Text;

/// <summary>Text that a user has saved. It is UTF-8, unless a byte order mark names another encoding. Invalid bytes are never replaced.</summary>
public static class SavedText
{
    /// <summary>The reason for refusing text of which <see cref="IsUnmarkedUtf16"/> is true.</summary>
    public const string UnmarkedUtf16 = "The text has zero bytes, like UTF-16 without a byte order mark. Save the file as UTF-8.";

    /// <summary>The reason for refusing text that contradicts a mark of UTF-16 or UTF-32.</summary>
    public const string InvalidAfterMark = "The text begins as UTF-16 or UTF-32, but has invalid bytes later. Save the file as UTF-8.";

    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    // StreamReader detects these marks too, but then replaces invalid bytes. UTF-32 comes before UTF-16, whose mark is a prefix of its own.
    private static readonly Encoding[] Marked =
    [
        StrictUtf8,
        new UTF32Encoding(bigEndian: false, byteOrderMark: true, throwOnInvalidCharacters: true),
        new UnicodeEncoding(bigEndian: false, byteOrderMark: true, throwOnInvalidBytes: true),
        new UnicodeEncoding(bigEndian: true, byteOrderMark: true, throwOnInvalidBytes: true),
    ];

    /// <summary>The text of a file, without its mark.</summary>
    /// <param name="content">The file's bytes.</param>
    /// <param name="file">Its name in messages.</param>
    /// <exception cref="IOException">The bytes are no such text; the message is one line for the user.</exception>
    public static string Decode(ReadOnlySpan<byte> content, string file)
    {
        if (IsUnmarkedUtf16(content))
        {
            throw new IOException($"{file}: {UnmarkedUtf16}");
        }

        Encoding? marked = EncodingOfMark(content);
        ReadOnlySpan<byte> text = content[(marked?.Preamble.Length ?? 0)..];
        try
        {
            return (marked ?? StrictUtf8).GetString(text);
        }
        catch (DecoderFallbackException e) when (marked is null or UTF8Encoding)
        {
            int line = text[..e.Index].Count((byte)'\n') + 1;
            throw new IOException($"{file}: Line {line} has bytes that are not UTF-8, as in Windows-1252. Save the file as UTF-8.", e);
        }
        catch (DecoderFallbackException e)
        {
            throw new IOException($"{file}: {InvalidAfterMark}", e);
        }
    }

    /// <summary>Like <see cref="Decode"/>, but a properties file without a mark may also be Latin-1, in which Java writes it.</summary>
    /// <exception cref="IOException">The bytes are no such text; the message is one line for the user.</exception>
    public static string DecodeProperties(ReadOnlySpan<byte> content, string file)
    {
        bool isLatin1 = EncodingOfMark(content) is null && !IsUnmarkedUtf16(content) && !System.Text.Unicode.Utf8.IsValid(content);
        return isLatin1 ? Encoding.Latin1.GetString(content) : Decode(content, file);
    }

    /// <summary>The encoding whose mark the bytes begin with; null if they have none. It throws for invalid bytes.</summary>
    public static Encoding? EncodingOfMark(ReadOnlySpan<byte> start)
    {
        foreach (Encoding encoding in Marked)
        {
            if (start.StartsWith(encoding.Preamble))
            {
                return encoding;
            }
        }

        return null;
    }

    /// <summary>Whether further bytes can still complete a mark.</summary>
    public static bool IsPartOfMark(ReadOnlySpan<byte> start)
    {
        foreach (Encoding encoding in Marked)
        {
            if (start.Length < encoding.Preamble.Length && encoding.Preamble.StartsWith(start))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The length of the mark before text that can only be UTF-8 and stays in bytes; 0 if it has none.</summary>
    public static int LengthOfUtf8Mark(ReadOnlySpan<byte> text) => text.StartsWith(StrictUtf8.Preamble) ? StrictUtf8.Preamble.Length : 0;

    /// <summary>Whether one of the first two bytes is zero. ASCII characters in UTF-16 would otherwise pass as valid UTF-8.</summary>
    public static bool IsUnmarkedUtf16(ReadOnlySpan<byte> start) => start is [0, not 0, ..] or [not 0, 0, ..];
}
