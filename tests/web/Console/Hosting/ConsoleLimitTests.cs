using System.Net;
using System.Net.Sockets;
using Compat.Brokers.Faults;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Web.Console.Api;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Web.Tests.Console.Hosting;

public class ConsoleLimitTests
{
    [Theory]
    [InlineData("max.connections.per.ip=1")]
    [InlineData("listener.name.plaintext.max.connections=1")]
    public async Task Kafka_clients_that_use_up_a_connection_limit_do_not_lock_the_console_out(string limit)
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync("listeners=PLAINTEXT://127.0.0.1:0", limit);
        using TcpClient first = await AskForVersionsAsync(kafka);
        Assert.Equal(1, await first.GetStream().ReadAsync(new byte[1]));
        using TcpClient second = await AskForVersionsAsync(kafka);
        Task<int> answer = second.GetStream().ReadAsync(new byte[1]).AsTask();

        await kafka.HttpOf().JsonAsync("");
        await kafka.HttpOf().JsonAsync("");

        // The limit still holds for Kafka clients: one is refused, or waits for its turn.
        if (limit.Contains("per.ip", StringComparison.Ordinal))
        {
            Assert.True(await Record.ExceptionAsync(() => answer) is IOException || await answer == 0);
        }
        else
        {
            Assert.False(answer.IsCompleted);
            first.Dispose();
            Assert.Equal(1, await answer);
        }
    }

    [Fact]
    public async Task An_address_that_may_have_no_connection_gets_no_console()
    {
        await using ConsoleFixture kafka = await ConsoleFixture.StartAsync("max.connections.per.ip=0", "max.connections.per.ip.overrides=192.0.2.1:5");

        await Assert.ThrowsAsync<HttpRequestException>(() => kafka.Http.GetAsync(""));
    }

    [Fact]
    public async Task Faults_hit_only_the_records_that_the_console_sends()
    {
        await using ConsoleFixture kafka = await TestRoutes.StartAsync(1, ["faults.enable=true"], routes => routes.Post("send", async call =>
        {
            await call.Client.CreateTopicAsync("orders", 1);
            await using var producer = new Producer(call.Client, new ProducerOptions());
            Delivery sent = await producer.ProduceAsync(new ProducerRecord("orders", null, new byte[1]));
            await (sent.Error is { } error ? throw error : call.ReplyPlanAsync("Sent."));
        }));
        kafka.Brokers[0].Faults!.Add(new Fault { Api = ApiKey.Produce, Effect = FaultEffect.Answer, Error = ErrorCode.InvalidRecord });
        kafka.Brokers[0].Faults!.Add(new Fault { Api = ApiKey.CreateTopics, Effect = FaultEffect.Answer, Error = ErrorCode.PolicyViolation });

        Assert.Equal("INVALID_RECORD", (await kafka.Http.AskAsync("POST", "send")).Json.GetProperty("error").GetString());
        Assert.True(kafka.Brokers[0].Parts.Image.Topics.TryGet("orders", out _));
    }

    [Fact]
    public async Task Records_count_against_the_readers_quota()
    {
        await using ConsoleFixture kafka = await TestRoutes.StartAsync(1, ConsoleFixture.Secure, routes =>
            routes.Get("topics/{topic}/records", call => call.StartDownload("records").WriteAsync(new byte[100_000]).AsTask()));
        await kafka.Client.SendAsync(Destination.Controller, new AlterClientQuotasRequest
        {
            Entries = [new() { Entity = [new() { EntityType = "user", EntityName = "alice" }], Ops = [new() { Key = "consumer_byte_rate", Value = 10 }] }],
        });
        await Eventually.True(() => kafka.Brokers[0].Parts.Console.HasReadQuotas);
        ConsoleHttp alice = kafka.HttpOf("alice");

        Task reading = alice.GetAsync("topics/orders/records");
        await Eventually.True(() => kafka.Brokers[0].Parts.Quotas.Measure(1).Any(meter => meter.Use.WaitMs > 0));

        Assert.Equal(100_000, (await kafka.HttpOf("bob").GetByteArrayAsync("topics/orders/records")).Length);
        await alice.JsonAsync("");
        Assert.False(reading.IsCompleted);
    }

    [Fact]
    public async Task Streams_are_limited_and_end_with_their_client_or_its_rights()
    {
        await using ConsoleFixture kafka = await TestRoutes.StartAsync(1, ConsoleFixture.Secure, TestRoutes.AddStream);
        await kafka.AllowAsync("alice", AclOperation.Read, AclResourceType.Topic, "orders");
        using var rows = new StreamReader(await kafka.HttpOf("alice").GetStreamAsync("stream?topic=orders"));
        Stream[] others = await Task.WhenAll(Enumerable.Range(0, 63).Select(_ => kafka.Http.GetStreamAsync("stream")));

        using HttpResponseMessage refused = await kafka.Http.GetAsync("stream");
        Assert.Equal((HttpStatusCode.TooManyRequests, TimeSpan.FromSeconds(1)), (refused.StatusCode, refused.Headers.RetryAfter?.Delta));
        await others[0].DisposeAsync();
        await Eventually.True(async () => (await kafka.Http.GetAsync("stream", HttpCompletionOption.ResponseHeadersRead)).IsSuccessStatusCode);

        await kafka.AllowAsync("alice", AclOperation.Read, AclResourceType.Topic, "orders", isAllowed: false);
        Assert.Contains("TOPIC_AUTHORIZATION_FAILED", await rows.ReadToEndAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("POST", "echo/a", """{"n":"9007199254740993"}""", 200)]
    [InlineData("POST", "echo/a", "", 200)]
    [InlineData("POST", "echo/a", """{"n":null,"text":null}""", 200)]
    [InlineData("POST", "echo/a", """{"other":1}""", 400)]
    [InlineData("POST", "echo/a", """{"names":{}}""", 400)]
    [InlineData("POST", "echo/a", """{"names":[1]}""", 400)]
    [InlineData("POST", "echo/a", "[]", 400)]
    [InlineData("POST", "echo/a", "{", 400)]
    [InlineData("POST", "echo/a", """{"n":1.5}""", 400)]
    [InlineData("POST", "echo/a", """{"text":1}""", 400)]
    [InlineData("POST", "echo/a", """{"text":"\ud800"}""", 400)]
    [InlineData("POST", "echo/a", """{"\udc00":1}""", 400)]
    [InlineData("POST", "echo/a", """{"text":"This text is too long for the route's limit."}""", 413)]
    [InlineData("POST", "echo/a?dryRun=yes", "", 400)]
    [InlineData("POST", "echo/a?dryrun=true", "", 400)]
    [InlineData("PATCH", "echo/a", "", 405)]
    [InlineData("GET", "echo", "", 404)]
    public async Task Bad_input_gets_an_error_with_a_message(string method, string path, string body, int expected)
    {
        await using ConsoleFixture kafka = await TestRoutes.StartAsync(1, [], routes => routes.Post("echo/{name}", call =>
        {
            EchoRequest echo = call.Read(TestRoutes.TypeOf<EchoRequest>());
            return call.ReplyWithAsync(new { message = $"{call.Path("name")} {echo.N.InRange("n")} {echo.Text}" });
        }).MaxBodyBytes = 40);

        (HttpStatusCode status, System.Text.Json.JsonElement json) = await kafka.Http.AskAsync(method, path, body);

        Assert.Equal(expected, (int)status);
        Assert.NotEmpty(json.GetProperty("message").GetString()!);
    }

    private static async Task<TcpClient> AskForVersionsAsync(ConsoleFixture kafka)
    {
        var client = new TcpClient("127.0.0.1", kafka.Brokers[0].Listeners[0].Port);
        await client.GetStream().WriteAsync(new byte[] { 0, 0, 0, 10, 0, (byte)ApiKey.ApiVersions, 0, 0, 0, 0, 0, 1, 0, 0 });
        return client;
    }

    private sealed record EchoRequest(RequestNumber N, string? Text, IReadOnlyList<string>? Names);
}
