using System.Buffers;
using System.Text.Json;

namespace Compat.Images.ZooKeeper;

/// <summary>Reads and writes small JSON objects without reflection.</summary>
internal static class Json
{
    public static byte[] Write(Action<Utf8JsonWriter> writeProperties)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(bytes))
        {
            writer.WriteStartObject();
            writeProperties(writer);
            writer.WriteEndObject();
        }

        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>Reads an object; null if the text is no JSON, or lacks a property of the expected type.</summary>
    public static T? Read<T>(byte[] bytes, Func<JsonElement, T> read)
        where T : class
    {
        try
        {
            using var document = JsonDocument.Parse(bytes);
            return read(document.RootElement);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or KeyNotFoundException or FormatException)
        {
            return null;
        }
    }

    public static string Text(this JsonElement parent, string name) => parent.GetProperty(name).GetString() ?? throw new FormatException();

    public static string? TextOrNull(this JsonElement parent, string name) => parent.TryGetProperty(name, out JsonElement value) ? value.GetString() : null;

    public static List<T> Objects<T>(this JsonElement parent, string name, Func<JsonElement, T> read)
        where T : class
    {
        List<T> items = [];
        foreach (JsonElement item in parent.GetProperty(name).EnumerateArray())
        {
            items.Add(read(item));
        }

        return items;
    }

    public static void WriteObjects<T>(this Utf8JsonWriter writer, string name, IEnumerable<T> items, Action<T> writeProperties)
        where T : class
    {
        writer.WriteStartArray(name);
        foreach (T item in items)
        {
            writer.WriteStartObject();
            writeProperties(item);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }
}
