using System.Globalization;
using System.Text;

namespace Compat.Text;

/// <summary>Quotes text for commands that users paste into dash, bash or zsh. The console's page has the same rules in <c>api.js</c>.</summary>
public static class ShellQuoting
{
    private const string PlainPunctuation = "-_.,:/=@%+";

    /// <summary>Special to printf, or to the history and brace expansion of some versions of bash within a substitution.</summary>
    private const string SpecialInFormat = "\\%'\"!";

    /// <summary>The text as one argument. No argument can hold a NUL, so that character stays in the result for the caller to find.</summary>
    public static string Quote(string text)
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
            return $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";
        }

        // A terminal acts on pasted control characters, and dash lacks $'...'.
        string substitution = $"\"$(printf '{ToFormat(body)}')\"";
        return body.Length == text.Length ? substitution : $"{substitution}'{text[body.Length..]}'";
    }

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
