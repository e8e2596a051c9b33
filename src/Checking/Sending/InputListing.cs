using System.Text.Json;
using Compat.Checking.Inputs;
using Compat.Operations.Records;
using Compat.Operations.Repeating;
using Compat.Wire.Records;

namespace Compat.Checking.Sending;

/// <summary>The standard input of <c>--prepare</c>: one line of JSON for each input.</summary>
internal static class InputListing
{
    public static byte[] Of(IInputs inputs, InputIds ids, int count)
    {
        using var lines = new MemoryStream();
        for (int number = 0; number < count; number++)
        {
            Write(lines, inputs.Fill(number), ids.Of(number));
            lines.Write("\n"u8);
        }

        return lines.ToArray();
    }

    private static void Write(Stream lines, RecordLine input, Placeholders values)
    {
        using var json = new Utf8JsonWriter(lines);
        json.WriteStartObject();
        json.WriteString("key", Samples.TextOf(input.Key.Bytes));
        json.WritePropertyName("value");
        WriteValue(json, Samples.TextOf(input.Value.Bytes));
        json.WriteStartObject("headers");
        foreach (RecordHeader header in input.Headers ?? [])
        {
            json.WriteString(header.Key, Samples.TextOf(header.Value));
        }

        json.WriteEndObject();

        // An id may appear only in the URL.
        json.WriteString("id", values.Id);
        json.WriteString("uuid", values.Uuid);
        json.WritePropertyName("number");
        json.WriteRawValue(values.Number);
        json.WriteEndObject();
    }

    private static void WriteValue(Utf8JsonWriter json, string? text)
    {
        try
        {
            using var document = JsonDocument.Parse(text ?? "null");
            document.WriteTo(json);
        }
        catch (JsonException)
        {
            json.WriteStringValue(text);
        }
    }
}
