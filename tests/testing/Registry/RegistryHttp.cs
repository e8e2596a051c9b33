using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;

namespace Compat.Testing.Tests.Registry;

/// <summary>Plain requests to a schema registry.</summary>
internal sealed class RegistryHttp : HttpClient
{
    public RegistryHttp(string url, HttpMessageHandler? handler = null)
        : base(handler ?? new SocketsHttpHandler()) => BaseAddress = new Uri(url);

    /// <summary>An Avro schema that differs for each name.</summary>
    public static string Schema(string name) => $$"""{"type":"fixed","name":"{{name}}","size":1}""";

    /// <summary>Sends Basic credentials from now on.</summary>
    public RegistryHttp As(string user, string password)
    {
        DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}")));
        return this;
    }

    /// <summary>Registers a schema that must be accepted, and returns its id.</summary>
    public async Task<int> RegisterAsync(string subject, string schema)
    {
        (HttpStatusCode status, JsonNode body) = await TryRegisterAsync(subject, schema);
        Assert.True(status == HttpStatusCode.OK, $"{status}: {body}");
        return (int)body["id"]!;
    }

    public Task<(HttpStatusCode Status, JsonNode Body)> TryRegisterAsync(string subject, string schema) => AskAsync(HttpMethod.Post, $"/subjects/{subject}/versions", new { schema });

    /// <summary>The schema of an id; null if the registry answers 404.</summary>
    public async Task<string?> FindAsync(int id)
    {
        (HttpStatusCode status, JsonNode body) = await AskAsync(HttpMethod.Get, $"/schemas/ids/{id}");
        Assert.True(status is HttpStatusCode.OK or HttpStatusCode.NotFound, $"{status}: {body}");
        return (string?)body["schema"];
    }

    public async Task<HttpStatusCode> StatusOfAsync(string path) => (await AskAsync(HttpMethod.Get, path)).Status;

    public async Task<(HttpStatusCode Status, JsonNode Body)> AskAsync(HttpMethod method, string path, object? json = null)
    {
        using var request = new HttpRequestMessage(method, path) { Content = json is null ? null : JsonContent.Create(json) };
        using HttpResponseMessage response = await SendAsync(request);
        return (response.StatusCode, JsonNode.Parse(await response.Content.ReadAsStringAsync())!);
    }
}
