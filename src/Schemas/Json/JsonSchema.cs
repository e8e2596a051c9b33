using System.Buffers;
using System.Text;
using System.Text.Json;
using Compat.Schemas.Formats;
using Compat.Schemas.Json.Comparing;
using Compat.Schemas.Json.Loading;
using Compat.Schemas.Json.Validating;
using Compat.Schemas.Values;

namespace Compat.Schemas.Json;

/// <summary>A JSON Schema of draft 4, 6, 7, 2019-09 or 2020-12. Without <c>$schema</c> it is draft 7.</summary>
public sealed class JsonSchema : ParsedSchema
{
    private readonly Subschema _root;
    private string? _normalizedText;

    private JsonSchema(Subschema root)
    {
        _root = root;
        Text = root.Json.ToJson(JsonStyle.Stored);
    }

    /// <inheritdoc/>
    public override SchemaType Type => SchemaType.Json;

    /// <inheritdoc/>
    public override string Text { get; }

    /// <inheritdoc/>
    public override string NormalizedText => _normalizedText ??= _root.Json.ToJson(JsonStyle.Normalized);

    /// <inheritdoc/>
    public override string? Name => _root.Json.StringAt("title");

    internal Subschema Root => _root;

    /// <summary>Parses and checks a schema.</summary>
    /// <exception cref="SchemaException">The schema is invalid, or exceeds a limit.</exception>
    public static ParsedSchema Parse(SchemaSource source) =>
        new JsonSchema(SchemaLoader.Load(JsonValue.From(SchemaJson.Parse(source.Text, allowTrailingText: !source.IsStrict)), source));

    /// <inheritdoc/>
    public override IReadOnlyList<Incompatibility> ProblemsReading(ParsedSchema writer, Comparison comparison) => ProblemReport.Of(((JsonSchema)writer)._root, _root, comparison);

    /// <inheritdoc/>
    /// <remarks>The payload is not validated, so that a consumer can show what a producer has really sent.</remarks>
    public override void Decode(ReadOnlySpan<byte> payload, Utf8JsonWriter json)
    {
        if (payload.Length > SchemaLimits.MaxDecodedBytes)
        {
            throw new SchemaException($"The payload exceeds the limit of {SchemaLimits.MaxDecodedBytes} bytes.");
        }

        SchemaJson.Parse(payload, "The payload").WriteTo(json);
    }

    /// <inheritdoc/>
    public override void Encode(JsonElement json, IBufferWriter<byte> payload, string? messageName = null)
    {
        JsonValue value = JsonValue.From(json);
        Validator.Validate(_root, value);
        Write(value, payload);
    }

    /// <summary>Like <see cref="Encode"/>, but also takes what Confluent's serializer for .NET writes against its schema.</summary>
    /// <param name="json">The value.</param>
    /// <param name="payload">Receives the bytes after the schema id.</param>
    /// <param name="warn">Receives a cause, which is the same for all values that break one rule, and its message.</param>
    internal void EncodeLeniently(JsonElement json, IBufferWriter<byte> payload, Action<string, string> warn)
    {
        JsonValue value = JsonValue.From(json);
        foreach (Failure excused in Validator.ValidateLeniently(_root, value).DistinctBy(failure => failure.RulePath))
        {
            warn($"lenient {excused.RulePath}", $"{excused.Message} It is encoded, because Confluent's serializer for .NET writes such values. "
                + "A consumer that validates strictly refuses it.");
        }

        Write(value, payload);
    }

    private static void Write(JsonValue value, IBufferWriter<byte> payload) =>
        payload.Write(Encoding.UTF8.GetBytes(value.ToJson(JsonStyle.AsWritten)));
}
