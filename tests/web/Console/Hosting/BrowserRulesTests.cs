using System.IO.Compression;
using System.Net;
using System.Text;
using Compat.Web.Console.Api;

namespace Compat.Web.Tests.Console.Hosting;

public class BrowserRulesTests
{
    private const string Json = "Content-Type: application/json";

    [Fact]
    public async Task Only_the_consoles_own_page_and_programs_reach_the_API()
    {
        await using ConsoleFixture kafka = await TestRoutes.StartAsync(
            1, ["console.hosts=tools.example.com", "advertised.listeners=PLAINTEXT://kafka.example.com:9092"], routes => routes.Delete("", call => call.ReplyPlanAsync("Done.")));
        (int Status, string Method, string[] Headers)[] cases =
        [
            (200, "GET", []),
            (200, "GET", ["Host: [::1]:9092"]),
            (200, "GET", ["Host: kafka.example.com:9092"]),
            (200, "GET", ["Host: TOOLS.example.com"]),
            (421, "GET", ["Host: rebound.example.com"]),
            (421, "GET", ["Host: localhost.example.com", "X-Forwarded-Host: localhost"]),
            (200, "GET", ["Sec-Fetch-Site: none"]),
            (403, "GET", ["Sec-Fetch-Site: same-site"]),
            (403, "GET", ["Origin: http://localhost:3000"]),
            (403, "OPTIONS", ["Origin: https://other.example.com", "Access-Control-Request-Method: DELETE"]),
            (200, "DELETE", [Json]),
            (415, "DELETE", []),
            (415, "DELETE", ["Content-Type: text/plain; application/json"]),
            (403, "DELETE", [Json, "Origin: null"]),
            (403, "DELETE", [Json, "Sec-Fetch-Site: cross-site"]),
            (200, "DELETE", [Json, "Host: kafka:9092", "Origin: http://kafka:9092"]),

            // Proxies that replace Host.
            (200, "DELETE", [Json, "Origin: http://localhost:8080", "Sec-Fetch-Site: same-origin"]),
            (200, "DELETE", [Json, "Origin: http://proxy:8080", "X-Forwarded-Host: proxy:8080"]),
            (200, "DELETE", [Json, "Origin: http://tools.example.com"]),
            (403, "DELETE", [Json, "Origin: https://rebound.example.com", "Sec-Fetch-Site: same-origin"]),
        ];

        foreach ((int status, string method, string[] headers) in cases)
        {
            using HttpResponseMessage response = await SendAsync(kafka, method, "", headers);

            string request = $"{method} {string.Join(", ", headers)}";
            Assert.Equal((request, status), (request, (int)response.StatusCode));
            Assert.DoesNotContain(response.Headers, header => header.Key.StartsWith("Access-Control", StringComparison.OrdinalIgnoreCase));
            Assert.Contains("frame-ancestors 'none'", response.Headers.GetValues("Content-Security-Policy").Single(), StringComparison.Ordinal);
            Assert.Equal("nosniff", response.Headers.GetValues("X-Content-Type-Options").Single());
        }
    }

    [Fact]
    public async Task The_page_is_served_under_any_prefix_compressed_and_with_a_tag()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync();
        string page = await kafka.Http.GetStringAsync("/");
        string script = await kafka.Http.GetStringAsync("/shell/app.js");

        foreach (string prefix in (string[])["", "/kafka", "/a/b/c/d/e"])
        {
            Assert.Equal(page, await kafka.Http.GetStringAsync($"{prefix}/"));
            Assert.Equal(page, await kafka.Http.GetStringAsync($"{kafka.Brokers[0].ConsoleUrl}{prefix}"));
            Assert.Equal(script, await kafka.Http.GetStringAsync($"{prefix}/shell/app.js"));
            await kafka.Http.JsonAsync($"{prefix}/api/v1");
        }

        Assert.DoesNotContain(kafka.Log.Lines, line => line.Contains("is not for the console", StringComparison.Ordinal));
        foreach (string path in (string[])["/health/ready", "/subjects", "/v3/clusters", "/topics/missing", "/api/v2/topics", "/missing.js", "/README.md", "/..%2f..%2fWeb.csproj"])
        {
            Assert.Equal(HttpStatusCode.NotFound, (await kafka.Http.AskAsync("GET", path)).Status);
        }

        Assert.Contains(kafka.Log.Lines, line => line.Contains("is not for the console", StringComparison.Ordinal));
        using HttpResponseMessage packed = await SendAsync(kafka, "GET", "/", "Accept-Encoding: br, gzip", "Sec-Fetch-Site: cross-site");
        Assert.Equal(page, await new StreamReader(new GZipStream(await packed.Content.ReadAsStreamAsync(), CompressionMode.Decompress)).ReadToEndAsync());
        Assert.Matches("^default-src 'none';.* require-trusted-types-for 'script';.* script-src 'self'( 'sha256-[^']+')+;", packed.Headers.GetValues("Content-Security-Policy").Single());
        Assert.Equal(HttpStatusCode.NotModified, (await SendAsync(kafka, "GET", "/", $"If-None-Match: {packed.Headers.ETag}")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await SendAsync(kafka, "GET", "/shell/app.js", $"If-None-Match: {packed.Headers.ETag}")).StatusCode);
        Assert.Empty((await SendAsync(kafka, "GET", "/", "Accept-Encoding: gzip;q=0")).Content.Headers.ContentEncoding);
    }

    [Fact]
    public void A_name_is_decoded_once() =>
        Assert.Equal(["groups", "a/b", "a%2Fb", "..", "%zz", "api", "v1"], new RequestTarget("/kafka/api/v1/groups/a%2Fb/a%252Fb/%2E%2E/%zz/api/v1?x=/").ApiPath!);

    [Fact]
    public void A_name_may_stand_in_the_query()
    {
        Assert.Equal(["groups", "../a//b", "offsets"], new RequestTarget("/api/v1/groups/-/offsets?segment=..%2Fa%2F%2Fb").ApiPath!);
        Assert.Equal(["groups", "-"], new RequestTarget("/api/v1/groups/-").ApiPath!);
    }

    [Fact]
    public void A_word_with_a_NUL_gives_no_command() => Assert.False(ShellWords.CanRun(ShellWords.Join(["--group", "a\0\tb"])));

    [Fact]
    public void A_leading_equals_sign_is_quoted_for_zsh() => Assert.Equal("'=ls' a=b", ShellWords.Join(["=ls", "a=b"]));

    [Theory]
    [InlineData("sh")]
    [InlineData("bash")]
    public async Task A_shell_reads_each_quoted_word_as_it_was(string program)
    {
        Programs.RequireShell(program);
        string[] words = ["plain", "", "it's", "$(id) `id` * ~ !", "a\nb\u001b[31m'\\", "\u009bé😀", "-%s\t1\"\u202e\n\n", "\n"];
        string line = ShellWords.Join(["printf", @"%s\0", .. words]);
        var start = new System.Diagnostics.ProcessStartInfo(program, ["-c", line]) { RedirectStandardOutput = true, StandardOutputEncoding = Encoding.UTF8 };
        using var shell = System.Diagnostics.Process.Start(start)!;

        Assert.Equal(string.Join('\0', words) + '\0', await shell.StandardOutput.ReadToEndAsync());
        Assert.DoesNotContain(line.Replace("\n", "", StringComparison.Ordinal), char.IsControl);
    }

    private static Task<HttpResponseMessage> SendAsync(ConsoleFixture kafka, string method, string path, params string[] headers)
    {
        var request = new HttpRequestMessage(new HttpMethod(method), path) { Content = new ByteArrayContent([]) };
        foreach (string[] header in headers.Select(line => line.Split(": ", 2)))
        {
            Assert.True(request.Headers.TryAddWithoutValidation(header[0], header[1]) || request.Content.Headers.TryAddWithoutValidation(header[0], header[1]));
        }

        return kafka.Http.SendAsync(request);
    }
}
