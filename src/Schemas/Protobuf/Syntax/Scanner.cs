using System.Text;
using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf.Model;

namespace Compat.Schemas.Protobuf.Syntax;

/// <summary>Reads the tokens of a <c>.proto</c> text. Each method first skips white space and comments.</summary>
/// <param name="text">The schema.</param>
/// <param name="isStrict">If false, names may have hyphens and leading digits, because Confluent's registry stores such names.</param>
internal sealed class Scanner(string text, bool isStrict)
{
    // If the lines end in CR alone, the first comment must not swallow the rest of the schema.
    private readonly char _lineEnd = text.Contains('\n') ? '\n' : '\r';
    private int _position = text.StartsWith('\uFEFF') ? 1 : 0;
    private int _depth;

    public bool IsAtEnd => Skip() == text.Length;

    /// <summary>The next character, or NUL at the end.</summary>
    public char Next => IsAtEnd ? '\0' : text[_position];

    public bool Take(char symbol)
    {
        bool isNext = Next == symbol;
        _position += isNext ? 1 : 0;
        return isNext;
    }

    /// <summary>Takes a keyword, unless it only begins a name or <paramref name="unlessBefore"/> follows it.</summary>
    public bool Take(string keyword, char unlessBefore = '\uFFFF')
    {
        int start = Skip(), end = start + keyword.Length;
        if (!text.AsSpan(start).StartsWith(keyword) || (end < text.Length && (IsNamePart(text[end]) || text[end] == '.')))
        {
            return false;
        }

        _position = end;
        _position = Next == unlessBefore ? start : _position;
        return _position != start;
    }

    public void Expect(char symbol)
    {
        if (!Take(symbol))
        {
            throw Expected($"'{symbol}'");
        }
    }

    /// <summary>Counts one more level of nesting.</summary>
    public void Enter()
    {
        if (++_depth > SchemaLimits.MaxDepth)
        {
            throw Error($"The schema is nested deeper than the limit of {SchemaLimits.MaxDepth} levels. Declare inner messages at the top level");
        }
    }

    public void Leave() => _depth--;

    public void OpenBlock()
    {
        Expect('{');
        Enter();
    }

    /// <summary>Whether the block has another statement. If not, this takes its closing brace.</summary>
    public bool HasStatement()
    {
        while (Take(';'))
        {
        }

        if (Take('}'))
        {
            Leave();
            return false;
        }

        return IsAtEnd ? throw Expected("'}'") : true;
    }

    public string Name(string what)
    {
        int start = Skip(), end = start;
        while (end < text.Length && IsNamePart(text[end]))
        {
            end++;
        }

        if (end == start || (isStrict && char.IsAsciiDigit(text[start])))
        {
            throw Expected(what);
        }

        _position = end;
        return end == text.Length || text[end] != '-' ? text[start..end] : throw Error("A name cannot have a hyphen. Use an underscore");
    }

    /// <summary>Names with dots between them, and possibly a leading dot.</summary>
    public string DottedName(string what, int maxParts = 2 * SchemaLimits.MaxDepth)
    {
        string first = Take('.') ? "." + Name(what) : Name(what);
        if (Next != '.')
        {
            return first;
        }

        var name = new StringBuilder(first);
        for (int parts = 2; Take('.'); parts++)
        {
            name.Append('.').Append(parts <= maxParts ? Name(what) : throw Error($"The name has more parts than the limit of {maxParts}. Use a shorter name"));
        }

        return name.ToString();
    }

    /// <summary>A value without quotes.</summary>
    public string Word(string what)
    {
        string sign = Take('-') ? "-" : "";
        int start = Skip(), length = Literals.WordLength(text.AsSpan(start));
        _position += length > 0 || sign != "" ? length : throw Expected(what);
        return string.Concat(sign, text.AsSpan(start, length));
    }

    public int Integer(string what)
    {
        int start = Skip();
        if (Literals.TryInteger(Word(what), out bool isNegative, out ulong magnitude) && magnitude <= (isNegative ? 1UL << 31 : int.MaxValue))
        {
            return (int)(isNegative ? -(long)magnitude : (long)magnitude);
        }

        _position = start;
        throw Expected($"{what} (a 32-bit integer)");
    }

    /// <summary>A quoted string. Adjacent strings are joined.</summary>
    public string Quoted(string what)
    {
        if (Next is not ('"' or '\''))
        {
            throw Expected($"{what} in quotes");
        }

        var joined = new StringBuilder();
        while (Next is '"' or '\'')
        {
            int end = _position + 1;
            while (end < text.Length && text[end] != text[_position])
            {
                end += text[end] == '\\' ? 2 : 1;
            }

            joined.Append(end >= text.Length ? throw Error("The string has no closing quote")
                : Literals.Unescape(text.AsSpan(_position + 1, end - _position - 1)) ?? throw Error("The string has an invalid escape. Write a backslash as \\\\"));
            _position = end + 1;
        }

        return joined.ToString();
    }

    public SchemaException Expected(string what) => Error($"Expected {what}, but found "
        + (IsAtEnd ? "the end of the schema" : Excerpt.Of(text.AsSpan(_position, Math.Max(1, Literals.WordLength(text.AsSpan(_position)))))));

    public SchemaException Error(string problem)
    {
        var before = text.AsSpan(0, _position);
        return new SchemaException($"Line {before.Count(_lineEnd) + 1}, column {_position - before.LastIndexOf(_lineEnd)}: {problem}.");
    }

    private bool IsNamePart(char c) => Literals.IsNamePart(c) || (c == '-' && !isStrict);

    private int Skip()
    {
        while (_position < text.Length)
        {
            var rest = text.AsSpan(_position);
            if (rest[0] is ' ' or (>= '\t' and <= '\r'))
            {
                _position++;
            }
            else if (rest is ['/', '/', ..])
            {
                int end = rest.IndexOf(_lineEnd);
                _position += end < 0 ? rest.Length : end;
            }
            else if (rest is ['/', '*', ..])
            {
                int end = rest[2..].IndexOf("*/");
                _position += end >= 0 ? end + 4 : throw Error("The comment has no closing */");
            }
            else
            {
                break;
            }
        }

        return _position;
    }
}
