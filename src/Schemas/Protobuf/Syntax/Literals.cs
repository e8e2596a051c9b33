using System.Globalization;
using System.Text;

namespace Compat.Schemas.Protobuf.Syntax;

/// <summary>The notation of names, integers and strings.</summary>
internal static class Literals
{
    private const string Escaped = "\a\b\f\n\r\t\v\\'\"";
    private const string EscapeLetters = "abfnrtv\\'\"";

    public static bool IsNamePart(char c) => char.IsAsciiLetterOrDigit(c) || c == '_';

    public static bool IsName(ReadOnlySpan<char> text)
    {
        foreach (char c in text)
        {
            if (!IsNamePart(c))
            {
                return false;
            }
        }

        return text.Length > 0 && !char.IsAsciiDigit(text[0]);
    }

    /// <summary>Whether the text is a value that needs no quotes: a name or a number.</summary>
    public static bool IsWord(ReadOnlySpan<char> text) => text.Length > 0 && WordLength(text) == text.Length;

    public static int WordLength(ReadOnlySpan<char> text)
    {
        int length = 0;
        while (length < text.Length
            && (IsNamePart(text[length]) || text[length] is '.' or '-' || (text[length] == '+' && (length == 0 || text[length - 1] is 'e' or 'E'))))
        {
            length++;
        }

        return length;
    }

    /// <summary>Reads a decimal, hexadecimal or octal integer with an optional sign.</summary>
    public static bool TryInteger(ReadOnlySpan<char> text, out bool isNegative, out ulong magnitude)
    {
        isNegative = text is ['-', ..];
        text = text is ['-' or '+', ..] ? text[1..] : text;
        if (text is ['0', 'x' or 'X', ..])
        {
            return ulong.TryParse(text[2..], NumberStyles.AllowHexSpecifier, null, out magnitude);
        }

        if (text is not ['0', _, ..])
        {
            return ulong.TryParse(text, NumberStyles.None, null, out magnitude);
        }

        magnitude = 0;
        foreach (char c in text)
        {
            if (c is < '0' or > '7' || magnitude > ulong.MaxValue / 8)
            {
                return false;
            }

            magnitude = (magnitude * 8) + (uint)(c - '0');
        }

        return true;
    }

    /// <summary>Escapes a string's content as Confluent's registry does.</summary>
    /// <param name="text">The content.</param>
    /// <param name="isBytes">Each character is a byte. Those that are not printable ASCII become octal escapes.</param>
    public static string Escape(string text, bool isBytes = false)
    {
        var escaped = new StringBuilder(text.Length);
        foreach (char c in text)
        {
            int index = Escaped.IndexOf(c);
            _ = index >= 0 ? escaped.Append('\\').Append(EscapeLetters[index])
                : isBytes && c is < ' ' or (> '~' and <= '\xff') ? escaped.Append('\\').Append(c >> 6).Append((c >> 3) & 7).Append(c & 7)
                : escaped.Append(c);
        }

        return escaped.ToString();
    }

    /// <summary>Resolves the escapes in a string's content. Returns null if one is incomplete.</summary>
    public static string? Unescape(ReadOnlySpan<char> text)
    {
        var plain = new StringBuilder(text.Length);
        for (int i = 0; i < text.Length;)
        {
            char c = text[i++];
            if (c != '\\' || i == text.Length)
            {
                plain.Append(c);
                continue;
            }

            c = text[i++];
            int code = c switch
            {
                >= '0' and <= '7' => Digits(text, ref i, i - 1, 8, 1, 3),
                'x' or 'X' => Digits(text, ref i, i, 16, 1, 2),
                'u' => Digits(text, ref i, i, 16, 4, 4),
                'U' => Digits(text, ref i, i, 16, 8, 8),
                _ => EscapeLetters.Contains(c) ? Escaped[EscapeLetters.IndexOf(c)] : c,
            };
            if (code is < 0 or > 0x10FFFF)
            {
                return null;
            }

            _ = code > char.MaxValue ? plain.Append(char.ConvertFromUtf32(code)) : plain.Append((char)code);
        }

        // Half a surrogate pair cannot be stored. The conversion replaces it.
        return Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(plain.ToString()));
    }

    private static int Digits(ReadOnlySpan<char> text, ref int position, int start, int radix, int least, int most)
    {
        int value = 0;
        for (position = start; position < text.Length && position < start + most && char.IsAsciiHexDigit(text[position]); position++)
        {
            int digit = text[position] <= '9' ? text[position] - '0' : (text[position] | 0x20) - 'a' + 10;
            if (digit >= radix)
            {
                break;
            }

            value = unchecked((value * radix) + digit);
        }

        return position - start >= least ? value : -1;
    }
}
