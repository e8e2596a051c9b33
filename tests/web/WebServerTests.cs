using System.Net;
using System.Net.Sockets;
using System.Text;
using Compat.Brokers.Http;
using Compat.Web.Routing;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Web.Tests;

/// <summary>Kestrel behind the broker's port, with routes of the test.</summary>
public sealed class WebServerTests : IAsyncDisposable
{
    private const string Get = "GET / HTTP/1.1\r\nHost: x\r\n\r\n";

    private readonly FakeTimeProvider _time = new();
    private readonly TaskCompletionSource _finish = new();
    private readonly List<TcpClient> _clients = [];
    private readonly HttpClient _http = new() { Timeout = Eventually.Patience };
    private readonly HttpPort _port;
    private int _servers;
    private int _streams;

    public WebServerTests()
    {
        _port = new HttpPort(CreateServer, _time, NullLogger.Instance);
        _port.Listen([IPAddress.Loopback], 0);
        _http.BaseAddress = new Uri($"http://127.0.0.1:{_port.Port}");
    }

    [Fact]
    public async Task The_server_is_created_once_at_the_first_request()
    {
        TcpClient probe = await SendAsync("");
        Task<string> answer = ReadAllAsync(probe);
        probe.Client.Shutdown(SocketShutdown.Send);
        Assert.Equal("", await answer);
        Assert.Equal(0, _servers);

        Assert.Equal(["alive\n", "alive\n"], await Task.WhenAll(_http.GetStringAsync("/"), _http.GetStringAsync("/")));
        Assert.Equal(1, _servers);
    }

    [Fact]
    public async Task A_connection_serves_several_requests_also_after_the_client_has_finished_sending()
    {
        TcpClient client = await SendAsync(Get + Get);
        Task<string> answers = ReadAllAsync(client);
        client.Client.Shutdown(SocketShutdown.Send);
        Assert.Equal(2, (await answers).Split("alive\n").Length - 1);
    }

    [Fact]
    public async Task A_response_does_not_wait_for_the_pipelined_request_behind_it()
    {
        TcpClient client = await SendAsync(Get + "POST / HTTP/1.1\r\nHost: x\r\n");

        Assert.Equal("HTTP/1.1 200 OK", await new StreamReader(client.GetStream()).ReadLineAsync().WaitAsync(Eventually.Patience));
    }

    [Fact]
    public async Task A_response_arrives_while_it_is_written()
    {
        using StreamReader stream = new(await _http.GetStreamAsync("/stream"));
        Assert.Equal("first", await stream.ReadLineAsync());
        _finish.SetResult();
        Assert.Equal("last", await stream.ReadToEndAsync());
    }

    [Theory]
    [InlineData("")]
    [InlineData("GET / HT")]
    [InlineData(Get)]
    [InlineData("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\n")]
    public async Task Idle_clients_block_neither_new_clients_nor_a_running_response(string request)
    {
        using StreamReader stream = new(await _http.GetStreamAsync("/stream"));
        for (int i = 0; i < HttpPort.MaxConnections + 20; i++)
        {
            await SendAsync(request);
        }

        Assert.Equal("alive\n", await _http.GetStringAsync("/"));
        await Eventually.True(() => _clients.Any(IsClosed), "no idle connection was closed");
        _finish.SetResult();
        Assert.Equal("first\nlast", await stream.ReadToEndAsync());
    }

    [Fact]
    public async Task A_request_that_takes_too_long_is_aborted_and_frees_its_slot()
    {
        for (int i = 0; i < PlainSite.MaxConcurrentRequests; i++)
        {
            await SendAsync("GET /stream HTTP/1.1\r\nHost: x\r\n\r\n");
        }

        await Eventually.True(() => _streams == PlainSite.MaxConcurrentRequests, "the requests did not begin");
        _time.Advance(PlainSite.RequestTimeout);

        Assert.DoesNotContain("last", await ReadAllAsync(_clients[0]), StringComparison.Ordinal);
        Assert.Equal("alive\n", await _http.GetStringAsync("/"));
    }

    [Fact]
    public async Task A_route_that_fails_gets_status_500()
    {
        using HttpResponseMessage response = await _http.GetAsync("/fail");
        Assert.Equal(HttpStatusCode.InternalServerError, response.StatusCode);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _port.DisposeAsync();
        _clients.ForEach(client => client.Dispose());
    }

    private static bool IsClosed(TcpClient client)
    {
        try
        {
            while (client.Client.Poll(0, SelectMode.SelectRead))
            {
                if (client.Client.Receive(new byte[1024]) == 0)
                {
                    return true;
                }
            }

            return false;
        }
        catch (SocketException)
        {
            return true;
        }
    }

    private static Task<string> ReadAllAsync(TcpClient client) => new StreamReader(client.GetStream()).ReadToEndAsync().WaitAsync(Eventually.Patience);

    private WebServer CreateServer()
    {
        Interlocked.Increment(ref _servers);
        Route<RequestDelegate>[] routes =
        [
            new("GET", "/", context => context.Response.SendTextAsync(200, "alive\n")),
            new("GET", "/fail", _ => throw new InvalidOperationException()),
            new("GET", "/stream", StreamAsync),
        ];
        return new WebServer(new PlainSite(new(routes), new CrossSiteGuard([]), _time, NullLogger.Instance));
    }

    private async Task StreamAsync(HttpContext context)
    {
        await context.Response.WriteAsync("first\n");
        Interlocked.Increment(ref _streams);
        await _finish.Task.WaitAsync(context.RequestAborted);
        await context.Response.WriteAsync("last");
    }

    private async Task<TcpClient> SendAsync(string request)
    {
        var client = new TcpClient();
        _clients.Add(client);
        await client.ConnectAsync(IPAddress.Loopback, _port.Port);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(request));
        return client;
    }
}
