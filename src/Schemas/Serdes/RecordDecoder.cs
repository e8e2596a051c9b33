using System.Text.Encodings.Web;
using System.Text.Json;
using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf;
using Compat.Schemas.Protobuf.Values;
using Compat.Wire.Records;

namespace Compat.Schemas.Serdes;

/// <summary>Decodes the keys or the values of records as JSON. One thread at a time may use it.</summary>
/// <param name="schemas">The source of the schemas.</param>
/// <param name="isKey">Whether it decodes keys.</param>
public sealed class RecordDecoder(ISchemaLookup schemas, bool isKey)
{
    private readonly LimitedBuffer _buffer = new();
    private Utf8JsonWriter? _json;
    private int _length;
    private (ParsedSchema? Schema, string? Message) _indexed;
    private List<byte[]> _indexes = [];

    /// <summary>Whether Protobuf fields have their declared names instead of their JSON names.</summary>
    public bool KeepsFieldNames { get; init; }

    /// <summary>Whether an outermost Avro union names no branch. Such JSON cannot always be encoded again.</summary>
    public bool OmitsOuterBranch { get; init; }

    /// <summary>The form of logical types.</summary>
    public ValueForm Form { get; init; }

    /// <summary>What the last decoding has found, unless it <see cref="IsCut"/>.</summary>
    internal DecodeResult Result { get; private set; }

    /// <summary>Decoding stops soon after this many bytes of JSON.</summary>
    internal int CutAfterBytes { get; set; } = int.MaxValue;

    /// <summary>Whether <see cref="Json"/> is only the start of the value.</summary>
    internal bool IsCut { get; private set; }

    /// <summary>The schema id of the last record that was decoded; null if it had none, or if decoding failed.</summary>
    public SchemaId? Id { get; private set; }

    /// <summary>The JSON of the last record, if it has an <see cref="Id"/>. It is valid until the next call.</summary>
    public ReadOnlySpan<byte> Json => _buffer.Written[.._length];

    /// <summary>False if the key or value is null or has no schema id.</summary>
    /// <exception cref="SchemaException">The schema is unknown, or the bytes do not fit it.</exception>
    public bool TryDecode(in Record record, string topic)
    {
        Id = null;
        if ((isKey ? record.IsKeyNull : record.IsValueNull) || WireFormat.Read(isKey ? record.Key : record.Value, record.Headers, isKey, out ReadOnlySpan<byte> payload) is not { } id)
        {
            return false;
        }

        ParsedSchema schema = schemas.Find(id, WireFormat.SubjectOf(topic, isKey));
        if (DecodePayload(schema, payload) is { } problem)
        {
            throw new SchemaException($"The bytes do not fit schema {id}: {problem}");
        }

        Id = id;
        return true;
    }

    /// <summary>Decodes the bytes after the schema id. Returns why they do not fit; null if they do.</summary>
    internal string? DecodePayload(ParsedSchema schema, ReadOnlySpan<byte> payload)
    {
        string? problem = Decode(schema, payload);
        bool fitsWithIndex = problem is not null && MayLackIndex(schema, payload) && Decode(schema, WithFirstIndex(payload)) is null;
        return fitsWithIndex ? null : problem;
    }

    /// <summary>Like <see cref="DecodePayload"/>, without a message index. It prefers a message that declares every field.</summary>
    internal string? DecodeUnprefixed(ParsedSchema schema, ReadOnlySpan<byte> bytes, string? messageName)
    {
        if (schema is not ProtobufSchema protobuf)
        {
            return Decode(schema, bytes);
        }

        if (_indexed != (schema, messageName))
        {
            _indexes = MessageIndexes.Candidates(protobuf.Files.Effective, messageName);
            _indexed = (schema, messageName);
        }

        foreach (byte[] index in _indexes)
        {
            string? problem = Decode(schema, [.. index, .. bytes]);
            if (_indexes.Count == 1 || (problem is null && !Result.HasUnknownFields))
            {
                return problem;
            }
        }

        return Decode(schema, [.. _indexes[0], .. bytes]);
    }

    /// <summary>The serializer of kafkajs writes no message index. A message begins with a tag of 8 or more, which as an index would mean four levels of nesting.</summary>
    private static bool MayLackIndex(ParsedSchema schema, ReadOnlySpan<byte> payload) => schema.Type == SchemaType.Protobuf && payload is [] or [>= 8, ..];

    private static byte[] WithFirstIndex(ReadOnlySpan<byte> message) => [0, .. message];

    /// <summary>Returns why the payload does not fit; null if it does.</summary>
    private string? Decode(ParsedSchema schema, ReadOnlySpan<byte> payload)
    {
        _json ??= new Utf8JsonWriter(_buffer, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
        _json.Reset();
        _buffer.Reset(CutAfterBytes);
        IsCut = false;
        Result = default;
        try
        {
            if (OmitsOuterBranch && schema.Type == SchemaType.Avro)
            {
                schema.DecodeWithoutOuterBranch(payload, _json);
            }
            else if (KeepsFieldNames)
            {
                schema.DecodeWithDeclaredNames(payload, _json);
            }
            else
            {
                Result = schema.DecodeAs(Form, payload, _json);
            }

            _json.Flush();
        }
        catch (LimitedBuffer.FullException)
        {
            IsCut = true;
        }
        catch (SchemaException e)
        {
            return e.Message;
        }

        _length = UnicodeEscapes.Remove(_buffer.Written);
        return null;
    }
}
