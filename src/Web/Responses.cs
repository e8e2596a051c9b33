using System.Buffers;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;

namespace Compat.Web;

/// <summary>Complete responses with a known length. A route that streams writes to <see cref="HttpResponse.Body"/> instead.</summary>
internal static class Responses
{
    public static Task SendTextAsync(this HttpResponse response, int status, string text) =>
        response.SendAsync(status, "text/plain; charset=utf-8", Encoding.UTF8.GetBytes(text));

    /// <summary>Sends a JSON document. <paramref name="write"/> runs before this method returns.</summary>
    public static Task SendJsonAsync(this HttpResponse response, int status, Action<Utf8JsonWriter> write)
    {
        var body = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(body))
        {
            write(writer);
        }

        return response.SendAsync(status, "application/json", body.WrittenMemory);
    }

    /// <summary>Sends a JSON object whose member <c>error</c> says why the request was refused.</summary>
    public static Task SendErrorAsync(this HttpResponse response, int status, string message) => response.SendJsonAsync(status, writer =>
    {
        writer.WriteStartObject();
        writer.WriteString("error", message);
        writer.WriteEndObject();
    });

    public static Task SendAsync(this HttpResponse response, int status, string contentType, ReadOnlyMemory<byte> body)
    {
        (response.StatusCode, response.ContentType, response.ContentLength) = (status, contentType, body.Length);
        return response.Body.WriteAsync(body).AsTask();
    }
}
