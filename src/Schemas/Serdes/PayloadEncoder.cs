using System.Buffers;
using System.Text;
using System.Text.Json;
using Compat.Schemas.Formats;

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
public sealed class PayloadEncoder(ValueSyntax syntax)
{
    private readonly ArrayBufferWriter<byte> _payload = new();

    /// <summary>Whether values are checked against a JSON schema. Unchecked values stay as they are written.</summary>
    public bool ValidatesJson { get; init; } = true;

    /// <summary>
    /// The bytes after the schema id; null for Avro's null, as in Confluent's serializer. They are valid until the next call.
    /// </summary>
    /// <param name="schema">The schema.</param>
    /// <param name="text">The user's text.</param>
    /// <param name="messageName">The full name of the Protobuf message, or null for the file's first.</param>
    /// <exception cref="SchemaException">The text does not fit the schema.</exception>
    public ReadOnlyMemory<byte>? Encode(ParsedSchema schema, ReadOnlySpan<byte> text, string? messageName)
    {
        try
        {
            return EncodeJson(schema, text, messageName);
        }
        catch (SchemaException asJson) when (MayBeString(text))
        {
            string quoted = new StringBuilder().AppendJsonString(Encoding.UTF8.GetString(text)).ToString();
            try
            {
                return EncodeJson(schema, Encoding.UTF8.GetBytes(quoted), messageName);
            }
            catch (SchemaException)
            {
                throw new SchemaException(asJson.Message);
            }
        }
    }

    private bool MayBeString(ReadOnlySpan<byte> text) =>
        syntax == ValueSyntax.JsonOrString && text.TrimStart((byte)' ') is not [(byte)'{' or (byte)'[', ..];

    private ReadOnlyMemory<byte>? EncodeJson(ParsedSchema schema, ReadOnlySpan<byte> json, string? messageName)
    {
        if (syntax == ValueSyntax.Json && json.Contains((byte)0))
        {
            throw new SchemaException("It has zero bytes, as UTF-16 does. Convert the input to UTF-8.");
        }

        JsonElement value = SchemaJson.Parse(json, "It");
        _payload.ResetWrittenCount();
        if (schema.Type == SchemaType.Json && !ValidatesJson)
        {
            _payload.Write(json);
        }
        else
        {
            schema.Encode(value, _payload, messageName);
        }

        if (schema.Type == SchemaType.Avro && value.ValueKind == JsonValueKind.Null)
        {
            return null;
        }

        return _payload.WrittenMemory;
    }
}
