using System.Text;
using Compat.Operations.Values;
using Compat.Wire.Records;

namespace Compat.Operations.Filtering;

/// <summary>
/// A piece of JSON in a filter, such as <c>"status": "failed"</c>. A record matches if it has each of the piece's members, at any depth
/// and with the whole value.
/// </summary>
internal sealed class PastedJson : ICondition
{
    private readonly string _typed;
    private readonly bool _isNegated;
    private readonly List<Member> _members;

    private PastedJson(string typed, JsonToken[] tokens)
    {
        _typed = typed;
        _isNegated = typed[0] == '-';
        _members = [.. SplitMembers(tokens).Select(member => new Member(new JsonPiece(member)))];
    }

    public bool ExcludesByContent => _isNegated;

    /// <summary>The piece with which a filter's text begins; null unless that is JSON with a member's name.</summary>
    public static PastedJson? Read(ref ReadOnlySpan<char> text)
    {
        string typed = text[..LengthAt(text)].ToString();
        string piece = typed is ['-', .. var negated] ? negated : typed;

        // The copy may have begun inside the first name.
        if (piece == "" || JsonPiece.Split(Encoding.UTF8.GetBytes(char.IsLetter(piece[0]) ? $"\"{piece}" : piece)) is not { } tokens)
        {
            return null;
        }

        // Partitions are selected before any record is read, so that is a term.
        if (tokens is [var name, _, { Kind: JsonTokenKind.Number }] && name.Text.AsSpan().SequenceEqual("partition"u8) && !piece.Contains(' '))
        {
            return null;
        }

        text = text[typed.Length..];
        return new PastedJson(typed, tokens);
    }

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

    public bool Matches(in Record record, RecordText text)
    {
        // Every member sees every record, so that a misspelt name is noticed.
        bool hasAll = true;
        foreach (Member member in _members)
        {
            hasAll &= member.IsIn(record, text);
        }

        return hasAll != _isNegated;
    }

    public bool MatchedUndecoded(in Record record, RecordText text) => _isNegated && text.Value.HidesFields(record);

    public TermFacts Explain()
    {
        string meaning = $"is JSON that a record must {(_isNegated ? "not " : "")}have, with whole values.";
        TermFacts? telling = _members.Select(member => member.Explain()).OfType<TermFacts>().MinBy(facts => (facts.NearMiss is null, facts.Presence));
        return (telling ?? new TermFacts("", "")) with { Text = _typed, Meaning = meaning };
    }

    /// <summary>Members need not be neighbours in a record. Inside brackets, and after a closing one, they must.</summary>
    private static IEnumerable<ArraySegment<JsonToken>> SplitMembers(JsonToken[] tokens)
    {
        int start = 0;
        int depth = 0;
        for (int at = 0; at <= tokens.Length; at++)
        {
            if (at == tokens.Length || (depth == 0 && tokens[at].Is(',')) || (at == tokens.Length - 1 && tokens[at].Is(',')))
            {
                if (at > start)
                {
                    yield return new ArraySegment<JsonToken>(tokens, start, at - start);
                }

                start = at + 1;
            }
            else if (tokens[at] is { Kind: JsonTokenKind.Sign, Text: [var sign] } && sign is not ((byte)',' or (byte)':'))
            {
                depth += sign is (byte)'{' or (byte)'[' ? 1 : -1;
            }
        }
    }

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

    /// <summary>
    /// A name with a plain value is also the term NAME=VALUE, which knows paths, a schema's other spellings and the parts of a record.
    /// </summary>
    private sealed class Member
    {
        private readonly JsonPiece _piece;
        private readonly JsonPiece? _name;
        private readonly FilterTerm? _term;
        private readonly bool _isField;
        private bool _hasSeenName;

        public Member(JsonPiece piece)
        {
            _piece = piece;
            if (piece.Tokens is not [{ Kind: JsonTokenKind.String } first, var colon, { Kind: not (JsonTokenKind.Sign or JsonTokenKind.OpenString) } value] || !colon.Is(':'))
            {
                return;
            }

            string name = Encoding.UTF8.GetString(first.Text);
            if (name == "partition" || (name == "offset" && value.Kind != JsonTokenKind.Number))
            {
                return;
            }

            _name = new JsonPiece(piece.Tokens[..2]);
            _isField = name != "offset" && new FieldPath(name).IsField;
            _term = new FilterTerm(name, "=", Encoding.UTF8.GetString(value.Text), value.Kind == JsonTokenKind.String, literal: "") { Typed = "", IsNeverText = true };
        }

        public bool IsIn(in Record record, RecordText text)
        {
            if (IsIn(_piece, record, text))
            {
                _hasSeenName = true;
                return true;
            }

            if (_term is null)
            {
                return false;
            }

            bool hasName = IsIn(_name!, record, text);
            _hasSeenName |= hasName;
            return (!hasName || (_isField && text.Value.Type is not null)) && _term.Matches(record, text);
        }

        public TermFacts? Explain()
        {
            TermFacts? facts = _term?.Explain();
            return _hasSeenName && facts is not null ? facts with { Presence = FieldPresence.Present, NearMiss = null } : facts;
        }

        private static bool IsIn(JsonPiece piece, in Record record, RecordText text)
        {
            foreach (RecordHeaderView header in record.Headers)
            {
                if (piece.IsIn(header.Value))
                {
                    return true;
                }
            }

            return IsIn(piece, record, text.Value) || IsIn(piece, record, text.Key);
        }

        private static bool IsIn(JsonPiece piece, in Record record, PayloadText part)
        {
            PayloadDecoder decoder = part.Decoder;
            return piece.IsIn(part.Of(record)) || (decoder.HasBriefForm && piece.IsIn(decoder.Brief(record)));
        }
    }
}
