using System.Globalization;

namespace Compat.Text.Patterns;

/// <summary>Escapes and character classes.</summary>
internal sealed partial class PatternTranslator
{
    private const string InvalidRange = "invalid character class range";

    private Fragment OneOf(CodePointSet set) =>
        new(Charge((dialect == PatternDialect.Re2TopicNames ? set.Intersect(CodePointSet.Ascii) : set).ToPattern()), 1);

    private string Charge(string characterClass) =>
        (_classCharacters += characterClass.Length) <= MaxClassCharacters ? characterClass : throw new PatternException("expression too large");

    private CodePointSet Dot() =>
        Has('s') ? CodePointSet.Any : CodePointSet.Ranges(IsJava && !Has('d') ? "\n\n\r\r\u0085\u0085\u2028\u2029" : "\n\n").Complement();

    private CodePointSet Literal(int character) => Fold(CodePointSet.Range(character, character));

    private CodePointSet Fold(CodePointSet set) => Has('i') ? set.WithAllCases(isAsciiOnly: IsJava && !Has('u') && !Has('U')) : set;

    /// <summary>Reads an escape that is neither a character nor a class; null if none is next.</summary>
    private Fragment? ReadAssertion()
    {
        if (Array.Find<string>(IsJava ? [@"\A", @"\z", @"\b", @"\B", @"\Z", @"\G"] : [@"\A", @"\z", @"\b", @"\B"], Skip) is { } anchor)
        {
            NeedsBacktracking |= anchor == @"\G";
            return Anchor(anchor);
        }

        return !IsJava ? null
            : Skip(@"\R") ? new Fragment(@"(?:\r\n|[\n-\r\u0085\u2028\u2029])", 3)
            : Skip(@"\k<") ? BackReference(GroupNumbers.TryGetValue(ReadGroupName(), out int group) ? group : throw new PatternException("unknown capture group name"))
            : Rest is ['\\', >= '1' and <= '9', ..] ? BackReference(ReadGroupNumber(_text, ref _position, GroupCount))
            : null;
    }

    /// <summary>Reads the number after a <c>\</c> or <c>$</c> as Java does: one digit, and more as long as such a group exists.</summary>
    internal static int ReadGroupNumber(string source, ref int position, int groupCount)
    {
        int number = source[position + 1] - '0';
        for (position += 2; position < source.Length && char.IsAsciiDigit(source[position]) && (number * 10) + (source[position] - '0') <= groupCount; position++)
        {
            number = (number * 10) + (source[position] - '0');
        }

        return number;
    }

    private Fragment BackReference(int group)
    {
        NeedsBacktracking = true;
        return Anchor(group > GroupCount ? "(?!)" : string.Create(CultureInfo.InvariantCulture, $@"(?{(Has('i') ? "i" : "")}:\k<{group}>)"));
    }

    /// <summary>Reads a class such as <c>\d</c> or <c>\p{Lu}</c>; null if none is next.</summary>
    private CodePointSet? ReadNamedClass()
    {
        if (Rest is not ['\\', var letter, ..] || !char.IsAsciiLetter(letter))
        {
            return null;
        }

        bool isNegated = char.IsAsciiLetterUpper(letter);
        CodePointSet? set;
        if (Skip(@"\p") || Skip(@"\P"))
        {
            string name = (Skip("{") ? ReadUntil("}") : HasMore ? _text[_position++].ToString() : null) ?? "";
            if (!IsJava && name.StartsWith('^'))
            {
                (name, isNegated) = (name[1..], !isNegated);
            }

            set = IsJava ? CharacterClasses.JavaProperty(name, Has('U')) : CharacterClasses.Re2Property(name, dialect == PatternDialect.Re2TopicNames);
            Charge(set?.ToPattern() ?? throw new PatternException(IsJava ? $"unknown or unsupported character property {{{name}}}" : InvalidRange));
        }
        else
        {
            set = CharacterClasses.Escape(char.ToLowerInvariant(letter), IsJava, IsJava && Has('U'));
            _position += set is null ? 0 : 2;
        }

        return set is null ? null : isNegated ? Fold(set).Complement() : Fold(set);
    }

    /// <summary>Reads a class after its opening bracket. Only Java has nested classes and intersections, and only RE2 has <c>[:alpha:]</c>.</summary>
    private CodePointSet ReadClass(int depth)
    {
        bool isNegated = Skip("^");
        CodePointSet limit = CodePointSet.Any;
        var items = new List<CodePointSet>();
        for (bool isFirst = true; ; isFirst = false)
        {
            if (!(IsJava ? SkipToToken() : HasMore))
            {
                throw new PatternException("missing closing ]");
            }

            bool isEnd = !isFirst && Skip("]");
            if (!isEnd && !(IsJava && Skip("&&")))
            {
                items.Add(IsJava && depth < MaxDepth && Skip("[") ? ReadClass(depth + 1) : ReadPosixClass() ?? ReadNamedClass() ?? ReadRange());
                continue;
            }

            limit = items.Count == 0 ? limit : limit.Intersect(CodePointSet.Union(items));
            items.Clear();
            if (isEnd)
            {
                return isNegated ? limit.Complement() : limit;
            }
        }
    }

    private CodePointSet? ReadPosixClass()
    {
        if (!Rest.StartsWith("[:") || Rest[2..].IndexOf(":]") < 0)
        {
            return null;
        }

        _position += 2;
        bool isNegated = Skip("^");
        CodePointSet set = Fold(CharacterClasses.Posix(ReadUntil(":]")!) ?? throw new PatternException(InvalidRange));
        return isNegated ? set.Complement() : set;
    }

    private CodePointSet ReadRange()
    {
        int first = ReadCharacter();
        int last = first;
        if (Rest is ['-', not ']', ..] && !(IsJava && Rest[1] == '['))
        {
            _position++;
            last = ReadCharacter();
        }

        return last >= first ? Fold(CodePointSet.Range(first, last)) : throw new PatternException(InvalidRange);
    }

    /// <summary>Reads one code point, which may be escaped.</summary>
    private int ReadCharacter()
    {
        bool isEscaped = Skip(@"\");
        if (!HasMore)
        {
            throw new PatternException("trailing backslash at end of expression");
        }

        char character = _text[_position++];
        if (char.IsHighSurrogate(character) && HasMore && char.IsLowSurrogate(_text[_position]))
        {
            return char.ConvertToUtf32(character, _text[_position++]);
        }

        int? code = character switch
        {
            _ when !isEscaped || !char.IsAsciiLetterOrDigit(character) => character,
            'a' => '\a',
            'f' => '\f',
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            'v' => '\v',
            'x' => Skip("{") ? ParseHex(ReadUntil("}")) : ReadHex(2),
            'e' when IsJava => 0x1B,
            'c' when IsJava && HasMore => _text[_position++] ^ 0x40,
            'u' when IsJava => ReadUtf16(),
            '0' when IsJava => Rest is [>= '0' and <= '7', ..] ? ReadOctal(0, Rest[0] <= '3' ? 3 : 2) : null,
            '0' => ReadOctal(0, 2),

            // One digit alone would be a back reference.
            >= '1' and <= '7' when !IsJava && Rest is [>= '0' and <= '7', ..] => ReadOctal(character - '0', 2),
            _ => null,
        };
        return code ?? throw new PatternException("invalid escape sequence");
    }

    private int ReadOctal(int value, int maxDigits)
    {
        for (int digits = 0; digits < maxDigits && Rest is [>= '0' and <= '7', ..]; digits++)
        {
            value = (value * 8) + (_text[_position++] - '0');
        }

        return value;
    }

    private int? ReadUtf16()
    {
        int? unit = ReadHex(4);
        return unit is >= 0xD800 and <= 0xDBFF && Skip(@"\u")
            ? ReadHex(4) is int low and >= 0xDC00 and <= 0xDFFF ? char.ConvertToUtf32((char)unit, (char)low) : null
            : unit;
    }

    private int? ReadHex(int digits)
    {
        _position += digits;
        return _position > _text.Length ? null : ParseHex(_text.Substring(_position - digits, digits));
    }

    private static int? ParseHex(string? digits) =>
        uint.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out uint value) && value <= CodePointSet.MaxCodePoint ? (int)value : null;
}
