using System.Buffers;
using System.Text.Json;

namespace Compat.Schemas.Formats;

/// <summary>A valid schema with its references resolved. Instances are immutable, and several threads may use one.</summary>
public abstract class ParsedSchema
{
    /// <summary>The schema's language.</summary>
    public abstract SchemaType Type { get; }

    /// <summary>The text that the registry stores and compares.</summary>
    public abstract string Text { get; }

    /// <summary>The text that the registry stores for a request with <c>normalize</c>.</summary>
    public abstract string NormalizedText { get; }

    /// <summary>The name that the record name strategies use: a full type name or a title. Null if the schema has none.</summary>
    public abstract string? Name { get; }

    /// <summary>A rule that a serializer must run before it writes, such as an encryption. Whoever parses the schema sets it.</summary>
    public string? WriteRule { get; set; }

    /// <summary>Refuses to encode without the <see cref="WriteRule"/>.</summary>
    /// <exception cref="SchemaException">The schema has one.</exception>
    public void DemandNoWriteRule()
    {
        if (WriteRule is not null)
        {
            throw new SchemaException($"The schema has the rule {SchemaJson.Quote(WriteRule)}, which only its own serializer can run. "
                + "Write the record with that serializer, or give its stored bytes with the format hex.");
        }
    }

    /// <summary>The text for a request's <c>format</c> parameter, such as <c>serialized</c>. A format that does not apply gives <see cref="Text"/>.</summary>
    public virtual string TextAs(string format) => Text;

    /// <summary>Whether a subject treats a schema of the same type as this one, even if their texts differ.</summary>
    public virtual bool IsEquivalentTo(ParsedSchema other) => Text == other.Text;

    /// <summary>The reasons why this schema cannot read data of <paramref name="writer"/>, which has the same type. Empty if it can.</summary>
    public abstract IReadOnlyList<Incompatibility> ProblemsReading(ParsedSchema writer, Comparison comparison);

    /// <summary>Writes a record's payload as JSON that <see cref="Encode"/> takes back.</summary>
    /// <param name="payload">The bytes after the schema id. For Protobuf they begin with the message index.</param>
    /// <param name="json">Receives one value.</param>
    /// <exception cref="SchemaException">The payload does not fit the schema.</exception>
    public abstract void Decode(ReadOnlySpan<byte> payload, Utf8JsonWriter json);

    /// <summary>Like <see cref="Decode"/>, but Protobuf fields keep their declared names, as with the console consumer's <c>preserve.json.field.name</c>.</summary>
    public virtual void DecodeWithDeclaredNames(ReadOnlySpan<byte> payload, Utf8JsonWriter json) => Decode(payload, json);

    /// <summary>Like <see cref="Decode"/>, but an outermost Avro union names no branch, as in Confluent's console consumer.</summary>
    public virtual void DecodeWithoutOuterBranch(ReadOnlySpan<byte> payload, Utf8JsonWriter json) => Decode(payload, json);

    /// <summary>Turns the JSON that Confluent's console producer reads into a record's payload.</summary>
    /// <param name="json">The value.</param>
    /// <param name="payload">Receives the bytes after the schema id.</param>
    /// <param name="messageName">The full name of the Protobuf message, or null for the file's first.</param>
    /// <exception cref="SchemaException">The value does not fit the schema.</exception>
    public abstract void Encode(JsonElement json, IBufferWriter<byte> payload, string? messageName = null);

    /// <summary>Like <see cref="Decode"/>, with a choice of the form.</summary>
    public virtual DecodeResult DecodeAs(ValueForm form, ReadOnlySpan<byte> payload, Utf8JsonWriter json)
    {
        Decode(payload, json);
        return default;
    }

    /// <summary>Like <see cref="Encode"/>, with a choice of the form.</summary>
    public virtual void EncodeAs(ValueForm form, JsonElement json, IBufferWriter<byte> payload, string? messageName = null) =>
        Encode(json, payload, messageName);
}
