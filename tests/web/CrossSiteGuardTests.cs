using System.Net;
using System.Net.Http.Json;
using Compat.Web.Tests.Console;
using Microsoft.AspNetCore.Http;

namespace Compat.Web.Tests;

public class CrossSiteGuardTests
{
    [Theory]
    [InlineData(true, "POST", "Host: localhost:9404")]
    [InlineData(true, "POST", "host: 127.0.0.1:9404")]
    [InlineData(true, "POST", "Host: [::1]:9404")]
    [InlineData(true, "POST", "Host: [::ffff:10.0.0.1]")]
    [InlineData(true, "POST", "Host: my_kafka:9404")]
    [InlineData(true, "POST", "Host: host.docker.internal:32768")]
    [InlineData(true, "POST", "Host: kafka.test.svc.cluster.local.:9404")]
    [InlineData(true, "POST", "Host: Broker.Example.com:9404")]
    [InlineData(true, "POST", "Host: localhost:9404", "Origin: http://localhost:9404")]
    [InlineData(true, "DELETE", "Host: localhost:9404")]
    [InlineData(false, "POST", "Host: localhost:9404", "Origin: http://localhost:3000")]
    [InlineData(false, "POST", "Host: localhost:9404", "Origin: null")]
    [InlineData(false, "POST", "Host: other.example.com:9404", "Origin: http://other.example.com:9404")]
    [InlineData(false, "POST", "Host: 127.0.0.1.example.com")]
    [InlineData(false, "DELETE", "Host: localhost.example.com")]
    [InlineData(false, "OPTIONS", "Host: localhost", "Origin: https://example.com")]
    public void A_change_of_faults_needs_a_known_host_and_no_foreign_origin(bool isAllowed, string method, params string[] headers) =>
        Assert.Equal(isAllowed, Allows(method, ExtraChecks.HostOfPrograms, headers));

    [Theory]
    [InlineData(true, "User-Agent: Prometheus/3.1.0")]
    [InlineData(true, "User-Agent: node", "Accept-Language: *", "Sec-Fetch-Mode: cors")]
    [InlineData(true, "User-Agent: Mozilla/5.0 (Windows NT 10.0; en-US) PowerShell/7.4.1")]
    [InlineData(false, "User-Agent: Mozilla/5.0 (X11; Linux x86_64) Gecko/20100101 Firefox/140.0")]
    [InlineData(false, "User-Agent: node", "Accept-Language: *")]
    [InlineData(false, "Sec-Fetch-Mode: cors", "Sec-Fetch-Site: same-origin")]
    public void Only_a_program_may_read_under_a_foreign_host_name(bool isProgram, params string[] headers)
    {
        Assert.Equal(isProgram, Allows("GET", ExtraChecks.None, ["Host: other.example.com", .. headers]));
        Assert.True(Allows("GET", ExtraChecks.None, ["Host: proxy.example.com", .. headers]));
    }

    [Fact]
    public async Task Registry_and_metrics_refuse_a_browser_under_a_foreign_host_name()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync(
            "schema.registry.listeners=http://localhost:0", "metrics.port=0", "metrics.host=localhost", "faults.enable=true");
        string metrics = $"http://localhost:{kafka.Brokers[0].MetricsPort}";
        string[] urls = [$"{kafka.Brokers[0].RegistryUrls[0]}/subjects", $"{metrics}/metrics", $"{metrics}/groups", $"{metrics}/faults"];
        ConsoleHttp program = kafka.HttpOf();
        program.DefaultRequestHeaders.Host = "other.example.com";
        ConsoleHttp browser = kafka.HttpOf();
        browser.DefaultRequestHeaders.Host = "other.example.com";
        browser.DefaultRequestHeaders.TryAddWithoutValidation("Accept-Language", "");

        foreach (string url in urls)
        {
            Assert.Equal(HttpStatusCode.OK, (await program.GetAsync(url)).StatusCode);
            Assert.Equal(HttpStatusCode.Forbidden, (await browser.GetAsync(url)).StatusCode);
        }

        browser.DefaultRequestHeaders.Host = null;
        foreach (string? type in (string?[])[null, "application/x-www-form-urlencoded", "text/plain; application/json"])
        {
            using var content = new ByteArrayContent([]);
            content.Headers.TryAddWithoutValidation("Content-Type", type);
            Assert.Equal(HttpStatusCode.UnsupportedMediaType, (await browser.PostAsync($"{metrics}/faults", content)).StatusCode);
        }
    }

    [Fact]
    public async Task Registry_accepts_a_change_from_a_listed_host_only_with_the_same_port()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync(
            "schema.registry.listeners=http://localhost:0", "console.hosts=proxy.example.com");

        Assert.Equal(HttpStatusCode.Forbidden, await RegisterAsync("http://proxy.example.com:3000"));
        Assert.Equal(HttpStatusCode.OK, await RegisterAsync("http://proxy.example.com:8081"));

        async Task<HttpStatusCode> RegisterAsync(string origin)
        {
            ConsoleHttp browser = kafka.HttpOf();
            browser.DefaultRequestHeaders.Host = "proxy.example.com:8081";
            browser.DefaultRequestHeaders.Add("Origin", origin);
            using HttpResponseMessage response = await browser.PostAsJsonAsync(
                $"{kafka.Brokers[0].RegistryUrls[0]}/subjects/a/versions", new { schema = "\"int\"" }, TestContext.Current.CancellationToken);
            return response.StatusCode;
        }
    }

    private static bool Allows(string method, ExtraChecks extra, string[] headers)
    {
        var context = new DefaultHttpContext();
        context.Request.Method = method;
        foreach (string[] header in headers.Select(line => line.Split(": ")))
        {
            context.Request.Headers[header[0]] = header[1];
        }

        return new CrossSiteGuard([null, "broker.example.com"], ["proxy.example.com"]).Check(context, extra) is null;
    }
}
