using System.Text;
using Compat.Operations.Records;
using Compat.Operations.Values;
using Compat.Schemas.Formats;
using Compat.Schemas.Serdes;

namespace Compat.Testing.Records;

/// <summary>How a test has written a key or a value.</summary>
internal enum PatternKind
{
    Bytes,
    Text,
    Json,
}

/// <summary>The expected key, value or header value of a record, for one assertion.</summary>
/// <param name="bytes">What sending it without a schema would store.</param>
/// <param name="kind">How it was written.</param>
/// <param name="format">The test's choice among the formats with a schema.</param>
internal sealed class PayloadPattern(byte[] bytes, PatternKind kind, PayloadFormat format = PayloadFormat.Auto)
{
    private const int FloatDigits = 7;
    private const int DoubleDigits = 15;

    private static readonly PayloadFormat[] NumberFormats =
        [PayloadFormat.JavaShort, PayloadFormat.JavaInteger, PayloadFormat.JavaLong, PayloadFormat.JavaFloat, PayloadFormat.JavaDouble];

    private readonly string _text = Encoding.UTF8.GetString(bytes);
    private ValuePattern? _value;
    private byte[][]? _numbers;
    private string? _misfit;
    private string? _undecoded;
    private bool _hasFitted;

    public PayloadFormat Format => format;

    /// <summary>Whether the test has chosen an encoding other than that of the registry's serializers.</summary>
    public bool NamesEncoding => kind == PatternKind.Bytes || format == PayloadFormat.Unprefixed;

    /// <inheritdoc cref="ValuePattern.ComparesInstants"/>
    public bool ComparesInstants { get; init; }

    /// <summary>Further encodings that match exactly.</summary>
    public byte[][] OtherBytes { get; init; } = [];

    /// <summary>Why the comparisons so far may have missed a record. A topic may have several types, so one fitting schema is enough.</summary>
    public string? Doubt => _undecoded ?? (_hasFitted ? null : _misfit);

    /// <summary>Names a record that the text would match as JSON. A test may compare the text on purpose.</summary>
    public string? JsonDoubt { get; private set; }

    private ValuePattern Value => _value ??= new(bytes, kind == PatternKind.Json ? ValueSyntax.Json : ValueSyntax.JsonOrString, format.Form())
    {
        ComparesInstants = ComparesInstants,
    };

    public static PayloadPattern? OfText(string? text) => text is null ? null : new(Encoding.UTF8.GetBytes(text), PatternKind.Text);

    public bool Matches(ReadOnlyMemory<byte>? stored, SchemaValue? decoded)
    {
        if (stored is not { } actual)
        {
            return false;
        }

        bool isEqual = actual.Span.SequenceEqual(bytes) || HasOtherBytes(actual.Span);
        if (isEqual || kind == PatternKind.Bytes)
        {
            return isEqual;
        }

        return MatchesNumber(actual) || MatchesLossyText(actual.Span) || (decoded is null ? MatchesPlain(actual.Span) : MatchesDecoded(decoded));
    }

    public override string ToString() => kind == PatternKind.Json ? KafkaRecord.Shorten(_text) : KafkaRecord.Show(bytes);

    private bool HasOtherBytes(ReadOnlySpan<byte> actual)
    {
        foreach (byte[] other in OtherBytes)
        {
            if (actual.SequenceEqual(other))
            {
                return true;
            }
        }

        return false;
    }

    // A test may pass the text of a record that is not UTF-8.
    private bool MatchesLossyText(ReadOnlySpan<byte> actual) => _text.Contains('\uFFFD', StringComparison.Ordinal) && Encoding.UTF8.GetString(actual) == _text;

    private bool MatchesDecoded(SchemaValue decoded)
    {
        bool isMatch = Value.Matches(decoded, out string? misfit);
        _hasFitted |= misfit is null;
        if (misfit is not null)
        {
            _misfit ??= $"The pattern {this} fits the schema of no record. {misfit}";
        }

        return isMatch;
    }

    private bool MatchesPlain(ReadOnlySpan<byte> actual)
    {
        if (kind == PatternKind.Json && Value.MatchesJson(actual))
        {
            return true;
        }

        if (kind == PatternKind.Text && JsonDoubt is null && _text.AsSpan().TrimStart() is ['{' or '[', ..] && Value.MatchesJson(actual))
        {
            JsonDoubt = $"The pattern {this} was compared as text, but as JSON it matches {KafkaRecord.Show(actual.ToArray())}. "
                + "Use a predicate in where. Outside .NET, you can also pass an object instead of a string.";
        }

        if (bytes is [(byte)'{' or (byte)'[', ..] && !RecordLineWriter.IsText(actual))
        {
            _undecoded ??= $"The pattern {this} cannot be compared with binary data that the cluster's schema registry does not decode.";
        }

        return false;
    }

    private bool MatchesNumber(ReadOnlyMemory<byte> actual)
    {
        if (actual.Length is not (sizeof(short) or sizeof(int) or sizeof(long)) || bytes is not [(byte)'-' or (>= (byte)'0' and <= (byte)'9'), ..])
        {
            return false;
        }

        _numbers ??= [.. NumberFormats.Select(TryEncode).OfType<byte[]>()];
        if (!Array.Exists(_numbers, number => actual.Span.SequenceEqual(number)))
        {
            return false;
        }

        if (kind == PatternKind.Json && !RecordLineWriter.IsText(actual.Span))
        {
            return true;
        }

        // The text "1234" is also the integer 825373492.
        _undecoded ??= $"The pattern {this} was compared as text, but a record has the bytes of that number in binary form.";
        return false;
    }

    private byte[]? TryEncode(PayloadFormat number)
    {
        // A rounded id would match its neighbours.
        bool isWhole = !bytes.AsSpan().ContainsAny(".eE"u8);
        bool mayBeRounded = (number, bytes.Length) is (PayloadFormat.JavaFloat, > FloatDigits) or (PayloadFormat.JavaDouble, > DoubleDigits);
        if (isWhole && mayBeRounded)
        {
            return null;
        }

        try
        {
            return PlainFormats.Encode(number, bytes);
        }
        catch (SchemaException)
        {
            return null;
        }
    }
}
