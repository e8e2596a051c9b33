using System.Globalization;

namespace Compat.Text.Patterns;

/// <summary>
/// Validates a pattern in one of Kafka's dialects and translates it to .NET's. The result spells out every character class and flag, so that none of
/// .NET's own rules for them applies. This part reads alternatives, groups and repetitions.
/// </summary>
internal sealed partial class PatternTranslator(string text, PatternDialect dialect)
{
    private const int MaxRe2Count = 1000;
    private const int MaxDepth = 250;
    private const int MaxTopicNameLength = 249;

    // Counted repetitions may add this many characters to the automaton.
    private const int MaxExpansion = 10_000;

    // Limits the work of translating: a Unicode class takes five characters in the pattern and thousands in the result.
    private const int MaxClassCharacters = 1_000_000;

    private readonly long _maxSize = text.Length + MaxExpansion;
    private string _text = text;
    private int _position;
    private int _classCharacters;
    private string _flags = "";

    /// <summary>The number of capturing groups.</summary>
    public int GroupCount { get; private set; }

    /// <summary>The numbers of the named groups.</summary>
    public Dictionary<string, int> GroupNumbers { get; } = [];

    /// <summary>True if the pattern has a lookaround, a back reference, an atomic group or a possessive quantifier. Only Java's dialect has these.</summary>
    public bool NeedsBacktracking { get; private set; }

    private bool IsJava => dialect == PatternDialect.Java;

    private bool HasMore => _position < _text.Length;

    private ReadOnlySpan<char> Rest => _text.AsSpan(_position);

    /// <summary>Translates the whole pattern.</summary>
    /// <exception cref="PatternException">The pattern is invalid.</exception>
    public Fragment Translate()
    {
        Fragment pattern = ReadAlternatives(0);
        return HasMore ? throw new PatternException("unexpected )") : pattern;
    }

    private Fragment ReadAlternatives(int depth)
    {
        if (depth > MaxDepth)
        {
            throw new PatternException("expression nests too deeply");
        }

        var alternatives = new List<Fragment>();
        do
        {
            alternatives.Add(ReadSequence(depth));
        }
        while (Skip("|"));
        return Join("|", alternatives);
    }

    private Fragment ReadSequence(int depth)
    {
        var items = new List<Fragment>();
        bool wasRepeated = false;
        while (SkipToToken() && _text[_position] is not ('|' or ')'))
        {
            bool isCount = _text[_position] == '{';
            if (!TryReadQuantifier(out int min, out int? max))
            {
                Fragment? item = ReadItem(depth);
                items.AddRange(item is null ? [] : [item.Value]);

                // In Java, a quantifier after flags does not apply to the item before them.
                wasRepeated = IsJava && item is null;
                continue;
            }

            if (!wasRepeated && items.Count > 0)
            {
                items[^1] = Repeat(items[^1], min, max);
            }
            else if (IsJava && isCount)
            {
                // Java applies such a count to the empty string.
                Repeat(new Fragment("", 0), min, max);
            }
            else
            {
                throw new PatternException(wasRepeated ? "invalid nested repetition operator" : "missing argument to repetition operator");
            }

            wasRepeated = true;
        }

        return Join("", items);
    }

    /// <summary>Reads something that can be repeated; null for a group that only sets flags.</summary>
    private Fragment? ReadItem(int depth) =>
        Skip("(") ? ReadGroup(depth)
        : Skip("[") ? OneOf(ReadClass(depth))
        : Skip(".") ? OneOf(Dot())
        : Skip("^") ? Anchor(Has('m') ? "(?m:^)" : @"\A")
        : Skip("$") ? Anchor(Has('m') ? "(?m:$)" : IsJava ? @"\Z" : @"\z")
        : ReadAssertion() ?? OneOf(ReadNamedClass() ?? Literal(ReadCharacter()));

    private Fragment? ReadGroup(int depth)
    {
        string outerFlags = _flags;
        string opening = IsJava ? "(" : "(?:";
        if (IsJava && Array.Find(["?=", "?!", "?<=", "?<!", "?>"], Skip) is { } kind)
        {
            NeedsBacktracking = true;
            opening += kind;
        }
        else if (Skip("?<") || (!IsJava && Skip("?P<")))
        {
            if (!GroupNumbers.TryAdd(ReadGroupName(), ++GroupCount))
            {
                throw new PatternException("duplicate capture group name");
            }
        }
        else if (!Skip("?"))
        {
            GroupCount++;
        }
        else if (ReadFlags())
        {
            opening = "(?:";
        }
        else
        {
            return null;
        }

        Fragment body = ReadAlternatives(depth + 1);
        _flags = outerFlags;
        return Skip(")") ? body with { Text = $"{opening}{body.Text})" } : throw new PatternException("missing closing )");
    }

    private string ReadGroupName() =>
        ReadUntil(">") is { Length: > 0 } name && name.All(character => char.IsAsciiLetterOrDigit(character) || character == '_')
            ? name
            : throw new PatternException("invalid named capture");

    /// <summary>Reads flags, which hold to the end of the enclosing group, or for a group that follows.</summary>
    /// <returns>Whether a group follows.</returns>
    private bool ReadFlags()
    {
        bool isOn = true;
        while (HasMore)
        {
            char flag = _text[_position++];
            if (flag is ':' or ')' && (IsJava || _text[_position - 2] != '-'))
            {
                return flag == ':';
            }

            if (flag == '-' && isOn)
            {
                isOn = false;
            }
            else if ((IsJava ? "idmsuxU" : "imsU").Contains(flag))
            {
                _flags = string.Concat(isOn ? _flags.Union([flag]) : _flags.Except([flag]));
            }
            else
            {
                break;
            }
        }

        throw new PatternException("invalid or unsupported Perl syntax");
    }

    private bool TryReadQuantifier(out int min, out int? max)
    {
        (min, max) = Skip("*") ? (0, null) : Skip("+") ? (1, null) : Skip("?") ? (0, 1) : Rest[0] == '{' ? ReadCounts() : (-1, null);
        return min >= 0;
    }

    // In RE2, braces that hold no counts are literal characters; then the minimum is -1.
    private (int Min, int? Max) ReadCounts()
    {
        int length = Rest[1..].IndexOfAnyExcept("0123456789,");
        string[] counts = length > 0 && Rest[length + 1] == '}' ? Rest.Slice(1, length).ToString().Split(',') : [""];
        if (counts.Length > 2 || counts[0].Length == 0 || (!IsJava && Array.Exists(counts, count => count is ['0', _, ..])))
        {
            return IsJava ? throw new PatternException("invalid repeat count") : (-1, null);
        }

        _position += length + 2;
        int min = Count(counts[0]);
        int? max = counts[^1].Length == 0 ? null : Count(counts[^1]);
        return max < min ? throw new PatternException("invalid repeat count") : (min, max);
    }

    private int Count(string digits) => int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out int count) && (IsJava || count <= MaxRe2Count)
        ? count
        : throw new PatternException("invalid repeat count");

    /// <summary>Repeats an item, and reads the sign that makes the quantifier lazy or possessive.</summary>
    private Fragment Repeat(Fragment item, int min, int? max)
    {
        if (dialect == PatternDialect.Re2TopicNames && !(max < MaxTopicNameLength))
        {
            // No name is long enough to tell these counts from larger ones.
            (min, max) = (Math.Min(min, MaxTopicNameLength + 1), null);
        }

        string repeated = string.Create(CultureInfo.InvariantCulture, $"{item.Text}{{{min},{max}}}");
        if (Skip("?"))
        {
            repeated += "?";
        }
        else if (IsJava && Skip("+"))
        {
            NeedsBacktracking = true;
            repeated = $"(?>{repeated})";
        }

        return Sized($"(?:{repeated})", item.Size * (max ?? (min + 1L)));
    }

    private Fragment Join(string separator, List<Fragment> parts) => Sized(string.Join(separator, parts.Select(part => part.Text)), parts.Sum(part => part.Size));

    private Fragment Sized(string pattern, long size) => size <= _maxSize ? new Fragment(pattern, size) : throw new PatternException("expression too large");

    private static Fragment Anchor(string pattern) => new($"(?:{pattern})", 1);

    private bool Has(char flag) => _flags.Contains(flag);

    private bool Skip(string expected)
    {
        bool isNext = Rest.StartsWith(expected);
        _position += isNext ? expected.Length : 0;
        return isNext;
    }

    /// <summary>Reads the text before a delimiter and skips the delimiter; null if there is none.</summary>
    private string? ReadUntil(string delimiter)
    {
        int length = Rest.IndexOf(delimiter);
        if (length < 0)
        {
            return null;
        }

        _position += length + delimiter.Length;
        return _text.Substring(_position - delimiter.Length - length, length);
    }

    /// <summary>Skips Java's comments and rewrites <c>\Q...\E</c> as escapes.</summary>
    /// <returns>False at the end of the pattern.</returns>
    private bool SkipToToken()
    {
        while (HasMore)
        {
            if (Skip(@"\Q"))
            {
                string? closed = ReadUntil(@"\E");
                IEnumerable<string> escapes = (closed ?? Rest.ToString()).EnumerateRunes().Select(rune => string.Create(CultureInfo.InvariantCulture, $@"\x{{{rune.Value:X}}}"));
                (_text, _position) = (string.Concat(string.Concat(escapes), closed is null ? "" : Rest), 0);
            }
            else if (Has('x') && Skip("#"))
            {
                _position = ReadUntil("\n") is null ? _text.Length : _position;
            }
            else if (Has('x') && _text[_position] is ' ' or (>= '\t' and <= '\r'))
            {
                _position++;
            }
            else
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>A part of the translated pattern.</summary>
    /// <param name="Text">The part in .NET's dialect.</param>
    /// <param name="Size">The number of characters in it when counted repetitions are written out.</param>
    internal readonly record struct Fragment(string Text, long Size);
}
