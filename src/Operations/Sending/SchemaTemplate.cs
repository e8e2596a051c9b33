using System.Text;
using Compat.Schemas.Avro;
using Compat.Schemas.Formats;
using Compat.Schemas.Json;
using Compat.Schemas.Json.Loading;
using Compat.Schemas.Logical;
using Compat.Schemas.Protobuf;
using Compat.Schemas.Protobuf.Model;
using Compat.Schemas.Protobuf.Values;
using Compat.Schemas.Values;

namespace Compat.Operations.Sending;

/// <summary>
/// Writes JSON with a placeholder for each field of a schema, for a person to fill in. It expands at most 500 values and 16 levels, and
/// a type that contains itself only once.
/// </summary>
public sealed class SchemaTemplate
{
    private const int MaxValues = 500;
    private const int MaxDepth = 16;
    private const int MaxFixedBytes = 256;
    private const int SecondsPerDay = 86_400;
    private const string EmptyText = "\"\"";

    private readonly HashSet<object> _open = [];
    private readonly long _nowSeconds;
    private int _values;

    private SchemaTemplate(long nowSeconds) => _nowSeconds = nowSeconds;

    /// <summary>The indented JSON, with logical values.</summary>
    /// <exception cref="SchemaException">The Protobuf message does not exist.</exception>
    public static string Of(ParsedSchema schema, string? message, DateTimeOffset now)
    {
        var template = new SchemaTemplate(now.ToUnixTimeSeconds());
        string? json = schema switch
        {
            AvroSchema avro => template.OfAvro(avro.Root),
            JsonSchema other => template.OfJson(other.Root),
            _ => template.OfMessage(SchemaFields.MessageOf((ProtobufSchema)schema, message)),
        };
        return json ?? "{}";
    }

    private static string Quoted(string text) => new StringBuilder().AppendJsonString(text).ToString();

    private static string ObjectOf(IEnumerable<(string Name, string? Json)> members)
    {
        IEnumerable<string> lines =
            members.Where(member => member.Json is not null).Select(member => $"\n{Quoted(member.Name)}: {member.Json}");
        string content = string.Join(',', lines).Replace("\n", "\n  ", StringComparison.Ordinal);
        return content == "" ? "{}" : $"{{{content}\n}}";
    }

    /// <summary>Null if the type is left out.</summary>
    private string? Expand(object type, Func<string?> write)
    {
        if (_values == MaxValues || _open.Count == MaxDepth || !_open.Add(type))
        {
            return null;
        }

        _values++;
        string? json = write();
        _open.Remove(type);
        return json;
    }

    private string Now(LogicalType type) => Quoted(Temporals.Print(type, type.Kind switch
    {
        LogicalKind.Date => _nowSeconds / SecondsPerDay,
        LogicalKind.Time => 0,
        _ => _nowSeconds * Temporals.UnitsPerSecond(type),
    }) ?? "");

    private string? OfAvro(AvroType type) => Expand(type, () => type switch
    {
        { Logical.IsTemporal: true } => Now(type.Logical),
        { Logical.Kind: LogicalKind.Uuid } => Quoted($"{Guid.Empty}"),
        { Logical.Kind: LogicalKind.Duration } => """{"months": 0, "days": 0, "milliseconds": 0}""",
        { Logical.Kind: not LogicalKind.None } or { Kind: >= AvroKind.Int and <= AvroKind.Double } => "0",
        { Kind: AvroKind.Boolean } => "false",
        { Kind: AvroKind.String or AvroKind.Bytes } => EmptyText,
        { Kind: AvroKind.Fixed } => Quoted(new string('0', Math.Min(type.Size, MaxFixedBytes))),
        { Symbols: [var first, ..] } => Quoted(first),
        { Kind: AvroKind.Array } => $"[{OfAvro(type.Element)}]",
        { Kind: AvroKind.Map } => ObjectOf([("key", OfAvro(type.Element))]),
        { Kind: AvroKind.Record } => ObjectOf(type.Fields.Select(field => (field.Name, OfAvro(field.Type)))),
        { IsOptional: true } => OfAvro(SchemaFields.WithoutNull(type)) ?? "null",
        { Branches: [{ Kind: not AvroKind.Null } first, ..] } => ObjectOf([(first.FullName, OfAvro(first))]),
        _ => "null",
    });

    private string? OfJson(Subschema schema) => Expand(schema, () =>
    {
        List<Subschema> all = SchemaFields.Expand(schema);
        if (all.SelectMany(SchemaFields.ConstantsOf).FirstOrDefault() is { } constant)
        {
            return constant.ToJson(JsonStyle.AsWritten);
        }

        return all.SelectMany(SchemaFields.TypesOf).FirstOrDefault(name => name != "null") switch
        {
            "boolean" => "false",
            "integer" or "number" => Find("minimum")?.Text ?? "0",
            "string" when Find("format")?.Text == "date-time" => Now(new(LogicalKind.Timestamp, LogicalType.Millis)),
            "string" when Find("format")?.Text == "date" => Now(new(LogicalKind.Date)),
            "string" => EmptyText,
            "array" => $"[{all.SelectMany(each => each["items"]?.Schemas ?? []).Select(OfJson).FirstOrDefault()}]",
            _ => ObjectOf(SchemaFields.PropertiesOf(schema).Select(property => (property.Key, OfJson(property.First())))),
        };

        JsonValue? Find(string keyword) => all.Select(each => each.Json[keyword]).OfType<JsonValue>().FirstOrDefault();
    });

    private string? OfMessage(Message type) => Expand(type, () => WellKnown.Of(type)?.Name switch
    {
        null when WellKnown.IsDecimal(type) => "0",
        null =>
            ObjectOf(type.Index.Fields.DistinctBy(field => (object?)field.Oneof ?? field).Select(field => (field.JsonName, OfField(field)))),
        "Timestamp" => Now(new(LogicalKind.Timestamp, LogicalType.Millis)),
        "Duration" => "\"0s\"",
        "BoolValue" => "false",
        "StringValue" or "BytesValue" or "FieldMask" => EmptyText,
        "Any" or "Struct" or "Value" or "ListValue" => null,
        _ => "0",
    });

    private string? OfField(Field field) => Expand(field, () =>
    {
        if (field.MapEntry is not null)
        {
            return "{}";
        }

        string? item = field switch
        {
            { Type: Message message } => OfMessage(message),
            { Type: EnumType { Values: [var first, ..] } } => Quoted(first.Name),
            { Kind: FieldKind.Bool } => "false",
            { Kind: FieldKind.String or FieldKind.Bytes } => EmptyText,
            _ => "0",
        };
        return field.IsRepeated ? $"[{item}]" : item ?? "null";
    });
}
