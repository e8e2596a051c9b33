using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Compat.Schemas.Formats;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Schemas.Tests.Remote;

public sealed class RegistryClientTests
{
    private const string Login = "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=\"a\" password=\"b@\";";

    private static readonly (int, string) Found = (200, """{"schema":"\"int\""}""");
    private static readonly (int, string) Missing = (404, """{"error_code":40403,"message":"Schema not found"}""");

    [Theory]
    [InlineData("a:b%40@", "", "Authorization: Basic YTpiQA==")]
    [InlineData("", "basic.auth.user.info=a:b@", "Authorization: Basic YTpiQA==")]
    [InlineData("x:y@", "basic.auth.credentials.source=USER_INFO|basic.auth.user.info=c:d|schema.registry.basic.auth.user.info=a:b@", "Authorization: Basic YTpiQA==")]
    [InlineData("", $"basic.auth.credentials.source=SASL_INHERIT|{Login}", "Authorization: Basic YTpiQA==")]
    [InlineData("", "bearer.auth.token=abc", "Authorization: Bearer abc")]
    [InlineData("", "bearer.auth.logical.cluster=c1", "target-sr-cluster: c1")]
    [InlineData("", "request.header.X-Team=shop", "X-Team: shop")]
    public void Settings_become_headers(string userInfo, string settings, string header)
    {
        using var registry = new ScriptedRegistry(_ => Found);
        using RegistryClient client = Connect(registry.Url.Replace("//", $"//{userInfo}") + "/prefix/", settings);

        client.Get("a/b c", 2);

        Assert.StartsWith("GET /prefix/subjects/a%2Fb%20c/versions/2?deleted=true ", Assert.Single(registry.Requests));
        Assert.Contains($"\n{header}\n", Assert.Single(registry.Requests));
    }

    [Theory]
    [InlineData("", "", "schema.registry.url is empty")]
    [InlineData("ftp://a:secret@host", "", "Invalid value host for configuration schema.registry.url")]
    [InlineData("http://a:secret,x@host", "", "write a comma in a password as %2C")]
    [InlineData("http://host", "basic.auth.credentials.source=USER_INFO", "needs basic.auth.user.info")]
    [InlineData("http://host", "basic.auth.credentials.source=SASL_INHERIT", "needs sasl.jaas.config")]
    [InlineData("http://host", "bearer.auth.credentials.source=OAUTHBEARER", "use one of STATIC_TOKEN")]
    [InlineData("http://host", "bearer.auth.token=secret\r\nHost: x", "only printable ASCII")]
    [InlineData("https://host", "schema.registry.ssl.truststore.location=absent.jks", "absent.jks: there is no such file")]
    public void Unusable_settings_are_refused(string url, string settings, string message)
    {
        FormatException failure = Assert.Throws<FormatException>(() => Connect(url, settings));

        Assert.Contains(message, failure.Message);
        Assert.DoesNotContain("secret", failure.Message);
    }

    [Theory]
    [InlineData(401, """{"error_code":401,"message":"Unauthorized"}""", "answered 401: Unauthorized; error code: 401. Check the credentials.", 1)]
    [InlineData(302, "", "Redirects are not followed", 1)]
    [InlineData(404, "<html>", "answered 404. Check that this is the URL of a schema registry.", 1)]
    [InlineData(200, "<html>", "is not JSON", 1)]
    [InlineData(200, "[1]", "is not a schema", 1)]
    [InlineData(200, """{"schema":"\ud800"}""", "not valid Unicode", 1)]
    [InlineData(200, """{"schema":"x","references":[{"name":1}]}""", "each reference needs", 1)]
    [InlineData(503, "", "answered 503", 4)]
    public void A_failure_names_its_cause_and_is_retried_only_if_it_may_pass(int status, string body, string message, int requests)
    {
        using var registry = new ScriptedRegistry(_ => (status, body));
        using RegistryClient client = Connect(registry.Url.Replace("//", "//a:secret@"));

        RegistryClientException failure = Assert.Throws<RegistryClientException>(() => client.Get(new SchemaId(1), "t-value"));

        Assert.Contains(message, failure.Message);
        Assert.Contains(registry.Url, failure.Message);
        Assert.Equal(requests, registry.Requests.Count);
    }

    [Fact]
    public void The_client_stays_with_the_first_address_that_answers()
    {
        using var closed = new HeldPorts(1);
        using var busy = new ScriptedRegistry(_ => (503, ""));
        using var working = new ScriptedRegistry(_ => Found);
        using RegistryClient client = Connect($"127.0.0.1:{closed[0]}, {busy.Url},{working.Url}", "max.retries=0");

        client.Get("a", 1);
        client.Get("a", 2);

        Assert.Equal((1, 2), (busy.Requests.Count, working.Requests.Count));
    }

    [Fact]
    public async Task A_silent_registry_runs_into_the_timeout()
    {
        var time = new FakeTimeProvider();
        using var registry = new ScriptedRegistry(_ => null);
        using RegistryClient client = Connect(registry.Url, "max.retries=0", time);

        Task<RemoteSchema> call = Task.Run(() => client.Get("a", 1));
        await Eventually.True(() => !registry.Requests.IsEmpty);
        time.Advance(TimeSpan.FromSeconds(60));

        Assert.Contains("http.read.timeout.ms", (await Assert.ThrowsAsync<RegistryClientException>(() => call)).Message);
    }

    [Fact]
    public void A_certificate_must_be_trusted_and_name_the_host()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=registry", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        using var registry = new ScriptedRegistry(_ => Found, certificate.ForTls());
        string trust = $"schema.registry.ssl.truststore.type=PEM|schema.registry.ssl.truststore.certificates={certificate.ExportCertificatePem()}|ssl.keystore.location=absent";
        using RegistryClient trusting = Connect(registry.Url, trust);
        using RegistryClient distrusting = Connect(registry.Url, "max.retries=0");
        using RegistryClient misnaming = Connect(registry.Url.Replace("127.0.0.1", "localhost"), $"{trust}|max.retries=0");

        Assert.Equal("\"int\"", trusting.Get("a", 1).Text);
        Assert.Contains("schema.registry.ssl.*", Assert.Throws<RegistryClientException>(() => distrusting.Get("a", 1)).Message);
        Assert.Contains("for another host", Assert.Throws<RegistryClientException>(() => misnaming.Get("a", 1)).Message);
    }

    [Fact]
    public void Schemas_are_cached_and_failures_only_for_a_while()
    {
        var time = new FakeTimeProvider();
        (int, string) answer = Missing;
        using var registry = new ScriptedRegistry(path => path.Contains("subject=") ? Missing : answer);
        using RegistryClient client = Connect(registry.Url);
        var schemas = new RemoteSchemas(client, time);

        Assert.Throws<SchemaException>(() => schemas.Find(new SchemaId(1), "t-value"));
        answer = Found;
        Assert.StartsWith("Schema 1 is not in the registry.", Assert.Throws<SchemaException>(() => schemas.Find(new SchemaId(1), "t-value")).Message);
        time.Advance(TimeSpan.FromSeconds(RemoteSchemas.SecondsOfFailure));
        ParsedSchema found = schemas.Find(new SchemaId(1), "t-value");
        time.Advance(TimeSpan.FromDays(1));

        Assert.Same(found, schemas.Find(new SchemaId(1), "t-value"));
        Assert.Equal(4, registry.Requests.Count);
    }

    [Fact]
    public void An_outage_does_not_cost_requests_for_every_id()
    {
        using var registry = new ScriptedRegistry(_ => (503, ""));
        using RegistryClient client = Connect(registry.Url, "max.retries=0");
        var schemas = new RemoteSchemas(client, new FakeTimeProvider());

        Assert.All(Enumerable.Range(1, 10), id => Assert.Throws<RegistryClientException>(() => schemas.Find(new SchemaId(id), "t-value")));

        Assert.Single(registry.Requests);
    }

    [Fact]
    public void Shared_references_are_fetched_once_and_in_the_context_of_their_referrer()
    {
        // Each record refers to the two before it, so there are more than 10^8 paths to the first.
        const int Last = 40;
        using var registry = new ScriptedRegistry(path => (200, Level(path.StartsWith("/schemas") ? Last : int.Parse(path.Split('/')[2].Replace("%3A.shop%3AR", "")))));
        using RegistryClient client = Connect(registry.Url);

        Assert.Equal($"R{Last}", new RemoteSchemas(client, TimeProvider.System).Find(new SchemaId(1), "t-value").Name);
        Assert.Equal(Last + 1, registry.Requests.Count);

        static string Level(int level)
        {
            string[] used = [.. new[] { level - 1, level - 2 }.Where(other => other >= 0).Select(other => $"R{other}")];
            return new JsonObject
            {
                ["subject"] = $":.shop:R{level}",
                ["schema"] = $$"""{"type":"record","name":"R{{level}}","fields":[{{string.Join(',', used.Select(name => $$"""{"name":"{{name}}","type":"{{name}}"}"""))}}]}""",
                ["references"] = new JsonArray([.. used.Select(name => new JsonObject { ["name"] = name, ["subject"] = name, ["version"] = 1 })]),
            }.ToJsonString();
        }
    }

    [Fact]
    public void A_request_has_only_the_members_that_are_set()
    {
        var plain = new RemoteSchema(SchemaType.Avro, "\"int\"");
        RemoteSchema full = plain with { Type = SchemaType.Json, References = [new("n", "é", -1)], Metadata = """{"a":1}""", RuleSet = "{}" };

        Assert.True(JsonNode.DeepEquals(JsonNode.Parse("""{"schema":"\"int\""}"""), JsonNode.Parse(plain.ToRequest())));
        Assert.True(JsonNode.DeepEquals(
            JsonNode.Parse("""{"schema":"\"int\"","schemaType":"JSON","references":[{"name":"n","subject":"é","version":-1}],"metadata":{"a":1},"ruleSet":{}}"""),
            JsonNode.Parse(full.ToRequest())));
    }

    [Fact]
    public void An_export_has_the_context_the_references_and_the_metadata()
    {
        using var registry = new ScriptedRegistry(path => (200, path.Split('?')[0] switch
        {
            "/schemas/ids/2" => """{"schemaType":"JSON","schema":"{}","references":[{"name":"n","subject":"b","version":3}],"metadata":{"properties":{"k":"v"}}}""",
            "/schemas/ids/2/versions" => """[{"subject":":.shop:a","version":4}]""",
            _ => """{"schemaType":"PROTOBUF","schema":"x","id":1,"version":3}""",
        }));
        using RegistryClient client = Connect(registry.Url);
        var export = new SchemaExport(client);

        Assert.True(export.Add(new SchemaId(2), "t-value"));
        Assert.Equal(
            [
                """{"tenant":"default","context":".shop"}""",
                """{"subject":":.shop:b","version":3,"id":1,"schemaType":"PROTOBUF","schema":"x","deleted":false}""",
                """{"subject":":.shop:a","version":4,"id":2,"schemaType":"JSON","references":[{"name":"n","subject":"b","version":3}],"metadata":{"properties":{"k":"v"}},"schema":"{}","deleted":false}""",
            ],
            export.Records().ConvertAll(record => Encoding.UTF8.GetString(record.Value!)));
    }

    [Theory]
    [InlineData("""{"schema":"1","metadata":{"tags":{"a":1}}}""")]
    [InlineData("""{"schema":"1","metadata":{"properties":{"k":"\ud800"}}}""")]
    [InlineData("""{"schema":"1","ruleSet":{"domainRules":[1]}}""")]
    public void An_export_names_the_schema_with_invalid_metadata(string schema)
    {
        using var registry = new ScriptedRegistry(path => (200, path.Contains("/versions", StringComparison.Ordinal) ? "[]" : schema));
        using RegistryClient client = Connect(registry.Url);
        var export = new SchemaExport(client);

        Assert.True(export.Add(new SchemaId(2), "t-value"));
        Assert.StartsWith("The registry has invalid metadata or rules for schema 2.", Assert.Throws<SchemaException>(export.Records).Message);
    }

    [Fact]
    public void A_context_that_is_not_Unicode_is_a_failure_of_the_registry()
    {
        using var registry = new ScriptedRegistry(_ => (200, """[{"context":"\ud800","id":1}]"""));
        using RegistryClient client = Connect(registry.Url);

        Assert.Contains("context is not valid Unicode", Assert.Throws<RegistryClientException>(() => client.NumberOf("g", out _)).Message);
    }

    [Fact]
    [Trait("Needs", "Time")]
    public void An_endless_chain_of_references_is_refused()
    {
        int count = 0;
        using var registry = new ScriptedRegistry(_ => (200, $$"""{"schema":"\"int\"","references":[{"name":"n{{++count}}","subject":"s{{count}}","version":1}]}"""));
        using RegistryClient client = Connect(registry.Url);

        Assert.Contains("more than 10000 references", Assert.Throws<SchemaException>(() => new RemoteSchemas(client, TimeProvider.System).Find(new SchemaId(1), "t-value")).Message);
    }

    private static RegistryClient Connect(string url, string settings = "", TimeProvider? time = null)
    {
        Dictionary<string, string> values = settings.Split('|', StringSplitOptions.RemoveEmptyEntries).Select(pair => pair.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]);
        (values["schema.registry.url"], values["retries.wait.ms"]) = (url, "0");
        return new RegistryClient(new RegistrySettings(values, TimeProvider.System), time ?? TimeProvider.System, TestContext.Current.CancellationToken);
    }
}
