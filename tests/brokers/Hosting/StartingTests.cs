using System.Net;
using System.Net.Sockets;
using Compat.Brokers.Health;
using Compat.Brokers.Hosting;
using Compat.Brokers.Tests.Configuration;
using Compat.Platform.Files;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Hosting;

/// <summary>
/// One of three nodes is alone. It has its ports, and refuses clients, so that they ask the next broker of their list instead of waiting for an answer.
/// </summary>
public sealed class StartingTests : IAsyncDisposable
{
    private static readonly string Refused = new SocketException((int)SocketError.ConnectionRefused).Message;

    private readonly HeldPorts _others = new(2);
    private readonly FakeTimeProvider _time = new();
    private readonly LevelLoggers _loggers = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Broker _broker;
    private readonly Task _start;

    public StartingTests()
    {
        _broker = new Broker(BrokerFixture.Options(
            new MemoryStorage(_time),
            _loggers,
            "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
            "metrics.port=0",
            "cluster.id=OneControllerThreeBrkr",
            $"controller.quorum.voters=1@127.0.0.1:1,2@127.0.0.1:{_others[0]},3@127.0.0.1:{_others[1]}") with
        { Time = _time });
        _start = _broker.StartAsync(_stop.Token);
    }

    private string Missing => $"2 at 127.0.0.1:{_others[0]} ({Refused}), 3 at 127.0.0.1:{_others[1]} ({Refused})";

    [Fact]
    public async Task Clients_are_refused_and_other_controllers_are_heard()
    {
        SystemFeatures.RequireRefusalBeforeListen();
        Assert.Equal(SocketError.ConnectionRefused, await ConnectAsync(_broker.Listeners[0].Port));
        Assert.Equal(SocketError.Success, await ConnectAsync(_broker.ControllerListeners[0].Port));
        Assert.False(_start.IsCompleted);
    }

    [Fact]
    public async Task Its_port_is_taken_all_the_same()
    {
        await using var other = new Broker(BrokerFixture.Options(new MemoryStorage(TimeProvider.System), _loggers, $"listeners={_broker.Listeners[0]}"));
        BrokerStartException refusal = await Assert.ThrowsAsync<BrokerStartException>(() => other.StartAsync(TestContext.Current.CancellationToken));
        Assert.Contains($"port {_broker.Listeners[0].Port} is in use", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_broker_without_a_quorum_is_live_but_not_ready_and_names_the_missing_controllers()
    {
        using var http = new HttpClient { BaseAddress = new Uri($"http://localhost:{_broker.MetricsPort}") };
        using HttpResponseMessage ready = await http.GetAsync(new Uri("/health/ready", UriKind.Relative), TestContext.Current.CancellationToken);
        using HttpResponseMessage live = await http.GetAsync(new Uri("/health/live", UriKind.Relative), TestContext.Current.CancellationToken);

        Assert.Equal((HttpStatusCode.ServiceUnavailable, HttpStatusCode.OK), (ready.StatusCode, live.StatusCode));
        string text = await ready.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.Equal($"FAIL start: waiting for a majority of the controllers; these cannot be reached: {Missing}\n", text);
    }

    [Fact]
    public async Task The_health_command_finds_neither_the_broker_nor_the_controller_ready()
    {
        SystemFeatures.RequireRefusalBeforeListen();
        Assert.Contains(Refused, await CommandAsync($"listeners={_broker.Listeners[0]}"), StringComparison.Ordinal);
        string controller = await CommandAsync(
            "process.roles=controller", $"listeners={_broker.ControllerListeners[0]}", $"controller.quorum.voters=1@127.0.0.1:{_broker.ControllerListeners[0].Port}");
        Assert.Contains("knows no active controller", controller, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_log_says_it_after_some_seconds_and_rarely_again()
    {
        _time.Advance(TimeSpan.FromSeconds(5));
        await Eventually.True(() => Reports().Length == 1);
        Assert.Equal($"Not ready yet, waiting for a majority of the controllers; these cannot be reached: {Missing}", Reports()[0]);
        _time.Advance(TimeSpan.FromSeconds(29));
        Assert.Single(Reports());
        await Eventually.True(() =>
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            return Reports().Length == 2;
        });
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _start.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _broker.DisposeAsync();
        _stop.Dispose();
        _others.Dispose();
    }

    private static async Task<SocketError> ConnectAsync(int port)
    {
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(IPAddress.Loopback, port, TestContext.Current.CancellationToken);
            return SocketError.Success;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode;
        }
    }

    private static async Task<string> CommandAsync(params string[] settings)
    {
        using StringWriter output = new();
        Assert.False(await HealthCommand.RunAsync(TestConfig.Load(settings), output, TimeProvider.System));
        return output.ToString();
    }

    private string[] Reports() =>
        [.. _loggers.Lines.Where(line => line.Level == LogLevel.Warning && line.Text.StartsWith("Not ready yet", StringComparison.Ordinal)).Select(line => line.Text.Trim())];
}
