using Compat.Brokers.Http;

namespace Compat.Server.Tests.Monitoring;

public class CrossSiteGuardTests
{
    private const string Json = "Content-Type: application/json";

    [Theory]
    [InlineData("200", "POST", Json, "Host: localhost:9404")]
    [InlineData("200", "POST", "content-type: Application/JSON; charset=utf-8", "host: 127.0.0.1:9404")]
    [InlineData("200", "POST", Json, "Host: [::1]:9404")]
    [InlineData("200", "POST", Json, "Host: [::ffff:10.0.0.1]")]
    [InlineData("200", "POST", Json, "Host: my_kafka:9404")]
    [InlineData("200", "POST", Json, "Host: host.docker.internal:32768")]
    [InlineData("200", "POST", Json, "Host: kafka.test.svc.cluster.local.:9404")]
    [InlineData("200", "POST", Json, "Host: Broker.Example.com:9404")]
    [InlineData("200", "POST", Json, "Host: localhost:9404", "Origin: http://localhost:9404")]
    [InlineData("200", "DELETE", "Host: localhost:9404")]
    [InlineData("200", "GET", "Host: other.example.com")]
    [InlineData("415", "POST", "Host: localhost")]
    [InlineData("415", "POST", "Host: localhost", "Content-Type: application/x-www-form-urlencoded")]
    [InlineData("415", "POST", "Host: localhost", "Content-Type: text/plain; application/json")]
    [InlineData("403", "POST", Json, "Host: localhost:9404", "Origin: http://localhost:3000")]
    [InlineData("403", "POST", Json, "Host: localhost:9404", "Origin: null")]
    [InlineData("403", "POST", Json, "Host: other.example.com:9404", "Origin: http://other.example.com:9404")]
    [InlineData("403", "POST", Json, "Host: 127.0.0.1.example.com")]
    [InlineData("403", "DELETE", "Host: localhost.example.com")]
    [InlineData("403", "OPTIONS", "Host: localhost", "Origin: https://example.com")]
    public void A_change_needs_JSON_a_known_host_and_no_foreign_origin(string status, string method, params string[] headers) => Assert.StartsWith(
        status, new CrossSiteGuard(new Resource(), [null, "broker.example.com"]).Answer(new HttpRequestLine(method, "/", headers, default)).Status, StringComparison.Ordinal);

    private sealed class Resource : IHttpResource
    {
        public bool Owns(string path) => true;

        public HttpPage Answer(HttpRequestLine request) => HttpPage.Text("200 OK", "");
    }
}
