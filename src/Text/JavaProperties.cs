using System.Globalization;
using System.Text;

namespace Compat.Text;

/// <summary>
/// The format of <c>java.util.Properties</c>: comments, continued lines, escapes, and <c>=</c>, <c>:</c> or white space between name and value. Unlike in
/// Java, a value that begins with a drive letter is a literal Windows path. Java would read <c>C:\temp</c> as <c>C:</c>, a tab and <c>emp</c>.
/// </summary>
public static class JavaProperties
{
    private static readonly string[] LineEnds = ["\r\n", "\n", "\r"];

    /// <summary>The entries in order, each with its first line number. If a name repeats, the last entry applies.</summary>
    /// <exception cref="FormatException">An escape is malformed; the message names its line.</exception>
    public static IEnumerable<(int Line, string Name, string Value)> Read(string text)
    {
        foreach ((int number, string line) in LogicalLines(text))
        {
            (string name, string value) = Split(line);
            yield return (number, Unescape(name, number), IsTypedPath(value) ? value : Unescape(value, number));
        }
    }

    /// <summary>Formats one line per property, escaped so that Java reads it the same in any encoding.</summary>
    public static string Format(IEnumerable<KeyValuePair<string, string>> properties)
    {
        StringBuilder text = new();
        foreach ((string name, string value) in properties)
        {
            AppendEscaped(text, name, isName: true);
            text.Append('=');
            AppendEscaped(text, value, isName: false);
            text.Append('\n');
        }

        return text.ToString();
    }

    /// <summary>Lines with their continuations, without comments and blank lines.</summary>
    private static IEnumerable<(int Number, string Line)> LogicalLines(string text)
    {
        // Only these end a line. A form feed is white space, and U+0085 is more often a character of a legacy code page than a line break.
        string[] lines = text.Split(LineEnds, StringSplitOptions.None);
        for (int i = 0; i < lines.Length; i++)
        {
            string line = lines[i].TrimStart(' ', '\t', '\f');
            int number = i + 1;
            if (line.Length == 0 || line[0] is '#' or '!')
            {
                continue;
            }

            while (IsContinued(line) && !IsTypedPath(Split(line).Value))
            {
                string next = i + 1 < lines.Length ? lines[++i].TrimStart(' ', '\t', '\f') : string.Empty;
                line = line[..^1] + next;
            }

            yield return (number, line);
        }
    }

    /// <summary>A line continues if it ends with an unescaped backslash.</summary>
    private static bool IsContinued(string line) => (line.Length - line.TrimEnd('\\').Length) % 2 == 1;

    // A doubled backslash means that the path is escaped.
    private static bool IsTypedPath(string value) =>
        value.TrimStart('"', '\'') is [var drive, ':', '\\', ..] and not [_, _, _, '\\', ..] && char.IsAsciiLetter(drive);

    private static (string Name, string Value) Split(string line)
    {
        int end = EndOfName(line);
        string value = line[end..].TrimStart(' ', '\t', '\f');
        return (line[..end], value.Length > 0 && value[0] is '=' or ':' ? value[1..].TrimStart(' ', '\t', '\f') : value);
    }

    private static int EndOfName(string line)
    {
        int end = 0;
        while (end < line.Length && line[end] is not ('=' or ':' or ' ' or '\t' or '\f'))
        {
            end += line[end] == '\\' ? 2 : 1;
        }

        return Math.Min(end, line.Length);
    }

    private static string Unescape(string text, int line)
    {
        if (!text.Contains('\\', StringComparison.Ordinal))
        {
            return text;
        }

        StringBuilder result = new(text.Length);
        for (int i = 0; i < text.Length; i++)
        {
            if (text[i] != '\\' || ++i == text.Length)
            {
                result.Append(i < text.Length ? text[i] : string.Empty);
                continue;
            }

            result.Append(text[i] == 'u' ? CodeUnit(text, ref i, line) : Escaped(text[i]));
        }

        return result.ToString();
    }

    private static char Escaped(char c) => c switch
    {
        't' => '\t',
        'n' => '\n',
        'r' => '\r',
        'f' => '\f',
        _ => c,
    };

    private static char CodeUnit(string text, ref int i, int line)
    {
        if (i + 4 >= text.Length
            || !ushort.TryParse(text.AsSpan(i + 1, 4), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ushort unit))
        {
            throw new FormatException($@"Malformed \uxxxx escape on line {line}");
        }

        i += 4;
        return (char)unit;
    }

    private static void AppendEscaped(StringBuilder result, string text, bool isName)
    {
        for (int index = 0; index < text.Length; index++)
        {
            char c = text[index];
            if (c is < ' ' or > '~')
            {
                result.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:X4}");
                continue;
            }

            if (c is '=' or ':' or '#' or '!' or '\\' || (c == ' ' && (isName || index == 0)))
            {
                result.Append('\\');
            }

            result.Append(c);
        }
    }
}
