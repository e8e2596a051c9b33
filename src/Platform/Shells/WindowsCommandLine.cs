using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace Compat.Platform.Shells;

/// <summary>
/// Recovers JSON arguments. Windows PowerShell 5.1 does not escape the quotation marks inside an argument, so the C runtime removes
/// them. The raw command line still has them. Correctly escaped JSON is not valid JSON there, and keeps its meaning.
/// </summary>
public static partial class WindowsCommandLine
{
    /// <summary>The command line of this process, before the C runtime has split it.</summary>
    internal static string Raw => Marshal.PtrToStringUni(GetCommandLine()) ?? "";

    /// <summary>The arguments of this process, with JSON objects and arrays as they were typed.</summary>
    public static string[] RestoreJson(string[] arguments) =>
        OperatingSystem.IsWindows() ? RestoreJson(arguments, Raw) : arguments;

    internal static string[] RestoreJson(string[] arguments, string line)
    {
        // The line begins with the program, or with dotnet and its own arguments.
        List<string> words = Split(line, keepsJson: false);
        int first = words.Count - arguments.Length;
        return words.Skip(first).SequenceEqual(arguments) ? [.. Split(line, keepsJson: true).Skip(first)] : arguments;
    }

    internal static List<string> Split(ReadOnlySpan<char> line, bool keepsJson)
    {
        List<string> words = [];
        for (line = line.TrimStart(" \t"); !line.IsEmpty; line = line.TrimStart(" \t"))
        {
            string? json = keepsJson ? TakeJsonWord(ref line) : null;
            words.Add(json ?? TakeWord(ref line));
        }

        return words;
    }

    /// <summary>Takes a word by the C runtime's rules.</summary>
    private static string TakeWord(ref ReadOnlySpan<char> line)
    {
        var word = new StringBuilder();
        bool isQuoted = false;
        while (!line.IsEmpty && (isQuoted || !IsWordEnd(line)))
        {
            int backslashes = line.Length - line.TrimStart('\\').Length;
            if (line[backslashes..] is not ['"', ..])
            {
                int length = Math.Max(backslashes, 1);
                word.Append(line[..length]);
                line = line[length..];
                continue;
            }

            word.Append('\\', backslashes / 2);
            line = line[(backslashes + 1)..];
            if (backslashes % 2 == 1)
            {
                word.Append('"');
            }
            else if (isQuoted && line is ['"', ..])
            {
                word.Append('"');
                line = line[1..];
            }
            else
            {
                isQuoted = !isQuoted;
            }
        }

        return word.ToString();
    }

    /// <summary>Takes a word whose inner quotation marks all belong to JSON, as in <c>key:{"id":2}</c>; null for another word.</summary>
    private static string? TakeJsonWord(ref ReadOnlySpan<char> line)
    {
        bool isQuoted = line[0] == '"';
        int start = isQuoted ? 1 : 0;
        int end = start;
        while (end < line.Length && line[end] != '"' && (isQuoted || !IsWordEnd(line[end..])))
        {
            int length = line[end] is '{' or '[' ? JsonLength(line[end..]) : 1;
            if (length == 0)
            {
                return null;
            }

            end += length;
        }

        int next = end + start;
        if (next > line.Length || !IsWordEnd(line[next..]) || !line[start..end].Contains('"'))
        {
            return null;
        }

        string word = line[start..end].ToString();
        line = line[next..];
        return word;
    }

    private static bool IsWordEnd(ReadOnlySpan<char> rest) => rest is [] or [' ' or '\t', ..];

    /// <summary>The length of the JSON value at the start of the text; 0 if it is invalid.</summary>
    private static int JsonLength(ReadOnlySpan<char> text)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(text.ToString());
        var reader = new Utf8JsonReader(bytes);
        try
        {
            reader.Read();
            reader.Skip();
            return Encoding.UTF8.GetCharCount(bytes, 0, (int)reader.BytesConsumed);
        }
        catch (JsonException)
        {
            return 0;
        }
    }

    [LibraryImport("kernel32", EntryPoint = "GetCommandLineW")]
    private static partial nint GetCommandLine();
}
