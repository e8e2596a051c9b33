using System.Net;
using System.Text;
using System.Text.Json;

namespace Compat.Web.Tests.Console;

/// <summary>A client of a console. Paths are relative to <c>/api/v1/</c>.</summary>
internal sealed class ConsoleHttp : HttpClient
{
    public ConsoleHttp(string url, SocketsHttpHandler? handler = null)
        : base(handler ?? new SocketsHttpHandler { UseProxy = false }) => BaseAddress = new Uri($"{url}/api/v1/");

    public ConsoleHttp As(string user, string password)
    {
        DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}")));
        return this;
    }

    /// <summary>The JSON of a GET that must succeed.</summary>
    public Task<JsonElement> JsonAsync(string path) => JsonAsync("GET", path);

    /// <summary>The JSON of a request that must succeed.</summary>
    public async Task<JsonElement> JsonAsync(string method, string path, object? body = null)
    {
        (HttpStatusCode status, JsonElement json) = await AskAsync(method, path, body);
        Assert.True((int)status < 300, $"{method} {path}: {(int)status} {json}");
        return json;
    }

    /// <summary>Sends a request. A string is the body as it is, and any other object is serialized.</summary>
    public async Task<(HttpStatusCode Status, JsonElement Json)> AskAsync(string method, string path, object? body = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path)
        {
            Content = method == "GET" ? null : new StringContent(body is null ? "" : body as string ?? JsonSerializer.Serialize(body), Encoding.UTF8, "application/json"),
        };
        using HttpResponseMessage response = await SendAsync(request);
        return (response.StatusCode, JsonDocument.Parse(await response.Content.ReadAsStringAsync()).RootElement);
    }
}
