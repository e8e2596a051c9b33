using System.Text;
using Compat.Text;

namespace Compat.Security.Jaas;

/// <summary>
/// Parses the configuration of Java's login modules: <c>module flag name="value" ...;</c>, either alone as in <c>sasl.jaas.config</c> or in
/// the named sections of a file. Text that Java accepts has Java's meaning. Other text is parsed again tolerantly: unquoted values may
/// contain slashes, and quoted ones line breaks. Errors give the location but never the text, which may be a password.
/// </summary>
public static class JaasText
{
    private static readonly string[] Flags = ["required", "requisite", "sufficient", "optional"];

    /// <summary>The login modules of a setting.</summary>
    /// <exception cref="FormatException">The text is not valid.</exception>
    public static IReadOnlyList<JaasEntry> ReadEntries(string text) => FirstValid(() => ReadEntries(new Tokens(text, isTolerant: false)), () => ReadEntries(new Tokens(text, isTolerant: true)));

    /// <summary>
    /// The login modules of an environment variable. Kafka's image copies the variable into server.properties, so Java removes one level of backslashes first.
    /// A value that is only valid with its backslashes keeps them.
    /// </summary>
    /// <exception cref="FormatException">The text is not valid.</exception>
    public static IReadOnlyList<JaasEntry> ReadVariable(string text) => FirstValid(() => ReadEntries(Unescape(text)), () => ReadEntries(text));

    /// <summary>The sections of a file with their login modules.</summary>
    /// <exception cref="FormatException">The text is not valid.</exception>
    public static IReadOnlyDictionary<string, IReadOnlyList<JaasEntry>> ReadFile(string text) =>
        FirstValid(() => ReadFile(new Tokens(text, isTolerant: false)), () => ReadFile(new Tokens(text, isTolerant: true)));

    private static T FirstValid<T>(Func<T> first, Func<T> second)
    {
        try
        {
            return first();
        }
        catch (FormatException)
        {
            return second();
        }
    }

    // A line break without a backslash would end the property, so it is escaped.
    private static string Unescape(string text) => JavaProperties.Read("value=" + string.Concat(
        text.Replace("\r\n", "\n", StringComparison.Ordinal).Split('\n', '\r').Select(line => (line.Length - line.TrimEnd('\\').Length) % 2 == 1 ? line + "\n" : line + @"\n"))).First().Value;

    private static List<JaasEntry> ReadEntries(Tokens tokens)
    {
        List<JaasEntry> entries = [];
        while (!tokens.IsAtEnd)
        {
            entries.Add(ReadEntry(ref tokens));
        }

        return entries.Count > 0 ? entries : throw new FormatException("there is no login module");
    }

    private static Dictionary<string, IReadOnlyList<JaasEntry>> ReadFile(Tokens tokens)
    {
        Dictionary<string, IReadOnlyList<JaasEntry>> sections = new(StringComparer.Ordinal);
        while (!tokens.IsAtEnd)
        {
            string name = tokens.Word("the name of a section");
            tokens.Symbol('{');
            List<JaasEntry> entries = [];
            while (!tokens.TrySymbol('}'))
            {
                entries.Add(ReadEntry(ref tokens));
            }

            tokens.Symbol(';');
            if (!sections.TryAdd(name, entries))
            {
                throw tokens.Expected("a section name that is not used yet");
            }
        }

        return sections;
    }

    private static JaasEntry ReadEntry(ref Tokens tokens)
    {
        string module = tokens.Word("the class of a login module");
        if (!Flags.Contains(tokens.Word("required"), StringComparer.OrdinalIgnoreCase))
        {
            throw tokens.Expected(string.Join(", ", Flags));
        }

        Dictionary<string, string> options = new(StringComparer.Ordinal);
        while (!tokens.TrySymbol(';'))
        {
            string name = tokens.Word("the name of an option, or a semicolon");
            tokens.Symbol('=');
            options[name] = tokens.Word("the value of an option");
        }

        return new JaasEntry(module, options);
    }

    /// <summary>The tokens of java.io.StreamTokenizer, but a word may contain any character that has no other meaning.</summary>
    private ref struct Tokens(string text, bool isTolerant)
    {
        private const string Symbols = "{};=";

        private readonly string _text = text;
        private int _position;

        public bool IsAtEnd
        {
            get
            {
                SkipBlanks();
                return _position == _text.Length;
            }
        }

        public bool TrySymbol(char symbol)
        {
            bool isThere = !IsAtEnd && _text[_position] == symbol;
            _position += isThere ? 1 : 0;
            return isThere;
        }

        public void Symbol(char symbol)
        {
            if (!TrySymbol(symbol))
            {
                throw Expected($"{symbol}");
            }
        }

        public string Word(string what)
        {
            if (IsAtEnd || Symbols.Contains(_text[_position]))
            {
                throw Expected(what);
            }

            if (_text[_position] is '"' or '\'')
            {
                return Quoted();
            }

            int start = _position;
            while (_position < _text.Length && !EndsWord(_text[_position]))
            {
                _position++;
            }

            return _text[start.._position];
        }

        public readonly FormatException Expected(string what) =>
            new($"line {_text.AsSpan(0, _position).Count('\n') + 1} of the login modules: expected {what}");

        private static bool IsBlank(char c) => c <= ' ' || char.IsWhiteSpace(c);

        private readonly bool EndsWord(char c) => IsBlank(c) || Symbols.Contains(c) || c == '"' || (!isTolerant && c is '\'' or '/');

        private string Quoted()
        {
            var value = new StringBuilder();
            int start = _position;
            char quote = _text[_position++];
            while (_position < _text.Length)
            {
                char c = _text[_position++];

                // Java also ends a quoted value at the end of its line.
                if (c == quote || (!isTolerant && c is '\n' or '\r'))
                {
                    return value.ToString();
                }

                value.Append(c == '\\' && _position < _text.Length ? Escaped() : c);
            }

            _position = start;
            throw Expected("a quotation mark at the end of the value that begins here");
        }

        private char Escaped()
        {
            char first = _text[_position++];
            if (first is < '0' or > '7')
            {
                return first switch { 'a' => '\a', 'b' => '\b', 'f' => '\f', 'n' => '\n', 'r' => '\r', 't' => '\t', 'v' => '\v', _ => first };
            }

            // An octal escape goes up to \377.
            int code = first - '0';
            for (int left = first <= '3' ? 2 : 1; left > 0 && _position < _text.Length && _text[_position] is >= '0' and <= '7'; left--)
            {
                code = (code * 8) + (_text[_position++] - '0');
            }

            return (char)code;
        }

        private void SkipBlanks()
        {
            while (_position < _text.Length)
            {
                ReadOnlySpan<char> rest = _text.AsSpan(_position);
                if (IsBlank(rest[0]))
                {
                    _position++;
                }
                else if (rest is ['/', '*', .. var comment])
                {
                    _position += comment.IndexOf("*/", StringComparison.Ordinal) is >= 0 and var end ? end + "/**/".Length : rest.Length;
                }
                else if (rest is ['/', '/', ..] || (!isTolerant && rest[0] == '/'))
                {
                    // For Java a single slash begins a comment too.
                    _position += rest.IndexOfAny('\n', '\r') is >= 0 and var end ? end : rest.Length;
                }
                else
                {
                    return;
                }
            }
        }
    }
}
