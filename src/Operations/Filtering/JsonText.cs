using System.Buffers.Text;
using System.Text;

namespace Compat.Operations.Filtering;

/// <summary>
/// Scans JSON without validating it. Malformed records are common in a search, and an exception for each would cost more than the search.
/// </summary>
internal static class JsonText
{
    /// <summary>The position of the next byte that is not white space, a comma or a colon.</summary>
    public static int SkipSeparators(ReadOnlySpan<byte> json, int at)
    {
        while (at < json.Length && json[at] is <= (byte)' ' or (byte)',' or (byte)':')
        {
            at++;
        }

        return at;
    }

    /// <summary>The position after the value that begins at <paramref name="at"/>. It is always greater.</summary>
    public static int SkipValue(ReadOnlySpan<byte> json, int at)
    {
        if (json[at] is not ((byte)'"' or (byte)'{' or (byte)'['))
        {
            at++;
            while (at < json.Length && json[at] is > (byte)' ' and not ((byte)',' or (byte)'}' or (byte)']'))
            {
                at++;
            }

            return at;
        }

        int depth = 0;
        do
        {
            switch (json[at++])
            {
                case (byte)'{' or (byte)'[':
                    depth++;
                    break;
                case (byte)'}' or (byte)']':
                    depth--;
                    break;
                case (byte)'"':
                    at = SkipRestOfString(json, at);
                    break;
            }
        }
        while (depth > 0 && at < json.Length);
        return at;
    }

    /// <summary>A string's content, or any other value as it is.</summary>
    public static ReadOnlySpan<byte> ContentOf(ReadOnlySpan<byte> value) =>
        value is [(byte)'"', .. var content, (byte)'"'] ? Unescape(content) : value;

    /// <summary>Replaces JSON's escapes. What is no escape stays.</summary>
    public static ReadOnlySpan<byte> Unescape(ReadOnlySpan<byte> text) =>
        text.Contains((byte)'\\') ? Unescape(text, new byte[text.Length]) : text;

    /// <inheritdoc cref="Unescape(ReadOnlySpan{byte})"/>
    public static ReadOnlySpan<byte> Unescape(ReadOnlySpan<byte> text, Span<byte> buffer)
    {
        int length = 0;
        for (int slash; (slash = text.IndexOf((byte)'\\')) >= 0;)
        {
            text[..slash].CopyTo(buffer[length..]);
            length += slash;
            text = text[slash..];
            int unit = CodeUnit(text);
            int low = unit is >= 0xD800 and < 0xDC00 ? CodeUnit(text[6..]) : -1;
            bool isPair = low is >= 0xDC00 and < 0xE000;
            if (Rune.TryCreate(isPair ? char.ConvertToUtf32((char)unit, (char)low) : unit, out Rune rune))
            {
                length += rune.EncodeToUtf8(buffer[length..]);
                text = text[(isPair ? 12 : 6)..];
                continue;
            }

            int known = text.Length > 1 ? "\"\\/bfnrt"u8.IndexOf(text[1]) : -1;
            buffer[length++] = known < 0 ? (byte)'\\' : "\"\\/\b\f\n\r\t"u8[known];
            text = text[(known < 0 ? 1 : 2)..];
        }

        text.CopyTo(buffer[length..]);
        return buffer[..(length + text.Length)];
    }

    /// <summary>Compares two decimal numbers exactly, whatever their size; null unless both are numbers.</summary>
    public static int? CompareNumbers(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        if (!TrySplit(ref left, out int sign, out long exponent) || !TrySplit(ref right, out int rightSign, out long rightExponent))
        {
            return null;
        }

        if (sign != rightSign || sign == 0 || exponent != rightExponent)
        {
            return sign != rightSign ? sign.CompareTo(rightSign) : sign * exponent.CompareTo(rightExponent);
        }

        while (!left.IsEmpty || !right.IsEmpty)
        {
            int difference = NextDigit(ref left) - NextDigit(ref right);
            if (difference != 0)
            {
                return sign * difference;
            }
        }

        return 0;
    }

    private static int SkipRestOfString(ReadOnlySpan<byte> json, int at)
    {
        while (at < json.Length && json[at..].IndexOfAny((byte)'"', (byte)'\\') is >= 0 and var found)
        {
            if (json[at + found] == '"')
            {
                return at + found + 1;
            }

            at += found + 2;
        }

        return json.Length;
    }

    private static int CodeUnit(ReadOnlySpan<byte> text)
    {
        if (text is not [(byte)'\\', (byte)'u', _, _, _, _, ..])
        {
            return -1;
        }

        return Utf8Parser.TryParse(text[2..6], out ushort unit, out int read, 'x') && read == 4 ? unit : -1;
    }

    private static int NextDigit(ref ReadOnlySpan<byte> digits)
    {
        digits = digits.TrimStart((byte)'.');
        if (digits.IsEmpty)
        {
            return '0';
        }

        int digit = digits[0];
        digits = digits[1..];
        return digit;
    }

    /// <summary>Reads what follows a number's digits: nothing, or an exponent.</summary>
    private static bool TryReadPower(ReadOnlySpan<byte> suffix, out int power)
    {
        power = 0;
        if (suffix is not [(byte)'e' or (byte)'E', .. var digits])
        {
            return suffix.IsEmpty;
        }

        return Utf8Parser.TryParse(digits, out power, out int read) && read == digits.Length;
    }

    private static int CountDigits(ReadOnlySpan<byte> text)
    {
        int other = text.IndexOfAnyExceptInRange((byte)'0', (byte)'9');
        return other < 0 ? text.Length : other;
    }

    /// <summary>Leaves the digits from the first that is not 0. The number is <c>0.DIGITS</c> times ten to the exponent.</summary>
    private static bool TrySplit(ref ReadOnlySpan<byte> number, out int sign, out long exponent)
    {
        sign = number is [(byte)'-', ..] ? -1 : 1;
        exponent = 0;
        if (number is [(byte)'-' or (byte)'+', ..])
        {
            number = number[1..];
        }

        int point = CountDigits(number);
        int end = point;
        if (number[point..] is [(byte)'.', .. var fraction])
        {
            end += 1 + CountDigits(fraction);
        }

        if (number[..end] is [] or [(byte)'.'] || !TryReadPower(number[end..], out int power))
        {
            return false;
        }

        int first = number[..end].IndexOfAnyExcept((byte)'0', (byte)'.');
        if (first < 0)
        {
            sign = 0;
            return true;
        }

        exponent = (long)power + point - first + (first > point ? 1 : 0);
        number = number[first..end];
        return true;
    }
}
