using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;

namespace Compat.Web.Console.Api;

/// <summary>Writes the API's JSON objects.</summary>
internal static class JsonReply
{
    /// <summary>An object is on one line. Control characters are escaped, and other text stays readable.</summary>
    private static JsonWriterOptions Options => new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static void Write<T>(IBufferWriter<byte> output, T value, JsonTypeInfo<T> type)
    {
        using var json = new Utf8JsonWriter(output, Options);
        JsonSerializer.Serialize(json, value, type);
    }

    /// <summary>An object as bytes, such as the body for <see cref="ConsoleCall.AskAsync"/>.</summary>
    public static ReadOnlyMemory<byte> ToBytes<T>(T value, JsonTypeInfo<T> type)
    {
        var body = new ArrayBufferWriter<byte>(1024);
        Write(body, value, type);
        body.Write("\n"u8);
        return body.WrittenMemory;
    }

    public static Task SendAsync<T>(HttpResponse response, int status, T value, JsonTypeInfo<T> type) =>
        response.SendAsync(status, "application/json", ToBytes(value, type));

    /// <summary>Writes an object by hand. This is for Kafka records, whose bytes are not copied into objects first.</summary>
    public static void Write(IBufferWriter<byte> output, Action<Utf8JsonWriter> members)
    {
        using var json = new Utf8JsonWriter(output, Options);
        json.WriteStartObject();
        members(json);
        json.WriteEndObject();
    }

    public static ReadOnlyMemory<byte> ToBytes(Action<Utf8JsonWriter> members)
    {
        var body = new ArrayBufferWriter<byte>(1024);
        Write(body, members);
        body.Write("\n"u8);
        return body.WrittenMemory;
    }

    public static Task SendAsync(HttpResponse response, int status, Action<Utf8JsonWriter> members) => response.SendAsync(status, "application/json", ToBytes(members));
}
