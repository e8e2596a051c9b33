using System.Net;
using System.Net.Sockets;
using System.Text;
using Compat.Web.Console.Api;
using Compat.Web.Console.Hosting;
using Compat.Web.Tests.Console;
using Compat.Web.Tests.Console.Hosting;
using Compat.Wire;

namespace Compat.Web.Tests;

public class UploadTests
{
    private static readonly string[] WithRegistry = [.. ConsoleFixture.Secure, "schema.registry.listeners=http://localhost:0"];

    [Fact]
    public async Task A_user_without_rights_is_refused_before_sending_a_large_body()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync(WithRegistry);
        List<ConsoleRoute> uploads = RouteList.Create(kafka.Brokers[0].Parts.Console).All
            .Where(route => route is { MaxBodyBytes: > 1 << 20, IsForBrokers: false }).ToList();

        Assert.NotEmpty(uploads);
        foreach (ConsoleRoute route in uploads)
        {
            string path = string.Join('/', route.Segments.Select(segment => segment.StartsWith('{') ? "0" : segment));
            Assert.Equal("HTTP/1.1 403 Forbidden", await AnnounceBodyAsync(kafka.Brokers[0].ConsoleUrl!, ConsoleCall.Root + path));
        }

        foreach (string path in (string[])["/", "/subjects/a", "/subjects/a/versions", "/contexts/c/compatibility/subjects/a/versions"])
        {
            Assert.Equal("HTTP/1.1 403 Forbidden", await AnnounceBodyAsync(kafka.Brokers[0].RegistryUrls[0], path));
        }
    }

    [Fact]
    public async Task A_large_schema_for_an_alias_needs_only_the_rights_on_its_target()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync(WithRegistry);
        string registry = kafka.Brokers[0].RegistryUrls[0];
        await kafka.Http.JsonAsync("PUT", $"{registry}/config/short", new { alias = "orders-value" });
        await kafka.AllowAsync("alice", AclOperation.Write, AclResourceType.Topic, "orders");
        var body = new { schema = "\"int\"".PadRight(100_000) };

        Assert.Equal(HttpStatusCode.OK, (await kafka.HttpOf("alice").AskAsync("POST", $"{registry}/subjects/short/versions", body)).Status);
    }

    [Fact]
    public async Task A_chunked_body_arrives_whole_up_to_its_limit()
    {
        const int Limit = 1 << 20;
        await using ConsoleFixture kafka = await TestRoutes.StartAsync(
            1, [], routes => routes.Post("echo", call => call.ReplyPlanAsync(Encoding.UTF8.GetString(call.Body.Span))));
        kafka.Http.DefaultRequestHeaders.TransferEncodingChunked = true;
        string digits = string.Concat(Enumerable.Range(0, 200_000));

        foreach (int length in (int[])[0, 65_536, 65_537, Limit])
        {
            Assert.Equal(digits[..length], (await kafka.Http.JsonAsync("POST", "echo", digits[..length])).GetProperty("plan").GetString());
        }

        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, (await kafka.Http.AskAsync("POST", "echo", digits[..(Limit + 1)])).Status);
    }

    [Fact]
    public async Task BodyMemory_makes_a_body_wait_until_its_bytes_are_free()
    {
        var memory = new BodyMemory(10 << 20);
        IDisposable first = await memory.ReserveAsync(6 << 20, CancellationToken.None);
        using IDisposable second = await memory.ReserveAsync(4 << 20, CancellationToken.None);

        Task<IDisposable> third = memory.ReserveAsync(1, CancellationToken.None);

        Assert.False(third.IsCompleted);
        first.Dispose();
        (await third).Dispose();
    }

    /// <summary>Sends only the head of a request, and returns the status line.</summary>
    private static async Task<string?> AnnounceBodyAsync(string url, string path)
    {
        using var client = new TcpClient();
        await client.ConnectAsync("localhost", new Uri(url).Port);
        string head = $"POST {path} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Basic {Convert.ToBase64String("alice:alice-pw"u8)}\r\n"
            + "Content-Type: application/json\r\nContent-Length: 10000000\r\n\r\n";
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(head));
        using var reader = new StreamReader(client.GetStream());
        return await reader.ReadLineAsync();
    }
}
