namespace Compat.Platform.Processes;

/// <summary>Expands a path as a shell would, for paths that did not pass through one.</summary>
/// <param name="Home">The user's home directory; empty if there is none.</param>
/// <param name="Exists">Whether a file or directory exists.</param>
public sealed record UserPaths(string Home, Func<string, bool> Exists)
{
    /// <summary>The path without surrounding quotes, and with the home directory for a leading <c>~</c> or <c>$HOME</c>.</summary>
    public string Expand(string path)
    {
        string bare = Unquote(path);
        int end = bare.AsSpan().IndexOfAny('/', Path.DirectorySeparatorChar) is >= 0 and var slash ? slash : bare.Length;
        return Home.Length > 0 && bare[..end] is "~" or "$HOME" or "${HOME}" ? Home + bare[end..] : bare;
    }

    /// <summary>The path itself if it exists, and otherwise its expansion. cmd.exe and PowerShell 5.1 do not expand <c>~</c>.</summary>
    public string Resolve(string path) => Exists(path) ? path : Expand(path);

    /// <summary>The text inside a pair of quotes that surrounds all of it, or else the text itself.</summary>
    public static string Unquote(string text) => text is ['"' or '\'', _, ..] && text.IndexOf(text[0], 1) == text.Length - 1 ? text[1..^1] : text;
}
