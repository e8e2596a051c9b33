using System.Buffers;
using System.Text;
using System.Text.Json;
using Compat.Schemas.Avro;
using Compat.Schemas.Formats;
using Compat.Schemas.Json;
using Compat.Schemas.Values;

namespace Compat.Schemas.Serdes;

/// <summary>How a text states a value.</summary>
public enum ValueSyntax
{
    /// <summary>JSON, as Confluent's console producers read it.</summary>
    Json,

    /// <summary>JSON, or a string without its quotes, as a record file holds it.</summary>
    JsonOrString,
}

/// <summary>Encodes text with a schema. <see cref="WireFormat"/> adds the schema id. One thread at a time may use it.</summary>
public sealed class PayloadEncoder
{
    private readonly ArrayBufferWriter<byte> _payload = new();

    /// <summary>Whether values are checked against a JSON schema. Unchecked values stay as they are written.</summary>
    public bool ValidatesJson { get; init; } = true;

    /// <summary>Judges the Avro values of a whole input. Without it, each value is judged alone and nothing is reported.</summary>
    internal AvroDoubts? Doubts { get; init; }

    /// <summary>Receives the warnings of <see cref="JsonSchema.EncodeLeniently"/>. Without it, a JSON Schema is applied strictly.</summary>
    internal Action<string, string>? WarnOfJson { get; init; }

    /// <summary>
    /// The bytes after the schema id; null for Avro's null, as in Confluent's serializer. They are valid until the next call.
    /// </summary>
    /// <param name="schema">The schema.</param>
    /// <param name="text">The user's text.</param>
    /// <param name="messageName">The full name of the Protobuf message, or null for the file's first.</param>
    /// <param name="syntax">How the text states the value.</param>
    /// <param name="form">The form of logical types.</param>
    /// <exception cref="SchemaException">The text does not fit the schema.</exception>
    public ReadOnlyMemory<byte>? Encode(
        ParsedSchema schema, ReadOnlySpan<byte> text, string? messageName, ValueSyntax syntax, ValueForm form)
    {
        if (syntax == ValueSyntax.Json && text.Contains((byte)0))
        {
            throw new SchemaException("It has zero bytes, as UTF-16 does. Convert the input to UTF-8.");
        }

        ReadOnlySpan<byte> start = text.TrimStart(" \t\r\n"u8);
        if (syntax == ValueSyntax.Json || start is [(byte)'{' or (byte)'[', ..])
        {
            return EncodeJson(schema, text, messageName, form);
        }

        // With ["null","string"], the string "null" must not become a tombstone.
        byte[] quoted = Encoding.UTF8.GetBytes(new StringBuilder().AppendJsonString(Encoding.UTF8.GetString(text)).ToString());
        bool prefersString = start.SequenceEqual("null"u8) && schema is AvroSchema avro
            && Array.Exists(avro.Root.Branches, branch => branch.Kind == AvroKind.String);

        // An exception for each key of a large file would be slow.
        prefersString |= start is not [(byte)'"', ..] && schema is AvroSchema { Root.Kind: AvroKind.String };
        try
        {
            return EncodeJson(schema, prefersString ? quoted : text, messageName, form);
        }
        catch (SchemaException asJson)
        {
            try
            {
                return EncodeJson(schema, quoted, messageName, form);
            }
            catch (SchemaException) when (schema is not AvroSchema { Root.Logical.IsTemporal: true })
            {
                throw new SchemaException(asJson.Message);
            }
        }
    }

    private ReadOnlyMemory<byte>? EncodeJson(ParsedSchema schema, ReadOnlySpan<byte> json, string? messageName, ValueForm form)
    {
        JsonElement value = SchemaJson.Parse(json, "It");
        _payload.ResetWrittenCount();
        if (schema.Type == SchemaType.Json && !ValidatesJson)
        {
            _payload.Write(json);
        }
        else if (schema is JsonSchema lenient && WarnOfJson is not null)
        {
            lenient.EncodeLeniently(value, _payload, WarnOfJson);
        }
        else if (schema is AvroSchema avro)
        {
            new AvroEncoder(_payload, form, Doubts).Encode(avro.Root, JsonValue.From(value));
        }
        else
        {
            schema.EncodeAs(form, value, _payload, messageName);
        }

        if (schema.Type == SchemaType.Avro && value.ValueKind == JsonValueKind.Null)
        {
            return null;
        }

        return _payload.WrittenMemory;
    }
}
