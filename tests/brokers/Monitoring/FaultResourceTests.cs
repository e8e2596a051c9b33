using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text;
using Compat.Brokers.Faults;
using Compat.Text.Settings;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Monitoring;

/// <summary>Faults that a test in any language asks for over HTTP.</summary>
public class FaultResourceTests
{
    [Fact]
    public async Task A_fault_is_in_force_from_its_answer_until_it_is_removed()
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync("faults.enable=true");

        (HttpStatusCode status, string text) = await SendAsync(broker, HttpMethod.Post, "/faults", """{"api":"FindCoordinator","answer":"NOT_COORDINATOR","times":5}""");
        Assert.Equal((HttpStatusCode.Created, """{"id":1,"api":"FindCoordinator","answer":"NOT_COORDINATOR","times":5,"hits":0}"""), (status, text));
        Assert.Equal(ErrorCode.NotCoordinator, await FindAsync(broker));
        Assert.Equal("""[{"id":1,"api":"FindCoordinator","answer":"NOT_COORDINATOR","times":5,"hits":1}]""", (await SendAsync(broker, HttpMethod.Get, "/faults")).Text);

        Assert.Equal((HttpStatusCode.OK, "[]"), await SendAsync(broker, HttpMethod.Delete, "/faults/1"));
        Assert.NotEqual(ErrorCode.NotCoordinator, await FindAsync(broker));
    }

    /// <summary>As Java's consumer fetches: once it has named a topic, it names it no more.</summary>
    [Theory]
    [InlineData(12)]
    [InlineData(13)]
    public async Task A_fault_hits_a_consumer_that_reads_the_topic_already(short version)
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync("faults.enable=true");
        await broker.CreateTopicAsync("orders");
        Uuid id = broker.Broker.Parts.Image.Topics.ByName.GetValueOrDefault("orders")!.Id;
        FetchResponse first = await broker.AskAsync<FetchRequest, FetchResponse>(
            new FetchRequest { SessionEpoch = 0, Topics = [new() { Topic = "orders", TopicId = id, Partitions = [new() { PartitionMaxBytes = 1000 }] }] }, version);

        await SendAsync(broker, HttpMethod.Post, "/faults", """{"api":"Fetch","topic":"payments","answer":"UNKNOWN_SERVER_ERROR"}""");
        await SendAsync(broker, HttpMethod.Post, "/faults", """{"api":"Fetch","topic":"orders","answer":"NOT_LEADER_OR_FOLLOWER"}""");
        FetchResponse next = await broker.AskAsync<FetchRequest, FetchResponse>(new FetchRequest { SessionId = first.SessionId, SessionEpoch = 1 }, version);

        Assert.Equal((ErrorCode.None, ErrorCode.NotLeaderOrFollower), (first.ErrorCode, next.ErrorCode));
    }

    [Theory]
    [InlineData("""{"delayMs":5}""")]
    [InlineData("""{"topic":"orders","client":"app","drop":true,"after":2}""")]
    [InlineData("""{"api":"Fetch","cutAnswer":10,"probability":0.5}""")]
    [InlineData("""{"loseAnswer":true}""")]
    [InlineData("""{"hold":true}""")]
    [InlineData("""{"close":true}""")]
    public async Task A_fault_is_shown_as_it_was_given(string fault)
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync("faults.enable=true");

        Assert.Equal(
            (HttpStatusCode.Created, $$"""{"id":1,{{fault[1..^1]}},"hits":0}"""),
            await SendAsync(broker, HttpMethod.Post, "/faults", fault));
    }

    [Theory]
    [InlineData("", "the body is not JSON")]
    [InlineData("[]", "a fault is a JSON object")]
    [InlineData("{}", "it does not say what happens")]
    [InlineData("""{"api":"Prodcue","drop":true}""", "Prodcue is not the name of an API")]
    [InlineData("""{"api":"0","drop":true}""", "0 is not the name of an API")]
    [InlineData("""{"api":"Produce","answer":"NOT_LEADER"}""", "NOT_LEADER is not one of Kafka's errors")]
    [InlineData("""{"api":"Metadata","answer":"UNKNOWN_SERVER_ERROR"}""", "error responses are supported only for these APIs: Produce")]
    [InlineData("""{"drop":true,"close":true}""", "only one of answer, delayMs")]
    [InlineData("""{"drop":false}""", "drop can only be true")]
    [InlineData("""{"drop":true,"tims":1}""", "tims is not known")]
    [InlineData("""{"drop":true,"times":0}""", "times is a whole number from 1 on")]
    [InlineData("""{"drop":true,"probability":2}""", "probability is a number above 0 and up to 1")]
    [InlineData("""{"drop":true,"topic":5}""", "topic is a text")]
    public async Task An_invalid_fault_is_refused_with_the_reason(string body, string reason)
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync("faults.enable=true");

        (HttpStatusCode status, string text) = await SendAsync(broker, HttpMethod.Post, "/faults", body);

        Assert.Equal(HttpStatusCode.BadRequest, status);
        Assert.StartsWith("{\"error\":\"" + reason, text.Replace("\\u0027", "'", StringComparison.Ordinal), StringComparison.Ordinal);
        Assert.Equal("[]", (await SendAsync(broker, HttpMethod.Get, "/faults")).Text);
    }

    /// <summary>So .NET's PostAsJsonAsync sends it.</summary>
    [Fact]
    public async Task A_body_may_come_in_pieces()
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync("faults.enable=true");
        string client = new('c', 20_000);
        using HttpClient http = new();

        using HttpResponseMessage response = await http.PostAsJsonAsync($"http://localhost:{broker.Broker.MetricsPort}/faults", new { drop = true, client });

        Assert.Equal($$"""{"id":1,"client":"{{client}}","drop":true,"hits":0}""", await response.Content.ReadAsStringAsync());
        using HttpResponseMessage tooLong = await http.PostAsJsonAsync($"http://localhost:{broker.Broker.MetricsPort}/faults", new { drop = true, client = new string('c', 64 * 1024) });
        Assert.Equal((HttpStatusCode.BadRequest, "bad request\n"), (tooLong.StatusCode, await tooLong.Content.ReadAsStringAsync()));
    }

    [Theory]
    [InlineData("e\r\n{\"drop\":true\r\n}\r\n0\r\n\r\n", "400")]
    [InlineData("e\r\n{\"drop\": true}\r\n0\r\n\r\n", "201")]
    [InlineData("7;a=b\r\n{\"drop\"\r\n7\r\n: true}\r\n0\r\n\r\n", "201")]
    [InlineData("-1\r\n", "400")]
    [InlineData("fffffffff\r\n", "400")]
    [InlineData("ffffffff\r\n", "400")]
    public async Task Pieces_have_their_length_in_front(string body, string status)
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync("faults.enable=true");
        using TcpClient client = new();
        await client.ConnectAsync("localhost", broker.Broker.MetricsPort!.Value);
        using StreamReader reader = new(client.GetStream());
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"POST /faults HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n{body}"));

        Assert.StartsWith($"HTTP/1.1 {status} ", await reader.ReadLineAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_program_adds_a_fault_with_the_content_type_of_curl()
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync("faults.enable=true");
        using HttpClient client = new();
        string url = $"http://localhost:{broker.Broker.MetricsPort}/faults";
        using StringContent form = new("""{"drop":true}""", Encoding.UTF8, "application/x-www-form-urlencoded");

        using HttpResponseMessage posted = await client.PostAsync(url, form);

        posted.EnsureSuccessStatusCode();
        Assert.NotEqual("[]", await client.GetStringAsync(url));
    }

    [Fact]
    public async Task Web_pages_cannot_change_faults()
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync("faults.enable=true");
        using HttpClient client = new();
        string url = $"http://localhost:{broker.Broker.MetricsPort}/faults";
        using StringContent form = new("""{"drop":true}""", Encoding.UTF8, "text/plain");
        client.DefaultRequestHeaders.Add("Accept-Language", "en");
        using HttpResponseMessage posted = await client.PostAsync(url, form);
        client.DefaultRequestHeaders.Clear();
        client.DefaultRequestHeaders.Host = "rebound.example";
        using HttpResponseMessage rebound = await client.PostAsJsonAsync(url, new { drop = true });
        Assert.Equal("[]", await client.GetStringAsync(url));

        Assert.Equal((HttpStatusCode.UnsupportedMediaType, HttpStatusCode.Forbidden), (posted.StatusCode, rebound.StatusCode));
        Assert.Equal("[]", (await SendAsync(broker, HttpMethod.Get, "/faults")).Text);
    }

    [Fact]
    public void Faults_that_are_over_make_room_for_others()
    {
        FaultList faults = new();
        Fault lasting = new() { Effect = FaultEffect.Drop };
        Fault holding = new() { Effect = FaultEffect.Hold, Times = 1 };
        faults.Add(lasting);
        faults.Add(holding);
        holding.TryHit();
        for (int i = 0; i < FaultList.Limit; i++)
        {
            Fault once = new() { Effect = FaultEffect.Close, Times = 1 };
            faults.Add(once);
            once.TryHit();
        }

        Assert.Equal([lasting, holding], faults.All.Take(2));
        Assert.Throws<InvalidOperationException>(() =>
        {
            for (int i = 0; i < FaultList.Limit; i++)
            {
                faults.Add(new() { Effect = FaultEffect.Drop });
            }
        });
    }

    [Fact]
    public async Task Other_paths_and_methods_are_not_there()
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync("faults.enable=true");

        Assert.Equal(HttpStatusCode.NotFound, (await SendAsync(broker, HttpMethod.Delete, "/faults/7")).Status);
        Assert.Equal(HttpStatusCode.MethodNotAllowed, (await SendAsync(broker, HttpMethod.Put, "/faults", "{}")).Status);
        Assert.Equal(HttpStatusCode.MethodNotAllowed, (await SendAsync(broker, HttpMethod.Post, "/metrics", "{}")).Status);
        Assert.Equal(HttpStatusCode.BadRequest, (await SendAsync(broker, HttpMethod.Post, "/faults", new string(' ', 70_000))).Status);
    }

    [Fact]
    public async Task A_request_that_is_too_long_is_answered_and_not_reset()
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync("faults.enable=true");
        using TcpClient client = new();
        await client.ConnectAsync("localhost", broker.Broker.MetricsPort!.Value);
        using StreamReader reader = new(client.GetStream());
        await client.GetStream().WriteAsync("POST /faults HTTP/1.1\r\nHost: localhost\r\nContent-Length: 500000\r\n\r\n"u8.ToArray());

        string? status = await reader.ReadLineAsync();
        await client.GetStream().WriteAsync(new byte[500_000]);
        client.Client.Shutdown(SocketShutdown.Send);

        Assert.Equal("HTTP/1.1 400 Bad Request", status);
        Assert.EndsWith("bad request\n", await reader.ReadToEndAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_broker_does_not_take_faults_unless_it_was_told_to()
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync();

        Assert.Equal(HttpStatusCode.NotFound, (await SendAsync(broker, HttpMethod.Get, "/faults")).Status);
        Assert.Equal(HttpStatusCode.MethodNotAllowed, (await SendAsync(broker, HttpMethod.Post, "/faults", """{"drop":true}""")).Status);
    }

    [Fact]
    public void Faults_need_a_port_or_the_console()
    {
        ConfigException refusal = Assert.Throws<ConfigException>(() => Configuration.TestConfig.Load("faults.enable=true", "console.access=read"));
        Assert.Contains("metrics.port", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task<ErrorCode> FindAsync(MonitoredBroker broker) =>
        (await broker.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new FindCoordinatorRequest { Key = "group" }, 0)).ErrorCode;

    private static async Task<(HttpStatusCode Status, string Text)> SendAsync(MonitoredBroker broker, HttpMethod method, string path, string? body = null)
    {
        using HttpClient client = new();
        using HttpRequestMessage request = new(method, $"http://localhost:{broker.Broker.MetricsPort}{path}");
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await client.SendAsync(request);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
