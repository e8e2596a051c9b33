namespace Compat.Web.Console.Connect;

/// <summary>Puts a text into a program so that it arrives as it is.</summary>
public static class SourceText
{
    /// <summary>A string literal of C#, Java, Python, JavaScript, Go, Rust and C++.</summary>
    public static string Quoted(string text) => $"\"{WithBackslashes(text, '"')}\"";

    /// <summary>Escapes backslashes and one kind of quotation mark.</summary>
    public static string WithBackslashes(string text, char quote) =>
        text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace($"{quote}", $"\\{quote}", StringComparison.Ordinal);
}
