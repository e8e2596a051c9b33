using Compat.Operations.Records;
using Compat.Operations.Values;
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
public sealed class RecordEncoder(RemoteSchemas? registry, string topic)
{
    private const int MaxSchemas = 1000;
    private const int InvalidNameStatus = 422;

    private readonly Dictionary<string, NumberedSchema> _schemas = [];
    private readonly PayloadEncoder _encoder = new();

    private RemoteSchemas Registry => registry ?? throw new SchemaException("No schema registry is in use.");

    /// <summary>Replaces the text of a key or value that names a schema by its stored form.</summary>
    /// <exception cref="LineException">The schema does not exist, or the text does not fit it.</exception>
    /// <exception cref="RegistryClientException">The registry cannot be asked, or refuses to answer.</exception>
    public void Encode(RecordLine record)
    {
        Encode(record, record.Key, isKey: true);
        Encode(record, record.Value, isKey: false);
    }

    private void Encode(RecordLine record, LinePart part, bool isKey)
    {
        if (part.Format == PayloadFormat.Unprefixed)
        {
            part.Subject ??= WireFormat.SubjectOf(topic, isKey);
        }

        string? schemaName = part.SchemaId ?? part.Subject;
        if (schemaName is null && part.Format == PayloadFormat.Auto && part.Suffix is null)
        {
            return;
        }

        try
        {
            if (schemaName is not null && part.Format.IsPlain())
            {
                throw new SchemaException($"The format {part.Format.Name()} uses no schema. Leave out one of the two.");
            }

            PayloadDecoder? original = DecodeStored(record, part, isKey, out bool isUnchanged);
            if (isUnchanged)
            {
                part.Bytes = part.Stored;
            }
            else if (part.Bytes is { } text)
            {
                byte[]? encoded = schemaName is null ? EncodePlain(part, text.Span, original) : EncodeWithSchema(record, part, original);
                part.Bytes = Append(encoded, part.Suffix ?? InheritedSuffix(part, original));
            }
        }
        catch (Exception e) when (e is SchemaException || (e is RegistryClientException refusal && IsWrongName(refusal)))
        {
            string kind = part.SchemaId is null ? "subject" : "schema";
            string means = schemaName is null ? "" : $" with the {kind} {SchemaJson.Quote(schemaName)}";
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

    private byte[]? EncodeWithSchema(RecordLine record, LinePart part, PayloadDecoder? original)
    {
        bool isKey = part == record.Key;
        NumberedSchema found = Find(part, isKey);
        string? message = part.Message ?? InheritedMessage(part, original);
        if (part.IsRow)
        {
            part.Bytes = found.Cells.Apply(part.Bytes!.Value, message);
            part.Format = part.Format == PayloadFormat.Unprefixed ? part.Format : PayloadFormat.Schema;
        }

        ValueSyntax syntax = part.IsJson ? ValueSyntax.Json : ValueSyntax.JsonOrString;
        ReadOnlyMemory<byte>? encoded = _encoder.Encode(found.Schema, part.Bytes!.Value.Span, message, syntax, part.Format.Form());

        // A consumer would prefer an id in a copied header to the one before the payload.
        if (record.Headers is { } headers)
        {
            record.Headers = Array.FindAll(headers, header => header.Key != (isKey ? "__key_schema_id" : "__value_schema_id"));
        }

        if (part.Format == PayloadFormat.Unprefixed && encoded is { } unprefixed)
        {
            return WireFormat.WithoutPrefix(found.Schema.Type, unprefixed.Span);
        }

        return encoded is { } payload ? WireFormat.WithPrefix(found.Id, payload.Span) : null;
    }

    /// <summary>An edited record keeps its Protobuf message. The only message of a file is kept within the file's subjects.</summary>
    private string? InheritedMessage(LinePart part, PayloadDecoder? original)
    {
        if (original is not { Schema.Type: SchemaType.Protobuf, MessageName: null, Id: not null } || part.Subject is null)
        {
            return original?.MessageName;
        }

        bool isSameSubject = Registry.SubjectsOf(original.Id!, WireFormat.SubjectOf(topic, original.IsKey)).Contains(part.Subject);
        return isSameSubject ? original.Schema.Name : null;
    }

    /// <summary>Decodes the bytes that a text came from; null if there are none, or if they have another format.</summary>
    private PayloadDecoder? DecodeStored(RecordLine line, LinePart part, bool isKey, out bool isUnchanged)
    {
        isUnchanged = false;
        if (part.Stored is null)
        {
            return null;
        }

        using var batch = new RecordBatchBuilder();
        batch.Append(0, isKey ? part.Stored : null, isKey ? null : part.Stored, line.Headers);
        bool hasNoId = part.Format.IsPlain() || part.Format == PayloadFormat.Unprefixed;
        var decoder = new PayloadDecoder(registry, topic, isKey, hasNoId ? part.Format : PayloadFormat.Schema);
        foreach (Record stored in new RecordBatch(batch.Build()).Records())
        {
            decoder.Decode(stored);
            isUnchanged = decoder.Kind != PayloadKind.Stored && HasSameEncoding(part, decoder) && HasSameText(part, decoder, stored);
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

    private static bool IsSameJson(ReadOnlySpan<byte> text, ReadOnlySpan<byte> json)
    {
        if (text.SequenceEqual(json) || (PayloadLines.ContentOfString(json) is { } content && text.SequenceEqual(content)))
        {
            return true;
        }

        return text is [(byte)'{' or (byte)'[', ..] && Compact(text) == Compact(json);

        static string Compact(ReadOnlySpan<byte> value) => JsonValue.From(SchemaJson.Parse(value, "It")).ToJson(JsonStyle.AsWritten);
    }

    private static bool IsWrongName(RegistryClientException refusal) => refusal.IsNotFound || refusal.Status == InvalidNameStatus;

    private NumberedSchema Find(LinePart part, bool isKey)
    {
        string key = $"{part.SchemaId} {part.Subject}";
        if (_schemas.TryGetValue(key, out NumberedSchema? found))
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

        found = new NumberedSchema(Registry.Parse(schema), schema.Id);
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
            return client.Get(new SchemaId(number), part.Subject ?? WireFormat.SubjectOf(topic, isKey));
        }

        return client.Get(new SchemaId(0, id), subject: null) with { Id = client.NumberOf(id, out _) };
    }

    private sealed record NumberedSchema(ParsedSchema Schema, int Id)
    {
        public CellTypes Cells { get; } = new(Schema);
    }
}
