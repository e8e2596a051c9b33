using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;

namespace Compat.Web;

/// <summary>Complete responses with a known length. A route that streams writes to <see cref="HttpResponse.Body"/> instead.</summary>
public static class Responses
{
    /// <summary>Sends plain text.</summary>
    public static Task SendTextAsync(this HttpResponse response, int status, string text) =>
        response.SendAsync(status, "text/plain; charset=utf-8", Encoding.UTF8.GetBytes(text));

    /// <summary>Sends a JSON document.</summary>
    public static Task SendJsonAsync<T>(this HttpResponse response, int status, T value, JsonTypeInfo<T> type) =>
        response.SendAsync(status, "application/json", JsonSerializer.SerializeToUtf8Bytes(value, type));

    /// <summary>Sends a JSON object whose member <c>error</c> says why the request was refused.</summary>
    public static Task SendErrorAsync(this HttpResponse response, int status, string message) =>
        response.SendJsonAsync(status, new SiteError(message), SiteJson.Default.SiteError);

    /// <summary>Sends bytes.</summary>
    public static Task SendAsync(this HttpResponse response, int status, string contentType, ReadOnlyMemory<byte> body)
    {
        response.StatusCode = status;
        response.ContentType = contentType;
        response.ContentLength = body.Length;
        return response.Body.WriteAsync(body).AsTask();
    }
}
