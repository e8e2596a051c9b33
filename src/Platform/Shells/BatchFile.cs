using System.Text;

namespace Compat.Platform.Shells;

/// <summary>The rules of .bat and .cmd files. cmd.exe interprets their arguments, so the quoting of other programs is unsafe.</summary>
public static class BatchFile
{
    private const string PlainPunctuation = @"-_.:/\@+*?#$";

    // A command line has no escape for %. An empty substring of %cd% keeps the sign from starting a variable's name.
    private const string Percent = "%%cd:~,%";

    /// <summary>The line of a batch file that runs a command with the file's own arguments.</summary>
    /// <param name="command">Words without quotation marks, such as paths.</param>
    /// <param name="folder">The folder of the batch file.</param>
    public static string ForwardingLine(IEnumerable<string> command, string folder) =>
        $"@{string.Join(' ', command.Select(word => QuoteInFile(word, folder)))} %*";

    /// <summary>Windows ignores dots and spaces at the end of a name.</summary>
    internal static bool HasExtension(string path) => Path.GetExtension(path.TrimEnd('.', ' ')).ToLowerInvariant() is ".bat" or ".cmd";

    /// <summary>The arguments of cmd.exe that run a batch file; null if a word has a character that would end the line.</summary>
    internal static string? InterpreterArguments(string path, IEnumerable<string> arguments)
    {
        string line = string.Join(' ', arguments.Select(word => IsPlain(word) ? word : Quote(word)).Prepend(Quote(path)));

        // Substrings need the command extensions, and delayed expansion would replace !name!.
        return line.AsSpan().ContainsAny('\r', '\n', '\0') ? null : $"/d /e:on /v:off /s /c \"{line}\"";
    }

    private static bool IsPlain(string word) =>
        word is [.., not '\\'] && word.All(character => char.IsAsciiLetterOrDigit(character) || PlainPunctuation.Contains(character));

    private static string Quote(string word)
    {
        var quoted = new StringBuilder("\"");
        int backslashes = 0;
        foreach (char character in word)
        {
            if (character == '"')
            {
                // For cmd.exe, \" would end the quotation. The program behind it halves the backslashes before a quotation mark.
                quoted.Append('\\', backslashes).Append('"');
            }

            quoted.Append(character);
            backslashes = character == '\\' ? backslashes + 1 : 0;
        }

        return quoted.Append('\\', backslashes).Append('"').Replace("%", Percent).ToString();
    }

    private static string QuoteInFile(string word, string folder)
    {
        // cmd.exe reads the file in the console's code page. A path from the file's own folder leaves out a user name such as Jörg.
        string path = Ascii.IsValid(word) || !Path.IsPathRooted(word) ? word : Path.GetRelativePath(folder, word);
        string start = Path.IsPathRooted(word) && !Path.IsPathRooted(path) ? "%~dp0" : "";
        return $"\"{start}{path.Replace("%", "%%", StringComparison.Ordinal)}\"";
    }
}
