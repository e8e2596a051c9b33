using Microsoft.AspNetCore.Http;

namespace Compat.Web.Tests;

public class CrossSiteGuardTests
{
    private const string Json = "Content-Type: application/json";

    [Theory]
    [InlineData(200, "POST", Json, "Host: localhost:9404")]
    [InlineData(200, "POST", "content-type: Application/JSON; charset=utf-8", "host: 127.0.0.1:9404")]
    [InlineData(200, "POST", Json, "Host: [::1]:9404")]
    [InlineData(200, "POST", Json, "Host: [::ffff:10.0.0.1]")]
    [InlineData(200, "POST", Json, "Host: my_kafka:9404")]
    [InlineData(200, "POST", Json, "Host: host.docker.internal:32768")]
    [InlineData(200, "POST", Json, "Host: kafka.test.svc.cluster.local.:9404")]
    [InlineData(200, "POST", Json, "Host: Broker.Example.com:9404")]
    [InlineData(200, "POST", Json, "Host: localhost:9404", "Origin: http://localhost:9404")]
    [InlineData(200, "DELETE", "Host: localhost:9404")]
    [InlineData(415, "POST", "Host: localhost")]
    [InlineData(415, "POST", "Host: localhost", "Content-Type: application/x-www-form-urlencoded")]
    [InlineData(415, "POST", "Host: localhost", "Content-Type: text/plain; application/json")]
    [InlineData(403, "POST", Json, "Host: localhost:9404", "Origin: http://localhost:3000")]
    [InlineData(403, "POST", Json, "Host: localhost:9404", "Origin: null")]
    [InlineData(403, "POST", Json, "Host: other.example.com:9404", "Origin: http://other.example.com:9404")]
    [InlineData(403, "POST", Json, "Host: 127.0.0.1.example.com")]
    [InlineData(403, "DELETE", "Host: localhost.example.com")]
    [InlineData(403, "OPTIONS", "Host: localhost", "Origin: https://example.com")]
    public void A_change_needs_JSON_a_known_host_and_no_foreign_origin(int status, string method, params string[] headers)
    {
        HttpRequest request = new DefaultHttpContext().Request;
        (request.Method, request.Scheme) = (method, "http");
        foreach (string[] header in headers.Select(line => line.Split(": ")))
        {
            request.Headers[header[0]] = header[1];
        }

        Assert.Equal(status, new CrossSiteGuard([null, "broker.example.com"]).FindRefusal(request)?.Status ?? 200);
    }
}
