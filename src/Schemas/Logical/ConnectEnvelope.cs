using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Compat.Schemas.Formats;
using Compat.Schemas.Values;

namespace Compat.Schemas.Logical;

/// <summary>
/// Converts the logical types in the <c>schema</c> and <c>payload</c> envelope of Kafka Connect's JSON converter. The decoded form has the
/// payload first, because a schema fills any preview.
/// </summary>
internal sealed class ConnectEnvelope(Func<LogicalType, JsonValue, string?> convert)
{
    private readonly StringBuilder _json = new();
    private readonly Dictionary<JsonValue, Dictionary<string, JsonValue>> _fieldsOfStructs = [];
    private bool _hasConverted;

    /// <summary>A cheap test that spares other JSON the parsing.</summary>
    public static bool MayHaveLogicalTypes(ReadOnlySpan<byte> data) =>
        data is [(byte)'{', .. var members]
        && members.TrimStart(" \t\r\n"u8) is var first
        && (first.StartsWith("\"schema\""u8) || first.StartsWith("\"payload\""u8))
        && (data.IndexOf("\"org.apache.kafka.connect.data."u8) >= 0 || data.IndexOf("\"io.debezium."u8) >= 0);

    /// <exception cref="SchemaException">It is not an envelope.</exception>
    public static byte[] Decode(ReadOnlySpan<byte> data, out bool hasConverted)
    {
        var envelope = new ConnectEnvelope(ToLogical);
        (string schema, string payload) = envelope.Rewrite(data);
        hasConverted = envelope._hasConverted;
        return Encoding.UTF8.GetBytes($"{{\"payload\":{payload},\"schema\":{schema}}}");
    }

    /// <summary>Decimals become base 64, unless the original of an edited record has <c>decimal.format=NUMERIC</c>.</summary>
    /// <exception cref="SchemaException">It is not an envelope, or a value does not fit its logical type.</exception>
    public static byte[] Encode(ReadOnlySpan<byte> text, ReadOnlySpan<byte> original = default)
    {
        bool isNumeric = !original.IsEmpty && HasNumericDecimals(original);
        (string schema, string payload) = new ConnectEnvelope((type, value) => ToStored(type, value, isNumeric)).Rewrite(text);
        return Encoding.UTF8.GetBytes($"{{\"schema\":{schema},\"payload\":{payload}}}");
    }

    private static bool HasNumericDecimals(ReadOnlySpan<byte> data)
    {
        var probe = new ConnectEnvelope((type, value) => type.Kind == LogicalKind.Decimal ? value.Number?.ToString() : null);
        probe.Rewrite(data);
        return probe._hasConverted;
    }

    private static string? ToLogical(LogicalType type, JsonValue value) => type.Kind switch
    {
        LogicalKind.Decimal => Decimals.Print(BytesOf(value), type.Scale),
        LogicalKind.VariableDecimal when value.Children.Length == 2 && value["scale"] is { } scale && scale.TryGetLong(out long places) =>
            Decimals.Print(BytesOf(value["value"]), places),
        _ when type.IsTemporal && value.TryGetLong(out long count) && Temporals.Print(type, count) is { } text => $"\"{text}\"",
        _ => null,
    };

    private static string? ToStored(LogicalType type, JsonValue value, bool isNumeric)
    {
        if (type.IsTemporal)
        {
            return value.IsString ? Temporals.Parse(type, value.Text).ToString(CultureInfo.InvariantCulture) : null;
        }

        bool isBase64 = type.Kind == LogicalKind.Decimal && BytesOf(value).Length > 0;
        JsonNumber? number = Decimals.NumberOf(value);
        if (number is null && (isBase64 || value.IsObject))
        {
            return null;
        }

        if (number is null || isBase64)
        {
            throw new FormatException(isBase64 ? "could be a number or base 64. Write the number without quotes" : "is not a number");
        }

        if (type.Kind == LogicalKind.VariableDecimal)
        {
            string unscaled = Convert.ToBase64String(Decimals.ToBytes(number, number.Scale));
            return FormattableString.Invariant($"{{\"scale\":{number.Scale},\"value\":\"{unscaled}\"}}");
        }

        byte[] bytes = Decimals.ToBytes(number, type.Scale, type.Precision);
        return isNumeric ? Decimals.Print(bytes, type.Scale) : $"\"{Convert.ToBase64String(bytes)}\"";
    }

    private static byte[] BytesOf(JsonValue? value) =>
        value is { IsString: true } && Base64.IsValid(value.Text) ? Convert.FromBase64String(value.Text) : [];

    private (string Schema, string Payload) Rewrite(ReadOnlySpan<byte> data)
    {
        var root = JsonValue.From(SchemaJson.Parse(data, "It"));
        if (root.Children.Length != 2 || root["schema"] is not { } schema || root["payload"] is not { } payload)
        {
            throw new SchemaException("It is not an envelope of Kafka Connect, which has exactly the members schema and payload.");
        }

        Write(schema, payload);
        return (schema.ToJson(JsonStyle.AsWritten), _json.ToString());
    }

    private void Write(JsonValue? schema, JsonValue value)
    {
        if (schema is not null && TryConvert(schema, value))
        {
            return;
        }

        if (schema is null || value.Children.Length == 0)
        {
            _json.Append(value.ToJson(JsonStyle.AsWritten));
            return;
        }

        WriteChildren(value, child => WriteChild(schema, child));
    }

    private void WriteChild(JsonValue parentSchema, JsonValue child)
    {
        bool isMember = child.Parent!.IsObject;
        switch (parentSchema.StringAt("type"))
        {
            case "struct" when isMember:
                Write(FieldsOf(parentSchema).GetValueOrDefault(child.Name), child);
                break;
            case "map" when isMember:
                Write(parentSchema["values"], child);
                break;
            case "map" when child is { IsArray: true, Children: [var key, _] }:
                // A map whose keys are not strings is a list of pairs.
                WriteChildren(child, part => Write(parentSchema[part == key ? "keys" : "values"], part));
                break;
            default:
                Write(parentSchema["items"], child);
                break;
        }
    }

    private void WriteChildren(JsonValue value, Action<JsonValue> write)
    {
        char before = value.IsObject ? '{' : '[';
        foreach (JsonValue child in value.Children)
        {
            _json.Append(before);
            before = ',';
            if (value.IsObject)
            {
                _json.AppendJsonString(child.Name).Append(':');
            }

            write(child);
        }

        _json.Append(value.IsObject ? '}' : ']');
    }

    private bool TryConvert(JsonValue schema, JsonValue value)
    {
        var type = LogicalType.OfConnect(schema.StringAt("name"), schema["parameters"]);
        if (type.Kind == LogicalKind.None || value.Kind == JsonValueKind.Null)
        {
            return false;
        }

        if (_json.Length > SchemaLimits.MaxDecodedBytes)
        {
            throw new SchemaException($"The value's JSON exceeds the limit of {SchemaLimits.MaxDecodedBytes >> 20} MiB.");
        }

        try
        {
            string? converted = convert(type, value);
            _json.Append(converted);
            _hasConverted |= converted is not null;
            return converted is not null;
        }
        catch (FormatException e)
        {
            throw new SchemaException($"The value does not fit its Connect schema at {value.Path}: {value} {e.Message}.");
        }
    }

    private Dictionary<string, JsonValue> FieldsOf(JsonValue schema)
    {
        if (!_fieldsOfStructs.TryGetValue(schema, out Dictionary<string, JsonValue>? fields))
        {
            fields = [];
            _fieldsOfStructs[schema] = fields;
            foreach (JsonValue field in schema["fields"]?.Children ?? [])
            {
                fields[field.StringAt("field") ?? ""] = field;
            }
        }

        return fields;
    }
}
