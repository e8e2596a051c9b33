using System.Buffers;
using System.Text.Json;
using Compat.Schemas.Formats;
using Compat.Schemas.Values;

namespace Compat.Schemas.Avro;

/// <summary>An Avro schema, as Confluent's registry understands it.</summary>
public sealed class AvroSchema : ParsedSchema
{
    private readonly AvroType _root;

    // The outermost types of the references. As in Confluent's registry, only these stay names in the stored text.
    private readonly string[] _referenced;
    private string? _normalized;
    private string? _identity;

    private AvroSchema(AvroType root, string[] referenced)
    {
        _root = root;
        _referenced = referenced;
        Text = AvroPrinter.Stored(root, referenced);
    }

    /// <inheritdoc/>
    public override SchemaType Type => SchemaType.Avro;

    /// <inheritdoc/>
    public override string Text { get; }

    /// <inheritdoc/>
    public override string NormalizedText => _normalized ??= AvroPrinter.Normalized(_root, _referenced);

    /// <summary>The full name if the schema is a record.</summary>
    public override string? Name => _root.Kind == AvroKind.Record ? _root.FullName : null;

    internal AvroType Root => _root;

    private string Identity => _identity ??= AvroPrinter.Identity(_root);

    /// <summary>Parses a schema. A reference makes all its named types available, whatever name the reference has.</summary>
    /// <exception cref="SchemaException">The schema or one of its references is invalid.</exception>
    public static ParsedSchema Parse(SchemaSource source)
    {
        var parser = new AvroParser(source.IsStrict);
        string[] referenced = new string[source.References.Count];
        for (int i = 0; i < referenced.Length; i++)
        {
            try
            {
                referenced[i] = parser.Parse(source.References[i].Text) is { IsNamed: true } named ? named.FullName : "";
            }
            catch (SchemaException invalid)
            {
                throw new SchemaException($"The reference {SchemaJson.Quote(source.References[i].Name)} is invalid. {invalid.Message}");
            }
        }

        return new AvroSchema(parser.Parse(source.Text), referenced);
    }

    /// <summary>The format <c>resolved</c> includes the definitions of the referenced types.</summary>
    /// <exception cref="SchemaException">With these definitions, the text is nested too deeply.</exception>
    public override string TextAs(string format) =>
        _referenced.Length > 0 && format.Equals("resolved", StringComparison.OrdinalIgnoreCase) ? AvroPrinter.Stored(_root, []) : Text;

    /// <summary>The order of properties and aliases does not count, nor whether a type is defined in place or in a reference.</summary>
    public override bool IsEquivalentTo(ParsedSchema other) => other is AvroSchema avro && Identity == avro.Identity;

    /// <inheritdoc/>
    public override IReadOnlyList<Incompatibility> ProblemsReading(ParsedSchema writer, Comparison comparison) =>
        AvroCompatibility.Check(_root, ((AvroSchema)writer)._root, comparison);

    /// <inheritdoc/>
    public override void Decode(ReadOnlySpan<byte> payload, Utf8JsonWriter json) => AvroDecoder.Decode(_root, payload, json);

    /// <inheritdoc/>
    public override void DecodeWithoutOuterBranch(ReadOnlySpan<byte> payload, Utf8JsonWriter json) =>
        AvroDecoder.Decode(_root, payload, json, namesOuterBranch: false);

    /// <inheritdoc/>
    public override void Encode(JsonElement json, IBufferWriter<byte> payload, string? messageName = null) =>
        EncodeAs(ValueForm.Underlying, json, payload);

    /// <inheritdoc/>
    public override DecodeResult DecodeAs(ValueForm form, ReadOnlySpan<byte> payload, Utf8JsonWriter json) =>
        AvroDecoder.Decode(_root, payload, json, form);

    /// <inheritdoc/>
    public override void EncodeAs(ValueForm form, JsonElement json, IBufferWriter<byte> payload, string? messageName = null) =>
        new AvroEncoder(payload, form).Encode(_root, JsonValue.From(json));
}
