using System.Text;
using System.Text.Json;
using Compat.Operations.Sending;
using Compat.Schemas.Avro;
using Compat.Schemas.Formats;
using Compat.Schemas.Logical;
using Compat.Schemas.Protobuf;
using Compat.Schemas.Protobuf.Model;

namespace Compat.Operations.Redrive;

/// <summary>A value in a decoded envelope. JSON shows bytes as a string, so only the schema's type tells them from text.</summary>
/// <param name="Json">The value.</param>
/// <param name="Avro">Its type in an Avro schema.</param>
/// <param name="Proto">Its field in a Protobuf message.</param>
internal sealed record EnvelopeField(JsonElement Json, AvroType? Avro = null, Field? Proto = null)
{
    private Message? Message { get; init; } = Proto?.Type as Message;

    /// <summary>The content of a field whose type is bytes; null for any other.</summary>
    public byte[]? Bytes => this switch
    {
        { Json.ValueKind: not JsonValueKind.String } => null,
        { Avro: { Kind: AvroKind.Bytes or AvroKind.Fixed, Logical.Kind: LogicalKind.None } } => Encoding.Latin1.GetBytes(Json.GetString()!),
        { Proto.Kind: FieldKind.Bytes } => Json.GetBytesFromBase64(),
        _ => null,
    };

    public IEnumerable<(string Name, EnvelopeField Value)> Members =>
        Json.ValueKind == JsonValueKind.Object ? Json.EnumerateObject().Select(member => (member.Name, Child(member.Name, member.Value))) : [];

    public IEnumerable<EnvelopeField> Items =>
        Json.ValueKind == JsonValueKind.Array ? Json.EnumerateArray().Select(item => Avro is null ? this with { Json = item } : Of(item, Avro.Element)) : [];

    public static EnvelopeField Of(JsonElement root, ParsedSchema? schema, string? message) => schema switch
    {
        AvroSchema avro => Of(root, avro.Root),
        ProtobufSchema protobuf => new EnvelopeField(root) { Message = SchemaFields.MessageOf(protobuf, message) },
        _ => new EnvelopeField(root),
    };

    /// <summary>A member's name may contain dots, so the whole path is tried first.</summary>
    public EnvelopeField? Find(string path) => Member(path) ?? (path.Split('.', 2) is [var first, var rest] ? Member(first)?.Find(rest) : null);

    /// <summary>Avro's JSON may put the value of a union into an object, under the name of its branch.</summary>
    private static EnvelopeField Of(JsonElement json, AvroType? type)
    {
        if (type is { Kind: AvroKind.Union } && json.ValueKind == JsonValueKind.Object && json.EnumerateObject().ToList() is [var only]
            && Array.Find(type.Branches, branch => branch.FullName == only.Name) is { } named)
        {
            return new EnvelopeField(only.Value, named);
        }

        return new EnvelopeField(json, type is null ? null : SchemaFields.WithoutNull(type));
    }

    private EnvelopeField? Member(string name)
    {
        // Protobuf's JSON writes original_key as originalKey.
        string shown = Proto?.MapEntry is null ? FieldNamed(name)?.JsonName ?? name : name;
        return Json.ValueKind == JsonValueKind.Object && Json.TryGetProperty(shown, out JsonElement value) ? Child(shown, value) : null;
    }

    private EnvelopeField Child(string name, JsonElement value)
    {
        if (Avro is not null)
        {
            return Of(value, Avro.Kind == AvroKind.Map ? Avro.Element : Array.Find(Avro.Fields, field => field.Name == name)?.Type);
        }

        return new EnvelopeField(value, Proto: FieldNamed(Proto?.MapEntry is null ? name : "value"));
    }

    private Field? FieldNamed(string name) => Message?.Index.Fields.FirstOrDefault(field => field.Name == name || field.JsonName == name);
}
