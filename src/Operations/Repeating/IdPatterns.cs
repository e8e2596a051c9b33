using System.Text.RegularExpressions;

namespace Compat.Operations.Repeating;

/// <summary>Recognizes the values of <see cref="Placeholders"/> in an application's output.</summary>
public static partial class IdPatterns
{
    /// <summary>The text, followed by the bytes that it may hold as base64, as hexadecimal digits or as an array of numbers.</summary>
    public static string WithEmbedded(string text) => string.Join('\n', EmbeddedBytes.In(text).Prepend(text));

    /// <summary>Matches a value of <c>{id}</c>.</summary>
    [GeneratedRegex(Placeholders.IdPattern, RegexOptions.IgnoreCase)]
    public static partial Regex Id();

    /// <summary>Matches a value of <c>{uuid}</c>.</summary>
    [GeneratedRegex(Placeholders.UuidPattern, RegexOptions.IgnoreCase)]
    public static partial Regex Uuid();

    /// <summary>Matches a value of <c>{number}</c>.</summary>
    [GeneratedRegex(Placeholders.NumberPattern)]
    public static partial Regex Number();
}
