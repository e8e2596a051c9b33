using System.Globalization;

namespace Compat.Schemas.Json.Loading;

/// <summary>
/// Measures a translated pattern. .NET checks its timeout only when it backtracks, so a timeout limits neither the
/// compilation nor a loop that keeps succeeding. Each round of such a loop takes memory, even if it matches nothing.
/// </summary>
internal sealed class PatternSize
{
    private readonly Stack<OpenGroup> _enclosing = new();
    private readonly string _text;
    private OpenGroup _group = new();
    private int _position;
    private bool _mayIgnoreCase;

    public PatternSize(string translated)
    {
        _text = translated;
        while (_position < _text.Length)
        {
            ReadToken();
        }
    }

    /// <summary>The number of characters, classes and groups, each counted as often as it must repeat.</summary>
    public double Parts => _group.Parts;

    /// <summary>The parts of the largest group that repeats. A match can visit them for each character of its input.</summary>
    public double PartsPerCharacter { get; private set; }

    /// <summary>The deepest nesting of groups.</summary>
    public int Depth { get; private set; }

    /// <summary>The classes after the first option <c>i</c>. .NET's parser looks up the other case of each character in them.</summary>
    public int CaseInsensitiveClasses { get; private set; }

    private ReadOnlySpan<char> Rest => _text.AsSpan(_position);

    private void ReadToken()
    {
        switch (_text[_position++])
        {
            case '#' when _group.IgnoresSpace:
                SkipPast('\n');
                break;
            case ' ' or '\t' or '\n' or '\f' or '\r' when _group.IgnoresSpace:
                break;
            case '(' when Rest.StartsWith("?#"):
                SkipPast(')');
                break;
            case '(':
                Open();
                break;
            case ')' when _enclosing.Count > 0:
                double inner = _group.Parts;
                _group = _enclosing.Pop();
                Add(inner + 1, isSimple: false);
                break;
            case '[':
                CaseInsensitiveClasses += _mayIgnoreCase ? 1 : 0;
                SkipClass();
                Add(1, isSimple: true);
                break;
            case '\\':
                // An anchor or a back reference repeats like a group.
                Add(1, isSimple: Rest is ['u', ..]);
                SkipEscape();
                break;
            case '{' when TryReadCount(out int minimum):
                Repeat(minimum);
                break;
            case '*' or '+':
                Repeat(1);
                break;
            case '?':
                break;
            default:
                Add(1, isSimple: true);
                break;
        }
    }

    private void Open()
    {
        bool ignoresSpace = _group.IgnoresSpace;
        if (Rest is ['?', .. var options] && options.IndexOfAnyExcept("imnsxIMNSX+-") is > 0 and var length)
        {
            _mayIgnoreCase |= options[..length].ContainsAny('i', 'I');
            int flag = options[..length].LastIndexOfAny('x', 'X');
            if (flag >= 0)
            {
                ignoresSpace = options[..flag].LastIndexOf('-') <= options[..flag].LastIndexOf('+');
            }

            // Options without a colon apply to the rest of the enclosing group.
            if (options[length] == ')')
            {
                _group.IgnoresSpace = ignoresSpace;
            }
        }

        _enclosing.Push(_group);
        _group = new OpenGroup { IgnoresSpace = ignoresSpace };
        Depth = Math.Max(Depth, _enclosing.Count);
    }

    private void Add(double parts, bool isSimple)
    {
        _group.Parts += parts;
        _group.LastParts = parts;
        _group.IsLastSimple = isSimple;
    }

    private void Repeat(int minimum)
    {
        if (minimum > 1)
        {
            _group.Parts += _group.LastParts * (minimum - 1);
        }

        if (!_group.IsLastSimple)
        {
            PartsPerCharacter = Math.Max(PartsPerCharacter, _group.LastParts);
        }
    }

    private bool TryReadCount(out int minimum)
    {
        minimum = 0;
        int end = Rest.IndexOfAnyExcept("0123456789,");
        if (end < 0 || Rest[end] != '}')
        {
            return false;
        }

        ReadOnlySpan<char> digits = Rest[..Rest.IndexOfAny(',', '}')];
        _position += end + 1;
        return int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out minimum);
    }

    private void SkipClass()
    {
        while (Rest is [not ']' and var next, ..])
        {
            _position++;
            if (next == '\\')
            {
                SkipEscape();
            }
        }

        Skip(1);
    }

    private void SkipEscape() => Skip(Rest switch
    {
        ['u', ..] => "uFFFF".Length,
        ['c', ..] => "cA".Length,
        _ => 1,
    });

    private void SkipPast(char end) => Skip(Rest.Contains(end) ? Rest.IndexOf(end) + 1 : Rest.Length);

    private void Skip(int count) => _position = Math.Min(_text.Length, _position + count);

    // The sizes are doubles, because nested counts overflow every integer.
    private sealed class OpenGroup
    {
        public double Parts { get; set; }

        public double LastParts { get; set; }

        /// <summary>Whether the last item is one character or class, which repeats without memory.</summary>
        public bool IsLastSimple { get; set; }

        public bool IgnoresSpace { get; set; }
    }
}
