using System.Buffers.Binary;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using Compat.Operations.Values;
using Compat.Schemas.Formats;
using Compat.Wire.Records;

namespace Compat.Operations.Filtering;

/// <summary>One condition of a <see cref="RecordFilter"/>.</summary>
internal sealed class FilterTerm : IFieldVisitor, ICondition
{
    private const int LastYear = 9999;
    private const long LeastStoredTime = 1_000_000_000;

    private readonly FieldPath? _path;
    private readonly string? _name;
    private readonly string _sign;
    private readonly byte[] _operand;
    private readonly TextSearch _search;
    private readonly TextSearch? _asWord;
    private readonly TextSearch? _withQuotes;
    private readonly bool _isNumber;
    private readonly bool _isQuoted;
    private readonly bool _isOffset;
    private readonly long? _integer;
    private readonly TimeOperand? _time;
    private readonly HexOperand? _hex;
    private FieldPresence _presence;
    private bool _hasField;
    private bool _meansStoredForm;

    /// <param name="name">What it compares; null for a word, which may be anywhere.</param>
    /// <param name="sign">The operator.</param>
    /// <param name="operand">The word, or what the field is compared with.</param>
    /// <param name="isQuoted">Whether the operand had quotes, so that <c>*</c> and <c>null</c> are only text.</param>
    /// <param name="literal">The term as typed, without its minus sign.</param>
    public FilterTerm(string? name, string sign, string operand, bool isQuoted, string literal)
    {
        _name = name;
        IsPartition = name == "partition";
        _isOffset = name == "offset";
        _sign = sign == ":" && (IsPartition || _isOffset) ? "=" : sign;
        _operand = Encoding.UTF8.GetBytes(operand);
        _search = new TextSearch(operand);
        _isQuoted = isQuoted;
        _isNumber = JsonText.CompareNumbers(_operand, _operand) is not null;
        _integer = long.TryParse(operand, CultureInfo.InvariantCulture, out long integer) ? integer : null;
        _time = TimeOperand.Parse(operand);
        _hex = HexOperand.Parse(name, sign, operand);
        _path = name is null ? null : new FieldPath(name);
        _asWord = _path is { IsField: true } ? new TextSearch(name + sign + operand) : null;

        // Parsing removes quotes that pasted text needs, as in id="7". PastedJson searches for members of JSON.
        bool hasLostQuotes = !literal.Contains(name is null ? operand : name + sign + operand, StringComparison.Ordinal)
            && literal.Contains('"')
            && PastedJson.LengthAt(literal) == 0;
        _withQuotes = hasLostQuotes ? new TextSearch(literal) : null;
        if ((IsPartition || _isOffset) && !_isNumber)
        {
            throw new FormatException($"The {name} must be a number, as in {name}{sign}0. A field of that name is value.{name}.");
        }
    }

    public required string Typed { get; init; }

    public bool IsNegated { get; init; }

    public bool IsPartition { get; }

    /// <summary>Whether only the field counts. Otherwise a record without it is searched for the term as text.</summary>
    public bool IsNeverText { get; init; }

    public bool ExcludesByContent => _path is { IsHeader: false } && !_isOffset && (IsNegated || _sign == "!=");

    public bool Matches(in Record record, RecordText text) => _isOffset ? Matches(record.Offset) : IsNegated != Holds(record, text);

    public bool Matches(long number)
    {
        Span<byte> digits = stackalloc byte[20];
        Utf8Formatter.TryFormat(number, digits, out int length);
        return IsNegated != Visit(digits[..length], FieldKind.Json);
    }

    public bool MatchedUndecoded(in Record record, RecordText text)
    {
        if (_path is null)
        {
            // A large long begins like a schema id, but hides no word.
            return IsNegated
                && (text.Value.IsUndecoded(record) || (text.Key.IsUndecoded(record) && PlainFormats.AsSmallInteger(record.Key) is null));
        }

        if (!ExcludesByContent)
        {
            return false;
        }

        PayloadText payload = _path.PayloadOf(text);
        return _path.IsWhole
            ? !IsKeyword("null"u8) && payload.IsUndecoded(record)
            : !_hasField && payload.HidesFields(record);
    }

    public bool Visit(ReadOnlySpan<byte> text, FieldKind kind)
    {
        _hasField = true;
        _meansStoredForm |= MeansStoredForm(text, kind);
        return _sign switch
        {
            ":" => kind != FieldKind.Null && (IsKeyword("*"u8) || _search.IsIn(text)),
            "=" => IsEqual(text, kind),

            // An array differs only through its items.
            "!=" => !IsEqual(text, kind) && !(kind == FieldKind.Json && text is [(byte)'[' or (byte)'{', ..]),
            "<" => Compare(text, kind) < 0,
            "<=" => Compare(text, kind) <= 0,
            ">" => Compare(text, kind) > 0,
            _ => Compare(text, kind) >= 0,
        };
    }

    /// <summary>The bytes that it means together with the words after it, if it is one byte in hex; otherwise null.</summary>
    public HexOperand? JoinBytes(ReadOnlySpan<char> following) => _operand.Length == 2 && !IsNegated && _sign != "!="
        ? HexOperand.Parse(_name, _sign, $"{Encoding.UTF8.GetString(_operand)}{following}")
        : null;

    public TermFacts Explain()
    {
        if (_name is null)
        {
            return new TermFacts(Typed, $"is a word that the key, the value or a header must {(IsNegated ? "not " : "")}contain.");
        }

        string operand = Encoding.UTF8.GetString(_operand);
        string test = _sign switch
        {
            ":" when IsKeyword("*"u8) => "exists",
            ":" => $"contains \"{operand}\"",
            "=" => $"equals \"{operand}\"",
            "!=" => $"differs from \"{operand}\"",
            "<" => $"is less than {operand}",
            "<=" => $"is at most {operand}",
            ">" => $"is greater than {operand}",
            _ => $"is at least {operand}",
        };
        string subject = _path!.IsField && !IsPartition && !_isOffset ? $"field {_name}" : _name;
        return new TermFacts(Typed, $"{(IsNegated ? "excludes" : "selects")} records whose {subject} {test}.", _name, _presence)
        {
            NearMiss = _presence == FieldPresence.Absent ? _path.NearMiss : null,
        };
    }

    public static bool IsAnywhere(TextSearch word, in Record record, RecordText text)
    {
        if (word.IsIn(text.Value.Of(record)) || word.IsIn(text.Key.Of(record)))
        {
            return true;
        }

        if (IsInDetails(word, text.Key.Decoder) || IsInDetails(word, text.Value.Decoder))
        {
            return true;
        }

        foreach (RecordHeaderView header in record.Headers)
        {
            if (word.IsIn(NumericHeaders.TextOf(header)) || word.IsIn(header.Key))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsInDetails(TextSearch word, PayloadDecoder decoder) =>
        (decoder.MessageName ?? decoder.Window) is not null && word.IsIn(Encoding.UTF8.GetBytes($"{decoder.MessageName} {decoder.Window}"));

    /// <summary>A long number, as from an application's log, may be the stored count of a timestamp.</summary>
    private bool IsStoredTime(in Record record, PayloadDecoder decoder) =>
        _integer >= LeastStoredTime && decoder.HasLogicalValues && _search.IsIn(decoder.Underlying(record));

    private bool IsKeyword(ReadOnlySpan<byte> keyword) => !_isQuoted && keyword.SequenceEqual(_operand);

    private bool IsEqual(ReadOnlySpan<byte> text, FieldKind kind)
    {
        if (kind == FieldKind.Null)
        {
            return IsKeyword("null"u8);
        }

        // No text has the bytes of a Java integer, so key=42 needs no chosen format.
        if (CompareTimes(text, kind) == 0 || (_integer is not null && PlainFormats.AsSmallInteger(text) == _integer))
        {
            return true;
        }

        // .NET's BitConverter writes the lowest byte first.
        if (_integer is not null && _path!.IsHeader && text is [_, _, _, 0] or [_, _, _, _, 0, 0, 0, 0] && BinaryPrimitives.ReadUInt32LittleEndian(text) == _integer)
        {
            return true;
        }

        return text.SequenceEqual(_operand) || (_isNumber && kind == FieldKind.Json && JsonText.CompareNumbers(text, _operand) == 0);
    }

    /// <summary>The order of a value and the operand; null if they have none.</summary>
    private int? Compare(ReadOnlySpan<byte> text, FieldKind kind)
    {
        // Strings may hold numbers, as Protobuf's 64-bit fields do.
        if (_isNumber)
        {
            return JsonText.CompareNumbers(text, _operand);
        }

        return kind == FieldKind.Text ? CompareTimes(text, kind) ?? text.SequenceCompareTo(_operand) : null;
    }

    /// <summary>Whether the operand is a count for a time, or bytes for a decimal.</summary>
    private bool MeansStoredForm(ReadOnlySpan<byte> text, FieldKind kind)
    {
        if (_isNumber)
        {
            // In at:2026, the number is a part of the time's text.
            return MayBeLogicalTime(text, kind) && (_sign != ":" || (_integer > LastYear && !_search.IsIn(text)));
        }

        bool isNumberField = kind == FieldKind.Json && text is [(byte)'-' or (>= (byte)'0' and <= (byte)'9'), ..];
        return isNumberField && _sign is "=" or "!=" && !IsKeyword("null"u8);
    }

    private bool MayBeLogicalTime(ReadOnlySpan<byte> text, FieldKind kind) =>
        _path is { HasSchema: true } && kind == FieldKind.Text && TimeOperand.MayBeTime(text);

    private int? CompareTimes(ReadOnlySpan<byte> text, FieldKind kind) => kind == FieldKind.Text ? _time?.Locate(text) : null;

    private bool IsInText(TextSearch word, in Record record, RecordText text) =>
        IsAnywhere(word, record, text) || (_withQuotes is not null && IsAnywhere(_withQuotes, record, text));

    private bool Holds(in Record record, RecordText text)
    {
        if (_hex is not null && _hex.IsIn(record, text))
        {
            _hasField = true;
            _presence = FieldPresence.Present;
            return _sign != "!=";
        }

        if (_path is null)
        {
            return IsInText(_search, record, text) || IsStoredTime(record, text.Key.Decoder) || IsStoredTime(record, text.Value.Decoder);
        }

        _hasField = false;
        _meansStoredForm = false;
        _path.SeeksNearMiss = _presence != FieldPresence.Present;
        bool holds = _path.Visit(record, text, this);

        // An operand may have the stored form, and a path may name the branch of a union.
        if ((_meansStoredForm || !_hasField) && _path.HasLogicalValues(text))
        {
            holds = _path.Visit(record, text, this, ValueForm.Underlying);
        }

        if (_presence != FieldPresence.Present)
        {
            _presence = _hasField ? FieldPresence.Present : FieldPresence.Absent;
        }

        if (holds)
        {
            return true;
        }

        // Without such a field, the term may be plain text, as in a URL or in a log line with level=error.
        return !_hasField && !IsNeverText && _asWord is not null && IsInText(_asWord, record, text);
    }
}
