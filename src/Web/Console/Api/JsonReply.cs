using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace Compat.Web.Console.Api;

/// <summary>Writes the API's JSON objects.</summary>
internal static class JsonReply
{
    /// <summary>Writes an object on one line. Control characters are escaped, and other text stays readable.</summary>
    public static void Write(IBufferWriter<byte> output, Action<Utf8JsonWriter> members)
    {
        using var json = new Utf8JsonWriter(output, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
        json.WriteStartObject();
        members(json);
        json.WriteEndObject();
    }

    /// <summary>An object as bytes, such as the body for <see cref="ConsoleCall.AskAsync"/>.</summary>
    public static ReadOnlyMemory<byte> ToBytes(Action<Utf8JsonWriter> members)
    {
        var body = new ArrayBufferWriter<byte>(1024);
        Write(body, members);
        body.Write("\n"u8);
        return body.WrittenMemory;
    }

    public static Task SendAsync(HttpResponse response, int status, Action<Utf8JsonWriter> members) => response.SendAsync(status, "application/json", ToBytes(members));
}
