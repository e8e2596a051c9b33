using System.Globalization;
using System.Text;
using Compat.Schemas.Formats;

namespace Compat.Schemas.Json.Loading;

/// <summary>
/// Rewrites the parts of a pattern that .NET reads otherwise than ECMA-262, the dialect of JSON Schema. It also takes the usual extensions of Java, which
/// Confluent's registry accepts. .NET's parser checks the result.
/// </summary>
internal sealed class PatternTranslation
{
    private const string Space = @"\t-\r\p{Z}\uFEFF";
    private const string NotSpace = @"\0-\x08\x0E-\x1F!-\x9F\xA1-\u167F\u1681-\u1FFF\u200B-\u2027\u202A-\u202E\u2030-\u205E\u2060-\u2FFF\u3001-\uFEFE\uFF00-\uFFFF";
    private const string Categories = " L Lu Ll Lt Lm Lo M Mn Mc Me N Nd Nl No Z Zs Zl Zp C Cc Cf Cs Co Cn P Pc Pd Ps Pe Pi Pf Po S Sm Sc Sk So ";

    private readonly StringBuilder _result = new();
    private readonly string _text;
    private readonly bool _isForSyntax;
    private readonly bool _hasUnicodeWords;
    private int _position;

    /// <param name="text">The pattern.</param>
    /// <param name="isForSyntax">True if the result only serves to check the syntax. It then stays short, because it does not spell out classes.</param>
    /// <param name="hasUnicodeWords">Whether <c>\w</c> keeps its meaning in .NET.</param>
    public PatternTranslation(string text, bool isForSyntax, bool hasUnicodeWords = false)
    {
        _text = text;
        _isForSyntax = isForSyntax;
        _hasUnicodeWords = hasUnicodeWords;
        bool hasLineFlags = text.Contains("(?s", StringComparison.Ordinal) || text.Contains("(?m", StringComparison.Ordinal);
        while (_position < text.Length)
        {
            if (Skip("[^]"))
            {
                _result.Append(@"[\s\S]");
            }
            else if (Skip("["))
            {
                ReadClass();
            }
            else if (Skip("(?#"))
            {
                // A comment ends at the first parenthesis, so its text must not be translated into groups.
                _result.Append("(?#");
                _position += Rest.IndexOf(')') is >= 0 and var end ? end : Rest.Length;
            }
            else if (Skip(@"\Q"))
            {
                while (_position < text.Length && !Skip(@"\E"))
                {
                    _result.Append(Escaped(text[_position++]));
                }
            }
            else if (Rest is ['*' or '+' or '?' or '}', '+', ..] && (Rest[0] != '}' || (_position > 0 && text[_position - 1] is ',' or (>= '0' and <= '9'))))
            {
                // A possessive quantifier counts as a greedy one.
                _result.Append(text[_position]);
                _position += 2;
            }
            else
            {
                _result.Append(
                    !hasLineFlags && Skip("$") ? @"\z"
                    : !hasLineFlags && !isForSyntax && Skip(".") ? @"(?:[^\n\r\u2028\u2029\uD800-\uDBFF]|[\uD800-\uDBFF][\uDC00-\uDFFF])"
                    : Skip(@"\R") ? @"(?:\r\n|[\n-\r\x85\u2028\u2029])"
                    : ReadNamedClass() is { } ranges ? $"[{ranges}]"
                    : ReadCodePoint() is >= 0 and var code ? (code > char.MaxValue ? $"(?:{char.ConvertFromUtf32(code)})" : Escaped(code))
                    : ReadVerbatim());
            }
        }
    }

    public string Result => _result.ToString();

    /// <summary>Names a part that is valid but has no equivalent in .NET.</summary>
    public string? Unsupported { get; private set; }

    private ReadOnlySpan<char> Rest => _text.AsSpan(_position);

    private static string Escaped(int unit) => @"\u" + unit.ToString("X4", CultureInfo.InvariantCulture);

    private void ReadClass()
    {
        _result.Append(Skip("^") ? "[^" : "[");

        // A leading bracket stands for itself, as in Java. .NET must see the same end, or it reads "-[" as a nested class, by recursion.
        int start = _position;
        while (_position < _text.Length)
        {
            if (_position > start && Skip("]"))
            {
                _result.Append(']');
                return;
            }

            if (ReadNamedClass() is { } ranges)
            {
                _result.Append(ranges);
                continue;
            }

            string first = ReadClassCharacter();
            if (Rest is not ['-', not ']', ..] || Rest is [_, '\\', 'd' or 'D' or 'w' or 'W' or 's' or 'S' or 'p' or 'P', ..])
            {
                _result.Append(first.Length > 0 ? first : @"\uD800-\uDFFF");
                continue;
            }

            // .NET's classes hold UTF-16 units, so one that names a character above U+FFFF takes all surrogates.
            _position++;
            string last = ReadClassCharacter();
            _result.Append(first.Length == 0 ? @"\uD800-\uDFFF" : last.Length == 0 ? first + @"-\uFFFF\uD800-\uDFFF" : first + "-" + last);
        }
    }

    /// <summary>Reads one character of a class; empty if it is above U+FFFF.</summary>
    private string ReadClassCharacter()
    {
        if (ReadCodePoint() is >= 0 and var code)
        {
            return code > char.MaxValue ? "" : Escaped(code);
        }

        return Rest[0] is '[' or ']' or '-' or '^' ? Escaped(_text[_position++]) : ReadVerbatim();
    }

    private string ReadVerbatim()
    {
        int length = Rest is ['\\', 'c', _, ..] ? 3 : Rest is ['\\', _, ..] ? 2 : 1;
        return _text.Substring((_position += length) - length, length);
    }

    /// <summary>Reads a character that needs another spelling; -1 if none is next.</summary>
    private int ReadCodePoint()
    {
        if (Rest is [>= '\uD800' and <= '\uDBFF' and var high, >= '\uDC00' and <= '\uDFFF' and var low, ..])
        {
            _position += 2;
            return char.ConvertToUtf32(high, low);
        }

        if (Rest is ['\\', '_' or '-' or (> '\x7F' and < '\uD800'), ..])
        {
            return _text[(_position += 2) - 1];
        }

        int code = Rest is ['\\', 'u' or 'x', '{', ..] ? ReadHex(3, Rest[..Math.Min(Rest.Length, 12)].IndexOf('}') - 3, 1)
            : Rest is ['\\', 'x', ..] ? ReadHex(2, 2, 0)
            : Rest is ['\\', 'u', ..] ? ReadHex(2, 4, 0)
            : -1;
        return code is >= 0xD800 and <= 0xDBFF && Rest is ['\\', 'u', 'd' or 'D', (>= 'c' and <= 'f') or (>= 'C' and <= 'F'), ..] && ReadHex(2, 4, 0) is >= 0 and var second
            ? char.ConvertToUtf32((char)code, (char)second)
            : code;
    }

    private int ReadHex(int before, int digits, int after)
    {
        // TryParse ignores NUL characters at the end.
        if (digits <= 0 || Rest.Length < before + digits || Rest[before + digits - 1] == '\0'
            || !int.TryParse(Rest.Slice(before, digits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out int code) || code is < 0 or > 0x10FFFF)
        {
            return -1;
        }

        _position += before + digits + after;
        return code;
    }

    /// <summary>Reads a class such as <c>\d</c> or <c>\p{Lu}</c>, and returns what stands for it between brackets; null if none is next.</summary>
    private string? ReadNamedClass()
    {
        if (Rest is ['\\', 'p' or 'P', _, ..])
        {
            int end = Rest[2] == '{' ? Rest[..Math.Min(Rest.Length, 100)].IndexOf('}') : 2;
            if (end < 0)
            {
                return null;
            }

            string ranges = Property(Rest[2..(end + 1)].Trim("{}").ToString(), Rest[1]);
            _position += end + 1;
            return ranges;
        }

        string? named = Rest switch
        {
            ['\\', 'd', ..] => "0-9",
            ['\\', 'D', ..] => @"\0-/:-\uFFFF",
            ['\\', 'w', ..] => _hasUnicodeWords ? @"\w" : "0-9A-Z_a-z",
            ['\\', 'W', ..] => @"\0-/:-@\[-\^`{-\uFFFF",
            ['\\', 's', ..] => Space,
            ['\\', 'S', ..] => _isForSyntax ? @"\S" : NotSpace,
            ['\\', 'h', ..] => @"\t\p{Zs}",
            _ => null,
        };
        _position += named is null ? 0 : 2;
        return named;
    }

    private string Property(string name, char letter)
    {
        string category = (name.StartsWith("Is", StringComparison.Ordinal) ? name[2..] : name[(name.IndexOf('=') + 1)..]) switch
        {
            "Letter" or "Alphabetic" => "L",
            "Uppercase_Letter" or "Uppercase" => "Lu",
            "Lowercase_Letter" or "Lowercase" => "Ll",
            "Number" => "N",
            "Decimal_Number" or "digit" => "Nd",
            "Mark" => "M",
            "Punctuation" => "P",
            "Symbol" => "S",
            var other => other,
        };
        string? ascii = letter == 'P' ? null : name switch
        {
            "Alpha" => "A-Za-z",
            "Alnum" => "0-9A-Za-z",
            "ASCII" => @"\0-\x7F",
            "Blank" => @" \t",
            "Digit" => "0-9",
            "Graph" => "!-~",
            "Lower" => "a-z",
            "Print" => " -~",
            "Punct" => @"!-/:-@\[-`{-~",
            "Space" => @" \t-\r",
            "Upper" => "A-Z",
            "XDigit" => "0-9A-Fa-f",
            _ => null,
        };
        if (ascii is null && (category.Contains(' ') || !Categories.Contains($" {category} ", StringComparison.Ordinal)))
        {
            Unsupported = $"The class \\{letter}{{{SchemaJson.Printable(name, 100)}}} is not supported. List its characters in brackets instead.";
            category = "L";
        }

        return ascii ?? $@"\{letter}{{{category}}}";
    }

    private bool Skip(string expected)
    {
        bool isNext = Rest.StartsWith(expected);
        _position += isNext ? expected.Length : 0;
        return isNext;
    }
}
