using System.Text.Json;
using Compat.Schemas.Avro;
using Compat.Schemas.Formats;
using Compat.Schemas.Json;
using Compat.Schemas.Json.Loading;
using Compat.Schemas.Logical;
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

    /// <summary>Certain strings, such as times, symbols or bytes, in which a leading zero matters.</summary>
    Code = 64,

    /// <summary>A string that is left out for an empty cell, unless the cell has quotes.</summary>
    Unset = 128,
}

/// <summary>How a field stores a number.</summary>
internal enum NumberKind
{
    None,
    Whole,
    Decimal,
    Float,
    Double,
}

/// <summary>A field that a column can fill.</summary>
internal sealed class SchemaField(string name, string[] aliases, CellForms forms)
{
    public string Name => name;

    public string[] Aliases => aliases;

    public CellForms Forms => forms;

    public NumberKind Number { get; init; }

    /// <summary>Whether a value without the field is refused.</summary>
    public bool IsRequired { get; init; }

    /// <summary>Lists the fields of its object on demand, because a type may contain itself.</summary>
    public Func<SchemaField[]>? Nested { get; init; }

    /// <summary>Whether its object may have members besides those fields.</summary>
    public bool IsOpen { get; init; }
}

/// <summary>Lists the fields of a schema in any language.</summary>
internal static class SchemaFields
{
    private const int MaxAlternatives = 1000;

    /// <summary>Empty if the schema describes no object.</summary>
    /// <exception cref="SchemaException">The Protobuf message does not exist.</exception>
    public static SchemaField[] Of(ParsedSchema schema, string? message) => schema switch
    {
        AvroSchema avro => FieldsOf(avro.Root),
        JsonSchema json => FieldsOf([json.Root]),
        _ => [.. MessageOf((ProtobufSchema)schema, message).Index.Fields.Select(FieldOf)],
    };

    /// <summary>Whether a value may have members besides the fields.</summary>
    public static bool IsOpen(ParsedSchema schema) => schema is JsonSchema json && AllowsOthers(json.Root);

    public static AvroType WithoutNull(AvroType type) => type.IsOptional
        ? type.Branches.First(branch => branch.Kind != AvroKind.Null)
        : type;

    public static Message MessageOf(ProtobufSchema schema, string? name) =>
        MessageIndexes.Write(new ProtoWriter(), schema.Files.Effective, name);

    public static ILookup<string, Subschema> PropertiesOf(Subschema schema) =>
        Expand(schema).SelectMany(each => each["properties"]?.Named ?? []).ToLookup(property => property.Key, property => property.Value);

    /// <summary>The schema, and those that describe the same value through references and combinations.</summary>
    public static List<Subschema> Expand(Subschema schema) => Expand(schema, ["$ref", "allOf", "oneOf", "anyOf"]);

    private static List<Subschema> Expand(Subschema schema, string[] keywords)
    {
        List<Subschema> found = [schema];
        HashSet<Subschema> seen = [schema];
        for (int i = 0; i < found.Count && found.Count < MaxAlternatives; i++)
        {
            foreach (string keyword in keywords)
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

    private static bool AllowsOthers(Subschema schema) =>
        schema["additionalProperties"]?.Value.Kind != JsonValueKind.False || schema["patternProperties"] is not null;

    private static SchemaField[] FieldsOf(AvroType type) => Array.ConvertAll(WithoutNull(type).Fields, FieldOf);

    private static SchemaField FieldOf(AvroField field)
    {
        CellForms forms = FormsOf(field.Type);
        AvroType[] types = forms.HasFlag(CellForms.Text) ? [field.Type] : [field.Type, .. field.Type.Branches];
        return new SchemaField(field.Name, field.Aliases, forms)
        {
            Number = types.Max(NumberOf),
            IsRequired = field.Default is null && !forms.HasFlag(CellForms.Null),
            Nested = () => FieldsOf(field.Type),
        };
    }

    private static NumberKind NumberOf(AvroType type) => type switch
    {
        { Kind: AvroKind.Int or AvroKind.Long } => NumberKind.Whole,
        { Kind: AvroKind.Float } => NumberKind.Float,
        { Kind: AvroKind.Double } => NumberKind.Double,
        { Logical.Kind: LogicalKind.Decimal or LogicalKind.BigDecimal or LogicalKind.VariableDecimal } => NumberKind.Decimal,
        _ => NumberKind.None,
    };

    private static SchemaField[] FieldsOf(IEnumerable<Subschema> schemas)
    {
        HashSet<string> required =
        [
            .. schemas.SelectMany(schema => Expand(schema, ["$ref", "allOf"]))
                .SelectMany(each => each["required"]?.Value.Children ?? [])
                .Select(name => name.Text),
        ];
        return [.. schemas.SelectMany(PropertiesOf).DistinctBy(property => property.Key).Select(FieldOfProperty)];

        SchemaField FieldOfProperty(IGrouping<string, Subschema> property) => new(property.Key, [], FormsOf(property))
        {
            Number = NumberOfTypes([.. property.SelectMany(Expand).SelectMany(TypesOf)]),
            IsRequired = required.Contains(property.Key),
            Nested = () => FieldsOf(property),
            IsOpen = property.SelectMany(Expand).All(AllowsOthers),
        };
    }

    private static NumberKind NumberOfTypes(HashSet<string> types) => types switch
    {
        _ when types.Contains("string") => NumberKind.None,
        _ when types.Contains("number") => NumberKind.Decimal,
        _ when types.Contains("integer") => NumberKind.Whole,
        _ => NumberKind.None,
    };

    private static CellForms FormsOf(AvroType type) => type.Kind switch
    {
        AvroKind.Null => CellForms.Null,
        AvroKind.Boolean => CellForms.Boolean,
        AvroKind.Int or AvroKind.Long when type.Logical.Kind is LogicalKind.Date or LogicalKind.Time or LogicalKind.Timestamp or LogicalKind.LocalTimestamp
            => CellForms.Number | CellForms.Code,
        AvroKind.Int or AvroKind.Long or AvroKind.Float or AvroKind.Double => CellForms.Number,
        AvroKind.String => CellForms.Text,
        AvroKind.Array or AvroKind.Map or AvroKind.Record => CellForms.Container,
        AvroKind.Union => type.Branches.Aggregate(CellForms.None, (forms, branch) => forms | FormsOf(branch)),
        _ => CellForms.Code,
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
        Array.Exists(constants, constant => constant.IsString) ? [CellForms.Code] : constants.Select(FormOfConstant);

    private static CellForms FormOfConstant(JsonValue constant) => constant.Kind switch
    {
        JsonValueKind.Number => CellForms.Number,
        JsonValueKind.True or JsonValueKind.False => CellForms.Boolean,
        _ => CellForms.None,
    };

    private static SchemaField FieldOf(Field field) => new(field.Name, [field.JsonName], FormsOf(field))
    {
        Number = NumberOf(field),
        Nested = () => field is { IsRepeated: false, Type: Message type } && WellKnown.Of(type) is null
            ? [.. type.Index.Fields.Select(FieldOf)]
            : [],
    };

    private static NumberKind NumberOf(Field field) => field switch
    {
        { IsRepeated: true } => NumberKind.None,
        { Type: Message type } when WellKnown.IsDecimal(type) => NumberKind.Decimal,
        { Type: Message type } when WellKnown.Of(type) is { Fields: [{ IsMessage: false } wrapped] } => NumberOf(wrapped),
        { Kind: FieldKind.Float } => NumberKind.Float,
        { Kind: FieldKind.Double } => NumberKind.Double,
        { Kind: not (FieldKind.Bool or FieldKind.Enum) } when field.Kind.IsPackable() => NumberKind.Whole,
        _ => NumberKind.None,
    };

    // Protobuf's JSON takes numbers as strings.
    private static CellForms FormsOf(Field field) => field switch
    {
        { IsRepeated: true } => CellForms.Container,
        { Kind: FieldKind.Bool } or { Type.FullName: "google.protobuf.BoolValue" } => CellForms.Boolean,
        { Oneof: null } and ({ Kind: FieldKind.String } or { Type.FullName: "google.protobuf.StringValue" }) => CellForms.Text | CellForms.Unset,
        { Type.FullName: "google.protobuf.StringValue" or "google.protobuf.Value" } => CellForms.None,
        { Type.FullName: "google.protobuf.Timestamp" } => CellForms.Timestamp,
        { IsMessage: true } => CellForms.Container,
        _ => CellForms.None,
    };
}
