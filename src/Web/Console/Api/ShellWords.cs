namespace Compat.Web.Console.Api;

/// <summary>Command lines for a POSIX shell.</summary>
internal static class ShellWords
{
    public static string Join(IEnumerable<string> words) => string.Join(' ', words.Select(Quote));

    /// <summary>The word as one argument. Control characters are escaped, because a terminal would act on them when the line is pasted.</summary>
    public static string Quote(string word) =>
        word.Length > 0 && word.All(letter => char.IsAsciiLetterOrDigit(letter) || "-_.,:/=@%+".Contains(letter)) ? word
        : !word.Any(char.IsControl) ? $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'"
        : $"$'{string.Concat(word.Select(Escape))}'";

    private static string Escape(char letter) =>
        char.IsControl(letter) ? $@"{(letter < 0x80 ? "" : @"\302")}\{Convert.ToString(letter, 8).PadLeft(3, '0')}" : letter is '\'' or '\\' ? $@"\{letter}" : letter.ToString();
}
