using System.Text;
using Compat.Operations.Records;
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
    private const string ForceAdvice = "The format schema decodes it anyway.";

    private readonly CoordinatorRecords? _coordinator = CoordinatorRecords.Of(topic);
    private readonly string _subject = WireFormat.SubjectOf(topic, isKey);
    private RecordDecoder? _decoder;
    private RecordDecoder? _underlying;
    private byte[] _text = [];

    /// <summary>Whether it decodes keys.</summary>
    public bool IsKey => isKey;

    /// <summary>The user's choice.</summary>
    public PayloadFormat Format => format;

    /// <summary>The result for the last record.</summary>
    public PayloadKind Kind { get; private set; }

    /// <summary>The schema that the record seems to name, also if decoding failed.</summary>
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

    /// <summary>Larger payloads are not decoded.</summary>
    internal int MaxBytes { get; init; } = int.MaxValue;

    /// <summary>Whether a payload that fits the schema of its id needs no other evidence.</summary>
    internal bool TrustsSchemaIds { get; set; }

    internal int CutAfterBytes { get; set; } = int.MaxValue;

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
        else if (!DecodeIfSchemaIsNamed(record) && format == PayloadFormat.Auto)
        {
            Guess(BytesOf(record));
        }
    }

    internal ReadOnlySpan<byte> BytesOf(in Record record) => isKey ? record.Key : record.Value;

    /// <summary>The text of the last record with logical types as their underlying types.</summary>
    internal ReadOnlySpan<byte> Underlying(in Record record)
    {
        if (!HasLogicalValues)
        {
            return Text;
        }

        ReadOnlySpan<byte> bytes = BytesOf(record)[..^Suffix.Length];
        if (Schema is null)
        {
            return bytes;
        }

        WireFormat.Read(bytes, record.Headers, isKey, out ReadOnlySpan<byte> payload);
        _underlying ??= new RecordDecoder(schemas!, isKey);
        return _underlying.DecodePayload(Schema, payload) is null ? _underlying.Json : Text;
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

    /// <summary>False if the record names no schema.</summary>
    private bool DecodeIfSchemaIsNamed(in Record record)
    {
        ReadOnlySpan<byte> bytes = BytesOf(record);
        if (schemas is null || WireFormat.Read(bytes, record.Headers, isKey, out ReadOnlySpan<byte> payload) is not { } id)
        {
            return false;
        }

        if (!id.IsPlausible && format == PayloadFormat.Auto)
        {
            return false;
        }

        Id = id;
        DemandSmall(bytes);
        if (schemas.TryFind(id, _subject, out string? problem) is not { } schema)
        {
            Problem = problem;
            return true;
        }

        ReadPayload(schema, payload);
        bool isIdInHeader = payload.Length >= bytes.Length;
        if (format == PayloadFormat.Auto && !isIdInHeader && !TrustsSchemaIds)
        {
            DemandEvidence(id, bytes.Length);
        }

        Schema = schema;
        Kind = PayloadKind.Schema;
        return true;
    }

    private void ReadPayload(ParsedSchema schema, ReadOnlySpan<byte> payload)
    {
        _decoder ??= new RecordDecoder(schemas!, isKey) { Form = format.Form() };
        _decoder.CutAfterBytes = CutAfterBytes;
        if (FitsExactly(payload) || TryTakeWindow(payload, FitsExactly))
        {
            return;
        }

        if (_decoder.DecodePayload(schema, payload) is { } problem)
        {
            throw new SchemaException($"The bytes do not fit schema {Id}: {problem}");
        }

        Suffix = payload[^_decoder.Result.UnreadBytes..].ToArray();

        bool FitsExactly(ReadOnlySpan<byte> part) => _decoder.DecodePayload(schema, part) is null && _decoder.Result.UnreadBytes == 0;
    }

    /// <summary>Every long from 2^24 on begins like a schema id, and its last three bytes often fit that schema.</summary>
    private void DemandEvidence(SchemaId id, int size)
    {
        bool hasUnreadBytes = Window is null && !Suffix.IsEmpty;
        bool mayBeLong = size - Suffix.Length == sizeof(long);
        if (!hasUnreadBytes && !mayBeLong)
        {
            return;
        }

        IReadOnlyList<string> subjects = schemas!.SubjectsOf(id, _subject);
        if (hasUnreadBytes && !subjects.Contains(_subject))
        {
            throw new SchemaException($"It begins like schema {id}, which leaves {Suffix.Length} byte(s) unread. {ForceAdvice}");
        }

        if (subjects.Count > 0 && subjects.All(IsForOtherData))
        {
            throw new SchemaException($"It may be a long, or fit schema {id} of {SchemaJson.Quote(subjects[0])}. {ForceAdvice}");
        }
    }

    /// <summary>Dead-letter topics and mirrors hold the records of a topic whose name is part of theirs.</summary>
    private bool IsForOtherData(string subject)
    {
        string ending = WireFormat.SubjectOf("", isKey);
        string name = subject[(subject.LastIndexOf(':') + 1)..];
        return name.EndsWith(ending, StringComparison.Ordinal)
            ? !topic.Contains(name[..^ending.Length], StringComparison.Ordinal)
            : name.EndsWith(WireFormat.SubjectOf("", !isKey), StringComparison.Ordinal);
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
