namespace Compat.Platform.Shells;

/// <summary>cmd.exe, which also runs npm's scripts, passes single quotes on as text, and splits the text between them at spaces.</summary>
public static class SingleQuotes
{
    /// <summary>A warning if this process runs on Windows and an argument still has its single quotes; otherwise null.</summary>
    public static string? FindWarning(string[] arguments) =>
        OperatingSystem.IsWindows() ? FindWarning(arguments, WindowsCommandLine.Raw) : null;

    /// <summary>The text between a word's single quotes, or the word itself.</summary>
    public static string Remove(string word) => word is ['\'', .. var text, '\''] ? text : word;

    internal static string? FindWarning(string[] arguments, string line)
    {
        for (int index = 0; index < arguments.Length; index++)
        {
            string word = arguments[index];
            bool opens = word.StartsWith('\'') || word.Contains("='", StringComparison.Ordinal);
            bool isInDoubleQuotes = line.Contains($"\"{word.Split('"')[0]}", StringComparison.Ordinal);

            // --env removes them, because they cannot be meant as a part of a variable's name.
            bool isRemoved = index > 0 && arguments[index - 1] == "--env" && Remove(word) != word;
            if (opens && !isInDoubleQuotes && !isRemoved && arguments.Skip(index).Any(later => later.EndsWith('\'')))
            {
                // The argument may be a password, so the warning has only its position.
                return $"warning: the single quotes of argument {index + 1} are part of its text, because cmd.exe does not remove them. Use double quotes.";
            }
        }

        return null;
    }
}
