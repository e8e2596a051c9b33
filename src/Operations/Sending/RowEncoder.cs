using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Compat.Operations.Records;
using Compat.Schemas.Avro;
using Compat.Schemas.Formats;
using Compat.Schemas.Registry;

namespace Compat.Operations.Sending;

/// <summary>
/// Gives the cells of CSV rows the JSON types that a schema expects. A cell that does not fit stays a string, so the encoder reports it.
/// </summary>
public sealed partial class CellTypes(ParsedSchema schema)
{
    private const int MaxCachedColumns = 10_000;

    private readonly Dictionary<(string? Message, string Column), Forms> _columns = [];
    private JsonElement? _jsonSchema;

    [Flags]
    private enum Forms
    {
        None = 0,
        Null = 1,
        Boolean = 2,
        Number = 4,
        Text = 8,
        Container = 16,
    }

    private JsonElement JsonSchemaRoot => _jsonSchema ??= SchemaJson.Parse(schema.Text);

    /// <summary>Converts an object whose members are strings or null.</summary>
    /// <param name="row">The object.</param>
    /// <param name="message">The full name of the Protobuf message, or null for the file's first.</param>
    public ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> row, string? message)
    {
        JsonBuffer json = new JsonBuffer().Open('{');
        foreach (JsonProperty cell in SchemaJson.Parse(row.Span, "The row").EnumerateObject())
        {
            Write(json, cell.Name, cell.Value.GetString(), FormsOf(cell.Name, message));
        }

        return json.Close('}').Written;
    }

    /// <summary>Adds quotes to a whole key or value, unless it has them or is other JSON that the schema takes.</summary>
    public ReadOnlyMemory<byte> ApplyToWhole(ReadOnlyMemory<byte> text)
    {
        if (schema.Type == SchemaType.Protobuf || text.Span.TrimStart(" \t\r\n"u8) is [(byte)'{' or (byte)'[' or (byte)'"', ..])
        {
            return text;
        }

        Forms forms = schema is AvroSchema avro ? OfAvro(avro.Root) : OfJsonSchema(JsonSchemaRoot);
        return LiteralOf(Encoding.UTF8.GetString(text.Span), forms) is null ? new JsonBuffer().Value(text.Span).Written : text;
    }

    private static void Write(JsonBuffer json, string name, string? cell, Forms forms)
    {
        bool isEmpty = cell is null || (!forms.HasFlag(Forms.Text) && string.IsNullOrWhiteSpace(cell));
        if (isEmpty && forms.HasFlag(Forms.Null))
        {
            json.Name(name).Raw("null"u8);
        }
        else if (forms.HasFlag(Forms.Text))
        {
            json.Name(name).Value(cell ?? "");
        }
        else if (isEmpty)
        {
            // The member is left out, so the field gets its default.
        }
        else if (LiteralOf(cell!.Trim(), forms) is { } literal)
        {
            json.Name(name).Raw(Encoding.UTF8.GetBytes(literal));
        }
        else
        {
            json.Name(name).Value(cell);
        }
    }

    private static string? LiteralOf(string cell, Forms forms)
    {
        if (forms.HasFlag(Forms.Boolean) && bool.TryParse(cell, out bool flag))
        {
            return flag ? "true" : "false";
        }

        bool isJson = (forms.HasFlag(Forms.Number) && JsonNumber().IsMatch(cell))
            || (forms.HasFlag(Forms.Container) && EventJson.IsContainer(Encoding.UTF8.GetBytes(cell)));
        return isJson ? cell : null;
    }

    [GeneratedRegex(@"\A-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][-+]?[0-9]+)?\z")]
    private static partial Regex JsonNumber();

    private static Forms OfAvro(AvroType type) => type.Kind switch
    {
        AvroKind.Null => Forms.Null,
        AvroKind.Boolean => Forms.Boolean,
        AvroKind.Int or AvroKind.Long or AvroKind.Float or AvroKind.Double => Forms.Number,
        AvroKind.String => Forms.Text,
        AvroKind.Array or AvroKind.Map or AvroKind.Record => Forms.Container,
        AvroKind.Union => type.Branches.Aggregate(Forms.None, (forms, branch) => forms | OfAvro(branch)),
        _ => Forms.None,
    };

    /// <summary>The forms of a subschema, a type's name, or a list of either.</summary>
    private static Forms OfJsonSchema(JsonElement node) => node.ValueKind switch
    {
        JsonValueKind.Array => node.EnumerateArray().Aggregate(Forms.None, (forms, item) => forms | OfJsonSchema(item)),
        JsonValueKind.Object => node.EnumerateObject()
            .Where(keyword => keyword.Name is "type" or "oneOf" or "anyOf")
            .Aggregate(Forms.None, (forms, keyword) => forms | OfJsonSchema(keyword.Value)),
        JsonValueKind.String => node.GetString() switch
        {
            "null" => Forms.Null,
            "boolean" => Forms.Boolean,
            "integer" or "number" => Forms.Number,
            "string" => Forms.Text,
            _ => Forms.Container,
        },
        _ => Forms.None,
    };

    private static JsonElement MemberOf(JsonElement node, string name) =>
        node.ValueKind == JsonValueKind.Object && node.TryGetProperty(name, out JsonElement member) ? member : default;

    private Forms FormsOf(string column, string? message)
    {
        if (_columns.TryGetValue((message, column), out Forms forms))
        {
            return forms;
        }

        if (_columns.Count == MaxCachedColumns)
        {
            _columns.Clear();
        }

        forms = FindForms(column, message);
        _columns[(message, column)] = forms;
        return forms;
    }

    private Forms FindForms(string column, string? message)
    {
        if (schema is AvroSchema avro)
        {
            return Array.Find(avro.Root.Fields, field => field.Name == column) is { } found ? OfAvro(found.Type) : Forms.None;
        }

        if (schema.Type == SchemaType.Json)
        {
            return OfJsonSchema(MemberOf(MemberOf(JsonSchemaRoot, "properties"), column));
        }

        // Protobuf's JSON takes numbers as strings. Only a field that refuses arbitrary text may need another form.
        return Accepts(column, "\"?\""u8, message) ? Forms.None : OtherProtobufForms(column, message);
    }

    private Forms OtherProtobufForms(string column, string? message)
    {
        if (Accepts(column, "true"u8, message))
        {
            return Forms.Boolean;
        }

        return Accepts(column, "{}"u8, message) || Accepts(column, "[]"u8, message) ? Forms.Container : Forms.None;
    }

    private bool Accepts(string column, ReadOnlySpan<byte> value, string? message)
    {
        try
        {
            JsonBuffer sample = new JsonBuffer().Open('{').Name(column).Raw(value).Close('}');
            schema.Encode(SchemaJson.Parse(sample.Written.Span), new ArrayBufferWriter<byte>(), message);
            return true;
        }
        catch (SchemaException)
        {
            return false;
        }
    }
}
