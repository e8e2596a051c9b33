using System.Text.Json;
using Compat.Schemas.Avro;
using Compat.Schemas.Formats;
using Compat.Schemas.Json;
using Compat.Schemas.Json.Loading;
using Compat.Schemas.Protobuf;
using Compat.Schemas.Protobuf.Binary;
using Compat.Schemas.Protobuf.Model;
using Compat.Schemas.Protobuf.Values;
using Compat.Schemas.Values;

namespace Compat.Operations.Sending;

/// <summary>The JSON types that a field takes. Without any, a cell is a string and an empty cell is left out.</summary>
[Flags]
internal enum CellForms
{
    None = 0,
    Null = 1,
    Boolean = 2,
    Number = 4,
    Text = 8,
    Container = 16,

    /// <summary>A string that needs a T between its date and its time.</summary>
    Timestamp = 32,
}

/// <summary>A field that a column can fill.</summary>
internal sealed record SchemaField(string Name, string[] Aliases, CellForms Forms);

/// <summary>Lists the outermost fields of a schema in any language.</summary>
internal static class SchemaFields
{
    private const int MaxAlternatives = 1000;

    /// <summary>Empty if the schema describes no object.</summary>
    /// <exception cref="SchemaException">The Protobuf message does not exist.</exception>
    public static SchemaField[] Of(ParsedSchema schema, string? message) => schema switch
    {
        AvroSchema avro =>
            Array.ConvertAll(WithoutNull(avro.Root).Fields, field => new SchemaField(field.Name, field.Aliases, FormsOf(field.Type))),
        JsonSchema json => [.. PropertiesOf(json.Root).Select(property => new SchemaField(property.Key, [], FormsOf(property)))],
        _ => [.. MessageOf((ProtobufSchema)schema, message).Index.Fields.Select(FieldOf)],
    };

    /// <summary>Whether a value may have members besides the fields.</summary>
    public static bool IsOpen(ParsedSchema schema) => schema is JsonSchema { Root: var root }
        && (root["additionalProperties"]?.Value.Kind != JsonValueKind.False || root["patternProperties"] is not null);

    public static AvroType WithoutNull(AvroType type) => type.IsOptional
        ? type.Branches.First(branch => branch.Kind != AvroKind.Null)
        : type;

    public static Message MessageOf(ProtobufSchema schema, string? name) =>
        MessageIndexes.Write(new ProtoWriter(), schema.Files.Effective, name);

    public static ILookup<string, Subschema> PropertiesOf(Subschema schema) =>
        Expand(schema).SelectMany(each => each["properties"]?.Named ?? []).ToLookup(property => property.Key, property => property.Value);

    /// <summary>The schema, and those that describe the same value through references and combinations.</summary>
    public static List<Subschema> Expand(Subschema schema)
    {
        List<Subschema> found = [schema];
        HashSet<Subschema> seen = [schema];
        for (int i = 0; i < found.Count && found.Count < MaxAlternatives; i++)
        {
            foreach (string keyword in (string[])["$ref", "allOf", "oneOf", "anyOf"])
            {
                found.AddRange((found[i][keyword]?.Schemas ?? []).Where(seen.Add));
            }
        }

        return found;
    }

    public static IEnumerable<string> TypesOf(Subschema schema) =>
        schema["type"]?.Value is { } type ? (type.IsArray ? type.Children : [type]).Select(name => name.Text) : [];

    public static JsonValue[] ConstantsOf(Subschema schema) => schema["const"] is { } only
        ? [only.Value]
        : schema["enum"]?.Value.Children ?? [];

    private static CellForms FormsOf(AvroType type) => type.Kind switch
    {
        AvroKind.Null => CellForms.Null,
        AvroKind.Boolean => CellForms.Boolean,
        AvroKind.Int or AvroKind.Long or AvroKind.Float or AvroKind.Double => CellForms.Number,
        AvroKind.String => CellForms.Text,
        AvroKind.Array or AvroKind.Map or AvroKind.Record => CellForms.Container,
        AvroKind.Union => type.Branches.Aggregate(CellForms.None, (forms, branch) => forms | FormsOf(branch)),
        _ => CellForms.None,
    };

    private static CellForms FormsOf(IEnumerable<Subschema> schemas) => schemas
        .SelectMany(Expand)
        .SelectMany(each => TypesOf(each).Select(FormOfType).Concat(FormsOfConstants(ConstantsOf(each))))
        .Aggregate(CellForms.None, (forms, form) => forms | form);

    private static CellForms FormOfType(string name) => name switch
    {
        "null" => CellForms.Null,
        "boolean" => CellForms.Boolean,
        "integer" or "number" => CellForms.Number,
        "string" => CellForms.Text,
        _ => CellForms.Container,
    };

    // Among strings, a cell such as 1 may stand for "1".
    private static IEnumerable<CellForms> FormsOfConstants(JsonValue[] constants) =>
        Array.Exists(constants, constant => constant.IsString) ? [] : constants.Select(FormOfConstant);

    private static CellForms FormOfConstant(JsonValue constant) => constant.Kind switch
    {
        JsonValueKind.Number => CellForms.Number,
        JsonValueKind.True or JsonValueKind.False => CellForms.Boolean,
        _ => CellForms.None,
    };

    // Protobuf's JSON takes numbers as strings.
    private static SchemaField FieldOf(Field field) => new(field.Name, [field.JsonName], field switch
    {
        { IsRepeated: true } => CellForms.Container,
        { Kind: FieldKind.Bool } or { Type.FullName: "google.protobuf.BoolValue" } => CellForms.Boolean,
        { Type.FullName: "google.protobuf.StringValue" or "google.protobuf.Value" } => CellForms.None,
        { Type.FullName: "google.protobuf.Timestamp" } => CellForms.Timestamp,
        { IsMessage: true } => CellForms.Container,
        _ => CellForms.None,
    });
}
