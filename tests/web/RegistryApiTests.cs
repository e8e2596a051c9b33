using System.Text;
using System.Text.Json;
using Compat.Schemas.Registry;
using Compat.Web.Registry.Api;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Compat.Web.Tests;

/// <summary>Paths, parameters, media types and JSON of the registry's API, on a state in memory. tests/schemas has the decisions.</summary>
public sealed class RegistryApiTests : IRegistryStore
{
    private const string V1 = "application/vnd.schemaregistry.v1+json";
    private const string Int = """{"schema":"\"int\""}""";

    private readonly RegistryState _state = new();
    private readonly RegistryApi _api;
    private RegistryException? _failure;

    public RegistryApiTests() => _api = new(this, new(), "cluster-1");

    [Fact]
    public async Task Each_path_has_its_form_of_response()
    {
        const string Guid = "GUID";
        string guid = JsonDocument.Parse((await SendAsync("POST /subjects/s/versions", Int)).Body).RootElement.GetProperty("guid").GetString()!;
        const string Rest = $$"""
            "guid":"{{Guid}}","schemaType":"AVRO","schema":"\"int\""
            """;
        const string Dated = Rest + ""","ts":7,"deleted":false""";
        string[] steps =
        [
            $$"""POST /subjects/s/versions?normalize=False {{Int}} {"version":1,"id":1,{{Rest}}}""",
            $$"""POST /subjects/s {{Int}} {"subject":"s","version":1,"id":1,{{Rest}}}""",
            $$"""GET /subjects/s/versions/Latest - {"subject":"s","version":1,"id":1,{{Dated}}}""",
            $$"""GET /schemas - [{"subject":"s","version":1,"id":1,{{Dated}}}]""",
            $$"""GET /schemas/ids/1?fetchMaxId=True - {"subject":"s","version":1,{{Rest}},"maxId":1,"ts":7,"deleted":false}""",
            "GET /schemas/guids/GUID - {" + Dated + "}",
            $$"""GET /schemas/guids/{{Guid}}/ids - [{"context":".","id":1}]""",
            "GET /schemas/ids/1/schema - \"int\"",
            "GET /subjects/s/versions/-1/schema - \"int\"",
            """GET /schemas/ids/1/subjects - ["s"]""",
            """GET /schemas/ids/1/versions - [{"subject":"s","version":1}]""",
            "GET /subjects/s/versions/1/referencedby - []",
            $$"""POST /compatibility/subjects/s/versions?verbose=true {{Int}} {"is_compatible":true,"messages":[]}""",
            """POST /compatibility/subjects/s/versions/1 {"schema":"\"null\""} {"is_compatible":false}""",
            """PUT /config/s {"compatibility":"none","normalize":"true"} {"normalize":true,"compatibility":"NONE"}""",
            """DELETE /config/s - {"normalize":true,"compatibilityLevel":"NONE"}""",
            """PUT /contexts/east/mode {"mode":"readonly"} {"mode":"readonly"}""",
            """GET /mode/%3A.east%3As?defaultToGlobal=true - {"mode":"READONLY"}""",
            "DELETE /subjects/s/versions/latest - 1",
            "GET /subjects/s/versions?deleted=true&deletedAsNegative=true - [-1]",
            """GET //subjects/?deletedOnly=true - ["s"]""",
            "DELETE /contexts/./subjects/s?permanent=true - [1]",
            "GET http://registry:8081/associations/resources/-/t?resourceType=topic - []",
            """GET /v1/metadata/id - {"scope":{"path":[],"clusters":{"kafka-cluster":"cluster-1","schema-registry-cluster":"schema-registry"}}}""",
            "DELETE /contexts/.east - ",
        ];
        foreach (string[] step in steps.Select(step => step.Replace(Guid, guid).Split(' ')))
        {
            Assert.Equal(step[3], (await SendAsync($"{step[0]} {step[1]}", step[2])).Body);
        }
    }

    [Fact]
    public async Task A_subject_is_decoded_once()
    {
        foreach (string name in (string[])["a%2Fb", "a%252Fb", "a+b", "a%20b", "%C3%A9"])
        {
            await SendAsync($"POST /subjects/{name}/versions", Int);
        }

        Assert.Equal("""["a b","a%2Fb","a+b","a/b","é"]""", (await SendAsync("GET /subjects")).Body);
        Assert.Equal("""["a b"]""", (await SendAsync("GET /subjects?subjectPrefix=a+")).Body);
        Assert.Equal("""["a%2Fb","a+b"]""", (await SendAsync("GET /subjects?offset=1&limit=2")).Body);
    }

    [Fact]
    public async Task A_long_list_is_complete_and_a_page_of_schemas_has_a_limit()
    {
        for (int i = 0; i < 1100; i++)
        {
            await SendAsync($"POST /subjects/s{i}/versions", Int);
        }

        Assert.Equal(1000, JsonDocument.Parse((await SendAsync("GET /schemas?limit=5000")).Body).RootElement.GetArrayLength());
        Assert.Equal(100, JsonDocument.Parse((await SendAsync("GET /schemas?offset=1000")).Body).RootElement.GetArrayLength());
    }

    [Theory]
    [InlineData("GET /nothing", "", 404, 404)]
    [InlineData("POST /associations", "{}", 404, 404)]
    [InlineData("GET /schemas/ids/x", "", 404, 404)]
    [InlineData("GET /subjects?limit=many", "", 404, 404)]
    [InlineData("GET /subjects/s", "", 405, 405)]
    [InlineData("GET /contexts/a:b/subjects", "", 400, 400)]
    [InlineData("GET /subjects/s/versions/0", "", 422, 42202)]
    [InlineData("GET /schemas/ids/1/schema", "", 404, 40403)]
    [InlineData("POST /subjects/s/versions", "", 422, 422)]
    [InlineData("POST /subjects/s/versions", "{oops", 400, 400)]
    [InlineData("POST /subjects/s/versions", "[]", 400, 400)]
    [InlineData("POST /subjects/s/versions", """{"schema":{"type":"int"}}""", 400, 400)]
    [InlineData("POST /subjects/s/versions", """{"schema":"\ud800"}""", 400, 400)]
    [InlineData("POST /subjects/s/versions", "{}", 422, 42201)]
    [InlineData("PUT /config", """{"compatibility":"sideways"}""", 422, 42203)]
    [InlineData("PUT /mode", "{}", 422, 42204)]
    public async Task A_bad_request_gets_the_error_object(string request, string body, int status, int code)
    {
        Response response = await SendAsync(request, body);

        Assert.Equal((status, code, V1), (response.Status, response.ErrorCode, response.Type));
    }

    [Theory]
    [InlineData(null, null, 200, V1)]
    [InlineData("Application/JSON; charset=UTF-8", "application/json", 200, "application/json")]
    [InlineData("application/octet-stream", "application/json, */*", 200, V1)]
    [InlineData(V1, "text/html, *; q=.2", 200, V1)]
    [InlineData(V1, "application/*;q=0.5, application/json", 200, "application/json")]
    [InlineData(V1, "application/json;q=0", 406, V1)]
    [InlineData("application/x-www-form-urlencoded", "application/json", 415, "application/json")]
    public async Task Media_types_are_negotiated(string? contentType, string? accept, int status, string type)
    {
        Response response = await SendAsync("POST /subjects/s/versions", Int, request => (request.ContentType, request.Headers.Accept) = (contentType, accept));

        Assert.Equal((status, type), (response.Status, response.Type));
    }

    [Fact]
    public async Task A_failed_commit_replaces_the_reply()
    {
        _failure = new(500, 50001, "The log is gone.");

        Assert.Equal(50001, (await SendAsync("POST /subjects/s/versions", Int)).ErrorCode);
    }

    [Fact]
    public async Task No_mixture_of_paths_and_members_gets_anything_but_an_answer()
    {
        var random = new Random(TestSeeds.One(1));
        string Pick(params string[] choices) => choices[random.Next(choices.Length)];
        string Subject() => Pick("s", "s", "t", ":.e:s", ":.e", ":.:", ":.", ":*:", ":", "%ff", ":.__GLOBAL:", ":.::.e");
        string Value(int depth) => random.Next(depth > 2 ? 2 : 4) switch
        {
            0 => Pick("null", "1", "-1", "0", "1.5", "true", "3000000000", "\"\"", "{}"),
            1 => JsonSerializer.Serialize(Pick("\"int\"", "\"long\"", "{}", "JSON", "PROTOBUF", "IMPORT", "NONE", "message M {}", Subject())),
            2 => $"[{Value(depth + 1)}]",
            _ => Body(depth + 1),
        };
        string Body(int depth) => "{" + string.Join(',', Enumerable.Range(0, random.Next(4)).Select(_ => Pick(
            "schema", "schemaType", "id", "version", "references", "name", "subject", "metadata", "tags", "properties", "ruleSet", "domainRules",
            "alias", "mode", "compatibility", "compatibilityGroup", "defaultMetadata")).Select(name => $"\"{name}\":{Value(depth)}").Prepend(Pick(Int[1..^1], "\"x\":0"))) + "}";

        int accepted = 0;
        for (int i = 0; i < 10_000; i++)
        {
            string version = Pick("1", "2", "latest", "-1");
            string request = Pick(
                $"POST /subjects/{Subject()}{Pick("", "/versions")}", $"POST /compatibility/subjects/{Subject()}/versions/{version}",
                $"{Pick("GET", "DELETE")} /subjects/{Subject()}{Pick("", "/metadata", $"/versions/{version}", $"/versions/{version}/referencedby")}",
                $"{Pick("GET", "PUT", "DELETE")} /{Pick("config", "mode", "contexts")}/{Subject()}", $"GET /{Pick("subjects", "schemas", "schemas/ids/1", "schemas/ids/2/versions")}");
            request = random.Next(5) == 0 ? request.Replace(" /", $" /contexts/{Subject()}/") : request;
            request += $"?{Pick("subject", "subjectPrefix", "format", "key", "offset")}={Subject()}&{Pick("deleted", "permanent", "normalize", "force", "aliases", "recursive")}=true";
            string body = Body(0);

            Response response = await SendAsync(request, body);

            Assert.True(response.Status < 300 || (response.Status < 500 && response.ErrorCode > 0), $"{request} {body}");
            accepted += response.Status == 200 ? 1 : 0;
        }

        Assert.InRange(accepted, 1000, 9000);
    }

    ValueTask IRegistryStore.QueryAsync(Action<RegistryState> query, CancellationToken cancellation)
    {
        query(_state);
        return default;
    }

    ValueTask IRegistryStore.DecideAsync(Func<RegistryState, IReadOnlyList<RegistryRecord>> decide, CancellationToken cancellation)
    {
        Assert.All(decide(_state), record => Assert.True(_state.Apply(record.Key, record.Value, record.Value is null, timestamp: 7), Encoding.UTF8.GetString(record.Key)));
        return _failure is null ? default : ValueTask.FromException(_failure);
    }

    private async Task<Response> SendAsync(string request, string body = "", Action<HttpRequest>? change = null)
    {
        var context = new DefaultHttpContext();
        var output = new MemoryStream();
        context.Request.Method = request.Split(' ')[0];
        context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = request.Split(' ')[1];
        context.Request.Body = new MemoryStream(Encoding.UTF8.GetBytes(body));
        context.Request.ContentLength = context.Request.Body.Length;
        context.Response.Body = output;
        change?.Invoke(context.Request);
        await _api.HandleAsync(context, access: null);
        Assert.Equal(output.Length, context.Response.ContentLength ?? output.Length);
        return new(context.Response.StatusCode, context.Response.ContentType, Encoding.UTF8.GetString(output.ToArray()));
    }

    private sealed record Response(int Status, string? Type, string Body)
    {
        public int ErrorCode => JsonDocument.Parse(Body).RootElement.GetProperty("error_code").GetInt32();
    }
}
