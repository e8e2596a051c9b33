using Compat.Platform.Shells;

namespace Compat.Web.Console.Api;

/// <summary>Command lines for a POSIX shell.</summary>
internal static class ShellWords
{
    public static string Join(IEnumerable<string> words) => string.Join(' ', words.Select(Quote));

    public static string Quote(string word) => ShellQuoting.ForSh(word);

    /// <summary>An option with a user's text. The equals sign keeps a text that begins with a dash from being read as an option.</summary>
    public static string[] Option(string name, string value) => value.StartsWith('-') ? [$"{name}={value}"] : [name, value];

    /// <summary>False for a line with a NUL. A shell drops that character, so the command would act on another name.</summary>
    public static bool CanRun(string? line) => line is not null && !line.Contains('\0');
}
