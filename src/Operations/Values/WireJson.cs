using System.Buffers;
using System.Collections;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Compat.Schemas.Values;
using Compat.Wire;

namespace Compat.Operations.Values;

/// <summary>Prints any stored Wire record as JSON, in the form of Kafka's JSON converters.</summary>
public static class WireJson
{
    /// <summary>The fields of a record as one JSON object, for example <c>WireJson.Of(key.ListFields(0))</c>.</summary>
    /// <param name="fields">The fields.</param>
    /// <param name="replace">Receives the name and value of each field at any depth, and returns the value to print.</param>
    public static string Of(FieldList fields, Func<string, object?, object?>? replace = null)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(buffer, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
        Write(json, fields, replace);
        json.Flush();
        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    private static void Write(Utf8JsonWriter json, object? value, Func<string, object?, object?>? replace)
    {
        switch (value)
        {
            case FieldList structure:
                json.WriteStartObject();
                foreach ((string name, object? field) in structure.Fields)
                {
                    json.WritePropertyName(char.ToLowerInvariant(name[0]) + name[1..]);
                    Write(json, replace is null ? field : replace(name, field), replace);
                }

                json.WriteEndObject();
                break;
            case IList list:
                json.WriteStartArray();
                foreach (object? element in list)
                {
                    Write(json, element, replace);
                }

                json.WriteEndArray();
                break;
            case ReadOnlyMemory<byte> bytes:
                json.WriteBase64StringValue(bytes.Span);
                break;
            case null or string or Uuid:
                json.WriteStringValue(value?.ToString());
                break;
            case bool flag:
                json.WriteBooleanValue(flag);
                break;
            case double number when double.IsFinite(number):
                json.WriteRawValue(JavaNumber.Print(number));
                break;
            case double number:
                json.WriteStringValue(JavaNumber.Print(number));
                break;
            default:
                json.WriteNumberValue(Convert.ToInt64(value, CultureInfo.InvariantCulture));
                break;
        }
    }
}
