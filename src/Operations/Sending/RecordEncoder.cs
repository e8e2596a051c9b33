using Compat.Operations.Records;
using Compat.Operations.Values;
using Compat.Schemas.Avro;
using Compat.Schemas.Formats;
using Compat.Schemas.Logical;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Schemas.Values;
using Compat.Wire.Records;

namespace Compat.Operations.Sending;

/// <summary>
/// Encodes the keys and values that name a schema or a format. Each schema is looked up once, so all records get the same version.
/// Lookups block, and one thread at a time may use it.
/// </summary>
internal sealed class RecordEncoder
{
    private const int MaxSchemas = 1000;
    private const int InvalidNameStatus = 422;

    private readonly Dictionary<(string? Id, string? Subject, bool IsKey), WriterSchema> _schemas = [];
    private readonly WriteTarget _target;
    private readonly WriteWarnings _warnings;
    private readonly AvroDoubts _doubts;
    private readonly CellDoubts _cells;
    private RowEncoder? _rows;
    private long _line;

    public RecordEncoder(WriteTarget target, WriteWarnings warnings)
    {
        _target = target;
        _warnings = warnings;
        _doubts = new AvroDoubts(
            (text, cause) => warnings.Found(_line, text, cause), (question, text) => warnings.Doubt(question, _line, text, isError: true), warnings.Settle)
        {
            IsTest = target.Policy.Ids == IdOrigin.Test,
        };
        _cells = new CellDoubts(warnings);
    }

    private RemoteSchemas Registry => _target.Registry;

    private string Topic => _target.Topic;

    private PayloadEncoder Validating => field ??= new() { Doubts = _doubts, WarnOfJson = (cause, text) => _warnings.Warn(_line, text, cause) };

    private PayloadEncoder Unchecked => field ??= new() { ValidatesJson = false };

    /// <summary>Uses the schema, or else what the part names. Returns a description of the encoding; null for none.</summary>
    internal string? Encode(RecordLine record, LinePart part, WriterSchema? schema)
    {
        bool isKey = part == record.Key;
        if (schema is null && part.Format == PayloadFormat.Unprefixed)
        {
            part.Subject ??= WireFormat.SubjectOf(Topic, isKey);
        }

        bool hasSchema = schema is not null || (part.SchemaId ?? part.Subject) is not null;
        if (!hasSchema && part.Format == PayloadFormat.Auto && part.Suffix is null)
        {
            return null;
        }

        try
        {
            if (hasSchema && part.Format.IsPlain())
            {
                throw new SchemaException($"The format {part.Format.Name()} uses no schema. Leave out one of the two.");
            }

            PayloadDecoder? original = DecodeStored(record, part, isKey, out bool isUnchanged, out EditedPart? edit);
            if (isUnchanged || part.IsNull)
            {
                part.Bytes = isUnchanged ? part.Stored : null;
                return null;
            }

            schema ??= hasSchema ? Find(part, isKey) : null;
            byte[]? encoded = schema is null
                ? EncodePlain(part, part.Bytes!.Value.Span, original)
                : EncodeWithSchema(record, part, schema, original, edit);
            part.Bytes = Append(encoded, part.Suffix ?? InheritedSuffix(part, original));
            return schema?.Describe(part.Format) ?? (part.Format is PayloadFormat.Auto or PayloadFormat.Text ? null : part.Format.Name());
        }
        catch (Exception e) when (e is SchemaException || (e is RegistryClientException refusal && IsWrongName(refusal)))
        {
            string means = hasSchema ? $" with {schema?.Name ?? WriterSchema.NameOf(part.SchemaId, part.Subject)}" : "";
            throw new LineException(record.Line, $"The {(isKey ? "key" : "value")} cannot be serialized{means}. {e.Message}");
        }
    }

    /// <summary>An edited key keeps its window. Other unread bytes belong to their schema.</summary>
    private static ReadOnlyMemory<byte> InheritedSuffix(LinePart part, PayloadDecoder? original) =>
        original is not null && (original.Window is not null || part.SchemaId == original.Id?.ToString()) ? original.Suffix : default;

    private static ReadOnlyMemory<byte>? Append(byte[]? encoded, ReadOnlyMemory<byte> suffix)
    {
        if (encoded is null)
        {
            return null;
        }

        byte[] joined = suffix.IsEmpty ? encoded : [.. encoded, .. suffix.Span];
        return joined;
    }

    private static byte[] EncodePlain(LinePart part, ReadOnlySpan<byte> text, PayloadDecoder? original) =>
        original?.Kind == PayloadKind.Connect
            ? ConnectEnvelope.Encode(text, part.Stored!.Value.Span)
            : PlainFormats.Encode(part.Format, text);

    private static CsvRow? RowOf(RecordLine record, LinePart part, WriterSchema schema, string? message)
    {
        if (part.IsRow)
        {
            return part.Row ?? CsvRow.Parse(part.Bytes!.Value.Span) with { Separator = part.Separator };
        }

        ReadOnlySpan<byte> text = part.Bytes!.Value.Span;
        return part == record.Key && record.KeyField is { } path && text is not [(byte)'{', ..]
            ? schema.RowOfKey(path, text, message)
            : null;
    }

    private byte[]? EncodeWithSchema(RecordLine record, LinePart part, WriterSchema schema, PayloadDecoder? original, EditedPart? edit)
    {
        schema.Schema.DemandNoWriteRule();
        _line = record.Line;
        _doubts.IsPrinted = part.IsPrinted;
        string? message = part.Message ?? InheritedMessage(part, original) ?? schema.Message;
        PayloadEncoder encoder = schema.ValidatesJson ? Validating : Unchecked;
        ValueForm form = part.Format.Form();
        ReadOnlyMemory<byte>? encoded;
        if (RowOf(record, part, schema, message) is { } row)
        {
            if (_rows?.IsFor(schema.Schema, message, row) != true)
            {
                _rows = new RowEncoder(schema.Schema, message, row.Columns, part.IsRow ? record.KeyField : null);
            }

            _rows.CheckDropped(row, record.Line, _warnings);
            encoded = _rows.Encode(row, encoder, form == ValueForm.Either ? ValueForm.Logical : form);
            _cells.Check(row, record.Line, _rows.Map);
        }
        else
        {
            // Printed JSON may have decimals as bytes, which must not be read as numbers in quotes.
            form = part.IsPrinted && form == ValueForm.Logical ? ValueForm.Either : form;
            ValueSyntax syntax = part.IsJson ? ValueSyntax.Json : ValueSyntax.JsonOrString;
            encoded = encoder.Encode(schema.Schema, part.Bytes!.Value.Span, message, syntax, form);
        }

        if (encoded is not { } payload)
        {
            return null;
        }

        return edit?.Frame(schema.Schema.Type, payload.Span, part) ?? schema.Frame(payload.Span, record, part);
    }

    /// <summary>An edited record keeps its Protobuf message. The only message of a file is kept within the file's subjects.</summary>
    private string? InheritedMessage(LinePart part, PayloadDecoder? original)
    {
        if (original is not { Schema.Type: SchemaType.Protobuf, MessageName: null, Id: not null } || part.Subject is null)
        {
            return original?.MessageName;
        }

        bool isSameSubject = Registry.SubjectsOf(original.Id!, WireFormat.SubjectOf(Topic, original.IsKey)).Contains(part.Subject);
        return isSameSubject ? original.Schema.Name : null;
    }

    /// <summary>Decodes the bytes that a text came from; null if there are none, or if they have another format.</summary>
    /// <remarks>There is no <paramref name="edit"/> if the user has chosen another format, schema or message.</remarks>
    private PayloadDecoder? DecodeStored(RecordLine line, LinePart part, bool isKey, out bool isUnchanged, out EditedPart? edit)
    {
        isUnchanged = false;
        edit = null;
        if (part.Stored is null)
        {
            return null;
        }

        using var batch = new RecordBatchBuilder();
        batch.Append(0, isKey ? part.Stored : null, isKey ? null : part.Stored, line.Headers);
        bool hasNoId = part.Format.IsPlain() || part.Format == PayloadFormat.Unprefixed;
        var decoder = new PayloadDecoder(Registry, Topic, isKey, hasNoId ? part.Format : PayloadFormat.Schema);
        foreach (Record stored in new RecordBatch(batch.Build()).Records())
        {
            decoder.Decode(stored);
            if (decoder.Kind == PayloadKind.Stored || !HasSameEncoding(part, decoder))
            {
                continue;
            }

            edit = part.IsEdit && decoder.Kind == PayloadKind.Schema ? new EditedPart(decoder, stored) : null;

            // The editor shows JSON as it is stored, so a change of its white space is an edit too.
            bool isSentAsWritten = part.IsEdit && decoder.Schema?.Type == SchemaType.Json;
            isUnchanged = !isSentAsWritten && HasSameText(part, decoder, stored);
        }

        return decoder.Kind == PayloadKind.Stored ? null : decoder;
    }

    private static bool HasSameEncoding(LinePart part, PayloadDecoder original) =>
        part.SchemaId == original.Id?.ToString()
        && (part.Format == PayloadFormat.Unprefixed) == (original is { Kind: PayloadKind.Schema, Id: null })
        && (part.Message is null || part.Message == original.MessageName)
        && (part.Suffix is not { } suffix || suffix.Span.SequenceEqual(original.Suffix.Span));

    private static bool HasSameText(LinePart part, PayloadDecoder original, in Record stored)
    {
        ReadOnlySpan<byte> text = part.Bytes is { } given ? given.Span : "null"u8;
        if (original.Kind is PayloadKind.Text or PayloadKind.Number)
        {
            return text.SequenceEqual(original.Text);
        }

        return IsSameJson(text, original.Text) || (part.Format != PayloadFormat.Schema && IsSameJson(text, original.Underlying(stored)));
    }

    internal static bool IsSameJson(ReadOnlySpan<byte> text, ReadOnlySpan<byte> json)
    {
        if (text.SequenceEqual(json) || (PayloadLines.ContentOfString(json) is { } content && text.SequenceEqual(content)))
        {
            return true;
        }

        return text is [(byte)'{' or (byte)'[', ..] && Compact(text) == Compact(json);

        static string Compact(ReadOnlySpan<byte> value) => JsonValue.From(SchemaJson.Parse(value, "It")).ToJson(JsonStyle.AsWritten);
    }

    private static bool IsWrongName(RegistryClientException refusal) => refusal.IsNotFound || refusal.Status == InvalidNameStatus;

    private WriterSchema Find(LinePart part, bool isKey)
    {
        var key = (part.SchemaId, part.Subject, isKey);
        if (_schemas.TryGetValue(key, out WriterSchema? found))
        {
            return found;
        }

        if (_schemas.Count >= MaxSchemas)
        {
            throw new SchemaException($"One request may use at most {MaxSchemas} schemas.");
        }

        RemoteSchema schema = Fetch(part, isKey);
        if (schema.Id <= 0)
        {
            throw new SchemaException("It has no id.");
        }

        found = new WriterSchema(Registry.Parse(schema), schema.Id, part.SchemaId is null ? part.Subject : null);
        _schemas[key] = found;
        return found;
    }

    private RemoteSchema Fetch(LinePart part, bool isKey)
    {
        RegistryClient client = Registry.Client;
        if (part.SchemaId is not { } id)
        {
            return client.Get(part.Subject!, RegistryClient.Latest);
        }

        if (int.TryParse(id, out int number))
        {
            return client.Get(new SchemaId(number), part.Subject ?? WireFormat.SubjectOf(Topic, isKey));
        }

        return client.Get(new SchemaId(0, id), subject: null) with { Id = client.NumberOf(id, out _) };
    }
}
