using System.Text;
using Compat.Operations.Records;
using Compat.Schemas.Avro;
using Compat.Schemas.Formats;
using Compat.Schemas.Logical;
using Compat.Schemas.Serdes;
using Compat.Schemas.Values;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Operations.Values;

/// <summary>What a <see cref="PayloadDecoder"/> has made of a key or value.</summary>
public enum PayloadKind
{
    /// <summary>Nothing; the stored bytes are all there is.</summary>
    Stored,

    /// <summary>Text without quotes, such as a UUID or a key without its window.</summary>
    Text,

    /// <summary>A JSON number.</summary>
    Number,

    /// <summary>JSON by a schema of the registry.</summary>
    Schema,

    /// <summary>An envelope of Kafka Connect with logical values.</summary>
    Connect,

    /// <summary>The JSON of a coordinator's record.</summary>
    Internal,
}

/// <summary>
/// Decodes the keys or the values of a topic for people. It guesses a format only if that explains every byte. Results are valid until the
/// next record, and one thread at a time may use it.
/// </summary>
/// <param name="schemas">The registry; null to leave its formats undecoded.</param>
/// <param name="topic">The topic.</param>
/// <param name="isKey">Whether it decodes keys.</param>
/// <param name="format">The user's choice.</param>
public sealed class PayloadDecoder(ISchemaLookup? schemas, string topic, bool isKey, PayloadFormat format)
{
    private readonly CoordinatorRecords? _coordinator = CoordinatorRecords.Of(topic);
    private readonly string _subject = WireFormat.SubjectOf(topic, isKey);
    private RecordDecoder? _decoder;
    private RecordDecoder? _underlying;
    private RecordDecoder? _brief;
    private SchemaIdEvidence? _evidence;
    private byte[] _text = [];

    /// <summary>Whether it decodes keys.</summary>
    public bool IsKey => isKey;

    /// <summary>The user's choice.</summary>
    public PayloadFormat Format => format;

    /// <summary>The subject for payloads without a schema id; null for the topic's own.</summary>
    public string? Subject { get; init; }

    /// <summary>The Protobuf message of payloads without a schema id; null for the one that fits.</summary>
    public string? Message { get; init; }

    /// <summary>The result for the last record.</summary>
    public PayloadKind Kind { get; private set; }

    /// <summary>The schema that the record seems to name, also if decoding failed. An unprefixed payload has none.</summary>
    public SchemaId? Id { get; private set; }

    /// <summary>Why the bytes do not fit the chosen format, or the schema that they name.</summary>
    public string? Problem { get; private set; }

    /// <summary>The schema that has decoded the record.</summary>
    public ParsedSchema? Schema { get; private set; }

    /// <summary>The bytes after the decoded value.</summary>
    public ReadOnlyMemory<byte> Suffix { get; private set; }

    /// <summary>The <see cref="Suffix"/> as a window of Kafka Streams; null if it is none.</summary>
    public string? Window { get; private set; }

    /// <summary>The Protobuf message, unless it is the only one of its file.</summary>
    public string? MessageName => Kind == PayloadKind.Schema ? _decoder!.Result.MessageName : null;

    /// <summary>The decoded text, unless the kind is <see cref="PayloadKind.Stored"/>.</summary>
    public ReadOnlySpan<byte> Text => Kind == PayloadKind.Schema ? _decoder!.Json : _text;

    /// <summary>Whether <see cref="Brief"/> differs from <see cref="Text"/>.</summary>
    public bool HasBriefForm => Kind == PayloadKind.Schema && format != PayloadFormat.AvroJson && _decoder!.Result.NamesOptionalBranch;

    /// <summary>Larger payloads are not decoded.</summary>
    internal int MaxBytes { get; init; } = int.MaxValue;

    /// <summary>Whether a payload that fits the schema of its id needs no other evidence.</summary>
    public bool TrustsSchemaIds { get; set; }

    internal int CutAfterBytes { get; set; } = int.MaxValue;

    /// <summary>Another topic's schema that eight undecoded bytes fit exactly.</summary>
    internal ParsedSchema? DoubtedSchema { get; private set; }

    /// <summary>The JSON by the <see cref="DoubtedSchema"/>.</summary>
    internal ReadOnlySpan<byte> DoubtedText => _text;

    /// <summary>Whether an unprefixed payload fits only an earlier version of its subject.</summary>
    internal bool HasEarlierSchema { get; private set; }

    internal bool IsCut => Kind == PayloadKind.Schema && _decoder!.IsCut;

    /// <summary>Whether <see cref="Underlying"/> may differ from <see cref="Text"/>.</summary>
    internal bool HasLogicalValues =>
        Kind == PayloadKind.Connect || (Kind == PayloadKind.Schema && format != PayloadFormat.AvroJson && _decoder!.Result.DependsOnForm);

    /// <summary>Decodes the record's key or value, if it has a known format.</summary>
    public void Decode(in Record record)
    {
        Kind = PayloadKind.Stored;
        Id = null;
        Schema = null;
        HasEarlierSchema = false;
        DoubtedSchema = null;
        Suffix = default;
        Window = null;
        Problem = null;
        if (isKey ? record.IsKeyNull : record.IsValueNull)
        {
            return;
        }

        try
        {
            DecodeByFormat(record);
        }
        catch (SchemaException e)
        {
            Problem = e.Message;
        }
    }

    private void DecodeByFormat(in Record record)
    {
        if (format.IsPlain())
        {
            DecodeChosen(BytesOf(record));
        }
        else if (_coordinator is not null)
        {
            DecodeInternal(record, _coordinator);
        }
        else if (format == PayloadFormat.Unprefixed)
        {
            Problem = DecodeUnprefixed(BytesOf(record));
        }
        else
        {
            DecodeByEvidence(record);
        }
    }

    private void DecodeByEvidence(in Record record)
    {
        ReadOnlySpan<byte> bytes = BytesOf(record);
        try
        {
            DecodeIfSchemaIsNamed(record);
        }
        catch (SchemaException e)
        {
            Problem = e.Message;
        }

        if (Kind == PayloadKind.Schema)
        {
            return;
        }

        // Unprefixed Avro that begins with a null or a zero looks like a schema id.
        if (MayBeUnprefixed(bytes) && DecodeUnprefixed(bytes) is null)
        {
            Id = null;
            DoubtedSchema = null;
            Problem = null;
            return;
        }

        // A large long of Java begins like a schema id too.
        if (isKey && bytes.Length == sizeof(long) && format == PayloadFormat.Auto && Problem is not null)
        {
            Id = null;
            Problem = null;
        }

        if (Id is null && format == PayloadFormat.Auto)
        {
            Guess(bytes);
        }
    }

    /// <summary>Short text fits many schemas by chance. But a line feed is also Protobuf's tag for a string in field 1.</summary>
    private bool MayBeUnprefixed(ReadOnlySpan<byte> bytes) =>
        schemas is not null && format != PayloadFormat.AvroJson && bytes.Length <= MaxBytes && !bytes.StartsWith("{\""u8)
        && (bytes is [(byte)'\n', _, ..] || !RecordLineWriter.IsText(bytes));

    /// <summary>Returns why the subject's latest schema does not decode the bytes; null if it or an earlier one does.</summary>
    private string? DecodeUnprefixed(ReadOnlySpan<byte> bytes)
    {
        DemandSmall(bytes);
        string subject = Subject ?? _subject;
        string? problem = "No schema registry is in use.";
        if (schemas?.TryFindLatest(subject, out problem) is not { } schema)
        {
            return problem;
        }

        problem = DecodeUnprefixed(bytes, schema);
        if (problem is null)
        {
            return null;
        }

        foreach (ParsedSchema earlier in schemas.FindEarlier(subject))
        {
            if (DecodeUnprefixed(bytes, earlier) is null)
            {
                HasEarlierSchema = true;
                return null;
            }
        }

        return $"The bytes do not fit the latest schema of {SchemaJson.Quote(subject)}: {problem}";
    }

    private string? DecodeUnprefixed(ReadOnlySpan<byte> bytes, ParsedSchema schema)
    {
        bool isGuess = format != PayloadFormat.Unprefixed;
        if (isGuess && FitsByChance(schema))
        {
            return "A fit with this schema is no evidence.";
        }

        RecordDecoder decoder = PrepareDecoder();
        Suffix = default;
        Window = null;
        if (FindMismatch(bytes) is { } problem && !TryTakeWindow(bytes, key => FindMismatch(key) is null))
        {
            return problem;
        }

        Schema = schema;
        Kind = PayloadKind.Schema;
        return null;

        string? FindMismatch(ReadOnlySpan<byte> part) => decoder.DecodeUnprefixed(schema, part, Message) ?? decoder.Result switch
        {
            { UnreadBytes: > 0 and var count } => $"It leaves {count} byte(s) unread.",
            { HasUnknownFields: true } when isGuess => "It does not declare every field.",
            _ when isGuess && decoder.IsCut => "It gives too much text to be checked.",
            _ => null,
        };
    }

    /// <summary>JSON needs no schema to be read, and these Avro types accept any bytes of their length.</summary>
    private static bool FitsByChance(ParsedSchema schema) =>
        schema is { Type: SchemaType.Json }
            or AvroSchema { Root.Kind: AvroKind.Bytes or AvroKind.Fixed or AvroKind.Float or AvroKind.Double };

    private RecordDecoder PrepareDecoder()
    {
        _decoder ??= new RecordDecoder(schemas!, isKey) { Form = format.Form() };
        _decoder.CutAfterBytes = CutAfterBytes;
        return _decoder;
    }

    internal ReadOnlySpan<byte> BytesOf(in Record record) => isKey ? record.Key : record.Value;

    /// <summary>The stored bytes of the last record without the schema id, Protobuf's message index and the suffix.</summary>
    internal ReadOnlySpan<byte> BodyOf(in Record record)
    {
        ReadOnlySpan<byte> bytes = BytesOf(record)[..^Suffix.Length];
        if (Schema is null || Id is null)
        {
            return bytes;
        }

        WireFormat.Read(bytes, record.Headers, isKey, out ReadOnlySpan<byte> payload);
        return payload.IsEmpty ? payload : WireFormat.WithoutPrefix(Schema.Type, payload);
    }

    /// <summary>The text of the last record with logical types as their underlying types.</summary>
    public ReadOnlySpan<byte> Underlying(in Record record)
    {
        if (!HasLogicalValues)
        {
            return Text;
        }

        if (Schema is null)
        {
            return BytesOf(record);
        }

        _underlying ??= new RecordDecoder(schemas!, isKey);
        return DecodeAgain(record, Schema, _underlying);
    }

    /// <summary>The text of the last record without the branches of optional Avro values.</summary>
    public ReadOnlySpan<byte> Brief(in Record record)
    {
        if (!HasBriefForm)
        {
            return Text;
        }

        _brief ??= new RecordDecoder(schemas!, isKey) { Form = ValueForm.Brief };
        return DecodeAgain(record, Schema!, _brief);
    }

    private ReadOnlySpan<byte> DecodeAgain(in Record record, ParsedSchema schema, RecordDecoder decoder)
    {
        ReadOnlySpan<byte> bytes = BytesOf(record)[..^Suffix.Length];
        if (Id is null)
        {
            return decoder.DecodeUnprefixed(schema, bytes, MessageName) is null ? decoder.Json : Text;
        }

        WireFormat.Read(bytes, record.Headers, isKey, out ReadOnlySpan<byte> payload);
        return decoder.DecodePayload(schema, payload) is null ? decoder.Json : Text;
    }

    private void DecodeChosen(ReadOnlySpan<byte> bytes)
    {
        DemandSmall(bytes);
        if (format == PayloadFormat.Connect)
        {
            _text = ConnectEnvelope.Decode(bytes, out _);
            Kind = PayloadKind.Connect;
            return;
        }

        int size = PlainFormats.SizeOf(format) ?? bytes.Length;
        if (size != bytes.Length && !TryTakeWindow(bytes, key => key.Length == size))
        {
            throw new SchemaException($"It has {bytes.Length} byte(s), and the format {format.Name()} has {size}.");
        }

        string text = PlainFormats.Print(format, bytes[..size]);
        bool isText = format is PayloadFormat.Text or PayloadFormat.Hex or PayloadFormat.Uuid || JavaNumber.IsWord(text);
        _text = Encoding.UTF8.GetBytes(text);
        Kind = isText ? PayloadKind.Text : PayloadKind.Number;
    }

    private void DecodeInternal(in Record record, CoordinatorRecords coordinator)
    {
        DemandSmall(BytesOf(record));
        try
        {
            byte[] key = record.Key.ToArray();
            short type = CoordinatorRecords.PrefixOf(key);
            string keyJson = coordinator.KeyJson(key) ?? throw new SchemaException($"Its record type {type} is unknown.");
            string json = isKey ? $"{{\"type\":{type},\"data\":{keyJson}}}" : coordinator.ValueJson(type, record.Value.ToArray());
            _text = Encoding.UTF8.GetBytes(json);
            Kind = PayloadKind.Internal;
        }
        catch (WireFormatException e)
        {
            throw new SchemaException($"It is not a record of the coordinator. {e.Message}");
        }
    }

    private void Guess(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > MaxBytes)
        {
            return;
        }

        if (TryTakeWindow(bytes, RecordLineWriter.IsText))
        {
            _text = bytes[..^Suffix.Length].ToArray();
            Kind = PayloadKind.Text;
        }
        else if (ConnectEnvelope.MayHaveLogicalTypes(bytes))
        {
            try
            {
                _text = ConnectEnvelope.Decode(bytes, out bool hasConverted);
                Kind = hasConverted ? PayloadKind.Connect : PayloadKind.Stored;
            }
            catch (SchemaException)
            {
                // It is other JSON, or text.
            }
        }
    }

    private void DecodeIfSchemaIsNamed(in Record record)
    {
        ReadOnlySpan<byte> bytes = BytesOf(record);
        if (schemas is null || WireFormat.Read(bytes, record.Headers, isKey, out ReadOnlySpan<byte> payload) is not { } id)
        {
            return;
        }

        if (!id.IsPlausible && format == PayloadFormat.Auto)
        {
            return;
        }

        Id = id;
        DemandSmall(bytes);
        if (schemas.TryFind(id, _subject, out string? problem) is not { } schema)
        {
            Problem = problem;
            return;
        }

        ReadPayload(schema, payload);
        bool isIdInHeader = payload.Length >= bytes.Length;
        if (format == PayloadFormat.Auto && !isIdInHeader && !TrustsSchemaIds)
        {
            _evidence ??= new SchemaIdEvidence(schemas, topic, isKey);
            Problem = _evidence.FindDoubt(record, id, bytes.Length - Suffix.Length, Window is null ? Suffix.Length : 0);
        }

        if (Problem is null)
        {
            Schema = schema;
            Kind = PayloadKind.Schema;
        }
        else if (Suffix.IsEmpty && _evidence!.IsForSamePart(id))
        {
            DoubtedSchema = schema;
            _text = _decoder!.Json.ToArray();
        }
    }

    private void ReadPayload(ParsedSchema schema, ReadOnlySpan<byte> payload)
    {
        RecordDecoder decoder = PrepareDecoder();
        if (FitsExactly(payload) || TryTakeWindow(payload, FitsExactly))
        {
            return;
        }

        if (decoder.DecodePayload(schema, payload) is { } problem)
        {
            throw new SchemaException($"The bytes do not fit schema {Id}: {problem}");
        }

        Suffix = payload[^decoder.Result.UnreadBytes..].ToArray();

        bool FitsExactly(ReadOnlySpan<byte> part) => decoder.DecodePayload(schema, part) is null && decoder.Result.UnreadBytes == 0;
    }

    private bool TryTakeWindow(ReadOnlySpan<byte> bytes, KeyTest isWholeKey)
    {
        if (!isKey)
        {
            return false;
        }

        foreach (int size in StreamsWindow.Sizes)
        {
            if (StreamsWindow.Describe(bytes, size) is { } window && isWholeKey(bytes[..^size]))
            {
                Window = window;
                Suffix = bytes[^size..].ToArray();
                return true;
            }
        }

        return false;
    }

    private void DemandSmall(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > MaxBytes)
        {
            throw new SchemaException($"It has more than {MaxBytes >> 20} MB, so it is not decoded.");
        }
    }

    private delegate bool KeyTest(ReadOnlySpan<byte> key);
}
