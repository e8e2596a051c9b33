using System.Globalization;
using System.Text;

namespace Compat.Platform.Shells;

/// <summary>Quotes text for each shell. The console's page has the rules of <see cref="ForSh"/> in <c>api.js</c>.</summary>
public static class ShellQuoting
{
    private const string PlainPunctuation = "-_.,:/=@%+";
    private const string PlainOnWindows = @"-_.:/=+\";

    /// <summary>Special to printf, or to the history and brace expansion of some versions of bash within a substitution.</summary>
    private const string SpecialInFormat = "\\%'\"!";

    /// <summary>One argument to paste into dash, bash or zsh. No argument can hold a NUL, so that character stays in the result for the caller to find.</summary>
    public static string ForSh(string text)
    {
        // zsh replaces =name with the path of that program.
        if (text.Length > 0 && text[0] != '=' && text.All(IsPlain))
        {
            return text;
        }

        // A substitution drops line breaks at its end, so those stand in quotes.
        string body = text.TrimEnd('\n');
        if (!body.Any(IsInvisible))
        {
            return ForShScript(text);
        }

        // A terminal acts on pasted control characters, and dash lacks $'...'.
        string substitution = $"\"$(printf '{ToFormat(body)}')\"";
        return body.Length == text.Length ? substitution : $"{substitution}'{text[body.Length..]}'";
    }

    /// <summary>One word in a script for sh, bash or zsh.</summary>
    public static string ForShScript(string text) => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    /// <summary>One word for fish, which has escapes inside single quotes.</summary>
    public static string ForFish(string text) => ForShScript(text.Replace(@"\", @"\\", StringComparison.Ordinal));

    /// <summary>
    /// One argument to paste into PowerShell. cmd.exe reads it the same unless it needs an escape, and never as a second command.
    /// Single quotes would mean nothing to cmd.exe.
    /// </summary>
    public static string ForWindows(string text)
    {
        // PowerShell splits -Dname.part=1 into two arguments.
        bool isSplit = text is ['-', not '-', ..] && text.AsSpan().ContainsAny('.', ':');
        bool isPlain = text.Length > 0 && text.All(character => char.IsAsciiLetterOrDigit(character) || PlainOnWindows.Contains(character));
        return isPlain && !isSplit ? text : $"\"{string.Concat(text.Select(EscapeForPowerShell))}\"";
    }

    /// <summary>A string in a PowerShell script. It is ASCII, because PowerShell decodes a program's output with the code page.</summary>
    public static string ForPowerShellScript(string text) =>
        $"\"{string.Concat(text.Select(character => char.IsAscii(character) ? EscapeForPowerShell(character) : ByCode(character)))}\"";

    private static string EscapeForPowerShell(char character) => character switch
    {
        '"' => "\"\"",

        // Typographic quotation marks end a string too.
        '$' or '`' or '\u201C' or '\u201D' or '\u201E' => $"`{character}",

        // cmd.exe expands variables inside quotes.
        _ when character == '%' || IsInvisible(character) => ByCode(character),
        _ => character.ToString(),
    };

    private static string ByCode(char character) => $"$([char]{(int)character})";

    private static bool IsPlain(char character) => char.IsAsciiLetterOrDigit(character) || PlainPunctuation.Contains(character);

    private static bool IsInvisible(char character) =>
        character != '\0' && char.GetUnicodeCategory(character) is UnicodeCategory.Control or UnicodeCategory.Format;

    private static string ToFormat(string text)
    {
        var format = new StringBuilder();
        foreach (char character in text)
        {
            bool startsOption = character == '-' && format.Length == 0;
            if (character == '\n')
            {
                format.Append(@"\n");
            }
            else if (startsOption || IsInvisible(character) || SpecialInFormat.Contains(character))
            {
                foreach (byte value in Encoding.UTF8.GetBytes(character.ToString()))
                {
                    format.Append('\\').Append(Convert.ToString(value, 8).PadLeft(3, '0'));
                }
            }
            else
            {
                format.Append(character);
            }
        }

        return format.ToString();
    }
}
