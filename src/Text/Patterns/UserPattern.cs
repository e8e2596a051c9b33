using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.RegularExpressions;

namespace Compat.Text.Patterns;

/// <summary>
/// A regular expression that a user wrote in one of Kafka's dialects. Parsing is cheap; the first match builds the automaton. Thread-safe.
/// </summary>
/// <remarks>
/// Matching runs on .NET's NonBacktracking engine. The backtracking engine takes over for Java's lookarounds and back references, when the automaton exceeds
/// the time limit, and for replacements: NonBacktracking captures differ from Java's in repeated groups such as <c>(a|ab)+</c>.
/// </remarks>
public sealed class UserPattern
{
    private readonly BoundedRegex _replacer;
    private readonly int _groupCount;
    private readonly Dictionary<string, int> _groupNumbers;
    private BoundedRegex[] _matchers;

    private UserPattern(PatternTranslator translator)
    {
        string translated = translator.Translate().Text;
        string whole = $@"\A(?:{translated})\z";
        var backtracking = new BoundedRegex(whole, RegexOptions.None);
        _matchers = translator.NeedsBacktracking ? [backtracking] : [new BoundedRegex(whole, RegexOptions.NonBacktracking), backtracking];
        _replacer = new BoundedRegex(translated, RegexOptions.None);
        _groupCount = translator.GroupCount;
        _groupNumbers = translator.GroupNumbers;
    }

    /// <summary>Parses a pattern.</summary>
    /// <param name="text">The pattern as the user wrote it.</param>
    /// <param name="dialect">Its dialect.</param>
    /// <param name="pattern">The parsed pattern.</param>
    /// <param name="error">Why the pattern is invalid.</param>
    public static bool TryParse(string text, PatternDialect dialect, [NotNullWhen(true)] out UserPattern? pattern, [NotNullWhen(false)] out string? error)
    {
        try
        {
            (pattern, error) = (new UserPattern(new PatternTranslator(text, dialect)), null);
            return true;
        }
        catch (PatternException invalid)
        {
            (pattern, error) = (null, invalid.Message);
            return false;
        }
    }

    /// <summary>Whether the pattern matches the whole input; null if it exceeds the time limit.</summary>
    public bool? Matches(string input)
    {
        BoundedRegex[] matchers = _matchers;
        foreach (BoundedRegex matcher in matchers)
        {
            if (matcher.Run<bool?>(regex => IsMatch(regex, input)) is { } isMatch)
            {
                // The next input starts with the engine that has answered.
                _matchers = matcher == matchers[0] ? matchers : [matcher, matchers[0]];
                return isMatch;
            }
        }

        return null;
    }

    /// <summary>
    /// Replaces every match as Java's <c>replaceAll</c> does: <c>$1</c> and <c>${name}</c> insert groups, and a backslash quotes the next character. As in
    /// Kafka's principal mapping, a number beyond the last group is literal text. With a limit, only so many matches are replaced.
    /// </summary>
    /// <returns>Null if the replacement is invalid, or if the pattern exceeds the time limit.</returns>
    public string? ReplaceAll(string input, string replacement, int limit = -1) =>
        TranslateReplacement(replacement) is { } translated ? _replacer.Run(regex => regex.Replace(input, translated, limit)) : null;

    private static bool IsMatch(Regex regex, string input)
    {
        // If the NonBacktracking engine times out at the last character, it does not throw but ignores that character. So the first run only builds the states.
        if (regex.Options.HasFlag(RegexOptions.NonBacktracking))
        {
            _ = regex.IsMatch(input);
        }

        return regex.IsMatch(input);
    }

    private string? TranslateReplacement(string replacement)
    {
        var result = new StringBuilder();
        for (int position = 0; position < replacement.Length;)
        {
            ReadOnlySpan<char> rest = replacement.AsSpan(position);
            if (rest is ['$', >= '0' and <= '9' and var digit, ..] && digit - '0' <= _groupCount)
            {
                result.Append("${").Append(PatternTranslator.ReadGroupNumber(replacement, ref position, _groupCount)).Append('}');
            }
            else if (rest.StartsWith("${") && rest.IndexOf('}') is > 0 and var end && _groupNumbers.TryGetValue(rest[2..end].ToString(), out int group))
            {
                result.Append("${").Append(group).Append('}');
                position += end + 1;
            }
            else if (rest is ['\\'] || (rest[0] == '$' && !(_groupCount > 0 && rest is [_, >= '0' and <= '9', ..])))
            {
                return null;
            }
            else
            {
                position += rest[0] == '\\' ? 1 : 0;
                char literal = replacement[position++];
                result.Append(literal, literal == '$' ? 2 : 1);
            }
        }

        return result.ToString();
    }
}
