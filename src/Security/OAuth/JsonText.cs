using System.Buffers;
using System.Text.Json;
using Compat.Text;

namespace Compat.Security.OAuth;

/// <summary>Reads and writes the small JSON objects that tokens and identity providers consist of.</summary>
internal static class JsonText
{
    /// <summary>Parses a JSON object; null if the bytes are anything else.</summary>
    public static JsonElement? TryReadObject(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(bytes);
            JsonStrings.ThrowIfNotUnicode(bytes.Span);
            return document.RootElement.ValueKind == JsonValueKind.Object ? document.RootElement.Clone() : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Writes an object.</summary>
    public static byte[] WriteObject(Action<Utf8JsonWriter> writeMembers)
    {
        var output = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(output))
        {
            writer.WriteStartObject();
            writeMembers(writer);
            writer.WriteEndObject();
        }

        return output.WrittenSpan.ToArray();
    }

    /// <summary>A string member; null if it is missing or has another type.</summary>
    public static string? Text(this JsonElement element, string name) =>
        element.ValueKind == JsonValueKind.Object && element.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.String ? value.GetString() : null;
}
