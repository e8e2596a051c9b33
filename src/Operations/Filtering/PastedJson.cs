using System.Text;
using Compat.Wire.Records;

namespace Compat.Operations.Filtering;

/// <summary>
/// A piece of JSON in a filter, such as <c>"status": "failed"</c>. The filter's syntax gives its quotes and spaces another meaning, so a
/// record matches if it fits those terms or contains the piece.
/// </summary>
internal sealed class PastedJson : ICondition
{
    private const string AfterNumber = ",}] \t\r\n";

    private readonly string _typed;
    private readonly List<FilterTerm> _terms;
    private readonly bool _isNegated;
    private readonly TextSearch[] _forms;
    private readonly TextSearch[] _wholeForms;
    private bool _wasFound;

    /// <param name="typed">The piece.</param>
    /// <param name="terms">The same text as terms; empty if it is only JSON.</param>
    public PastedJson(string typed, List<FilterTerm> terms)
    {
        _typed = typed;
        _terms = terms;
        _isNegated = typed[0] == '-';
        string piece = _isNegated ? typed[1..] : typed;

        // The console indents JSON, so a copy from there has other white space than the record.
        string[] forms = [piece, WithSpacing(piece, ":", ","), WithSpacing(piece, ": ", ", "), WithSpacing(piece, " : ", ",")];
        _forms = [.. forms.Distinct().Select(form => new TextSearch(form))];
        _wholeForms = char.IsAsciiDigit(piece[^1])
            ? [.. forms.Distinct().SelectMany(form => AfterNumber.Select(end => new TextSearch(form + end)))]
            : _forms;
    }

    public bool ExcludesByContent => _isNegated;

    /// <summary>The offset of the first record that had the piece's value only inside a longer one, such as 7 in 77.</summary>
    public long? FirstPartialMatch { get; private set; }

    private bool EndsWithValue => _typed[^1] == '"' || char.IsAsciiDigit(_typed[^1]);

    /// <summary>The length of the piece with which a text begins; 0 unless it has a member's name.</summary>
    public static int LengthAt(ReadOnlySpan<char> text)
    {
        int at = 0;
        bool hasName = false;
        while (at < text.Length && !EndsAt(text, at))
        {
            at = EndOfToken(text, at);
            hasName |= text[at - 1] == '"' && text[at..].TrimStart() is [':', ..];
        }

        return hasName ? at : 0;
    }

    /// <summary>Whether white space separates a name from a JSON value. As terms, they would be unrelated words.</summary>
    public static bool HasSpacedValue(ReadOnlySpan<char> piece)
    {
        for (int at = 0; at < piece.Length; at = EndOfToken(piece, at))
        {
            if (piece[at..] is [':', var next, ..] && char.IsWhiteSpace(next) && StartsWithValue(piece[(at + 1)..].TrimStart()))
            {
                return true;
            }
        }

        return false;
    }

    public bool Matches(in Record record, RecordText text)
    {
        bool fitsTerms = true;
        foreach (FilterTerm term in _terms)
        {
            fitsTerms = fitsTerms && term.Matches(record, text);
        }

        bool isFoundByTerms = _isNegated ? !fitsTerms : fitsTerms && _terms.Count > 0;
        bool isFound = isFoundByTerms || IsIn(_forms, record, text);
        _wasFound |= isFound;
        if (isFound && FirstPartialMatch is null && EndsWithValue && !IsIn(_wholeForms, record, text))
        {
            FirstPartialMatch = record.Offset;
        }

        return isFound != _isNegated;
    }

    public bool MatchedUndecoded(in Record record, RecordText text) => _isNegated && text.Value.HidesFields(record);

    public TermFacts Explain()
    {
        if (_terms is not [var only] || only.Explain() is not { Field: not null } facts)
        {
            return new TermFacts(_typed, $"is a piece of JSON, which is searched as text{(_isNegated ? " and must not occur" : "")}.");
        }

        // The piece may be a member of an inner object.
        FieldPresence presence = _wasFound ? FieldPresence.Present : facts.Presence;
        return facts with { Meaning = $"{facts.Meaning} It is also searched as typed.", Presence = presence };
    }

    private static bool StartsWithValue(ReadOnlySpan<char> text) =>
        text is ['"' or '{' or '[' or (>= '0' and <= '9'), ..] or ['-', >= '0' and <= '9', ..]
        || text.StartsWith("true", StringComparison.Ordinal)
        || text.StartsWith("false", StringComparison.Ordinal)
        || text.StartsWith("null", StringComparison.Ordinal);

    private static bool EndsAt(ReadOnlySpan<char> text, int at)
    {
        if (!char.IsWhiteSpace(text[at]))
        {
            return false;
        }

        if (text[at..].TrimStart() is not [var next, ..])
        {
            return true;
        }

        char previous = text[..at].TrimEnd()[^1];
        bool continues = previous is ':' or '{' or '[' || next is ':' or ',' or '}' or ']' || (previous == ',' && !char.IsLetter(next));
        return !continues;
    }

    /// <summary>The position after a string or another character.</summary>
    private static int EndOfToken(ReadOnlySpan<char> text, int at)
    {
        // A quote after a letter or digit closes a string whose start was not copied.
        if (text[at] != '"' || (at > 0 && char.IsLetterOrDigit(text[at - 1])))
        {
            return at + 1;
        }

        at++;
        while (at < text.Length && text[at] != '"')
        {
            at += text[at] == '\\' ? 2 : 1;
        }

        return Math.Min(at + 1, text.Length);
    }

    private static string WithSpacing(string piece, string colon, string comma)
    {
        var result = new StringBuilder();
        for (int at = 0; at < piece.Length; at = EndOfToken(piece, at))
        {
            if (!char.IsWhiteSpace(piece[at]))
            {
                result.Append(piece[at] switch
                {
                    ':' => colon,
                    ',' => comma,
                    _ => piece[at..EndOfToken(piece, at)],
                });
            }
        }

        return result.ToString();
    }

    private static bool IsInBrief(TextSearch form, in Record record, PayloadText part) =>
        part.Decoder.HasBriefForm && form.IsIn(part.Decoder.Brief(record));

    private static bool IsIn(TextSearch[] forms, in Record record, RecordText text)
    {
        foreach (TextSearch form in forms)
        {
            if (FilterTerm.IsAnywhere(form, record, text) || IsInBrief(form, record, text.Value) || IsInBrief(form, record, text.Key))
            {
                return true;
            }
        }

        return false;
    }
}
