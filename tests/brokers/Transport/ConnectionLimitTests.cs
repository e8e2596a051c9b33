using System.Net;
using Compat.Brokers.Handlers;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Platform.Processes;
using Compat.Wire.Messages;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Transport;

/// <summary>What clients beyond a limit meet: the same as with Kafka, but when files are short.</summary>
public class ConnectionLimitTests
{
    private const string Clients = "PLAINTEXT";
    private const string Brokers = "REPLICATION";

    private readonly FakeTimeProvider _time = new(DateTimeOffset.UnixEpoch.AddDays(1));
    private readonly ListLogger _log = new();

    [Fact]
    public async Task An_address_that_has_too_many_is_refused_and_counted()
    {
        IPAddress guest = IPAddress.Parse("10.0.0.1");
        var limits = new ConnectionLimits
        {
            MaxConnectionsPerIp = 2,
            MaxConnectionsPerIpOverrides = new Dictionary<IPAddress, int> { [guest] = 1 },
        };
        await using ConnectionServer server = Start(limits, out MemoryChannelListener clients, out _);
        using TestClient first = await ConnectAndAskAsync(clients);
        await ConnectAndAskAsync(clients);
        await new TestClient(await clients.ConnectAsync()).AssertClosedAsync();
        await ConnectAndAskAsync(clients, guest);
        await new TestClient(await clients.ConnectAsync(guest)).AssertClosedAsync();

        await Eventually.True(() => server.Connections.Count == 3);
        Assert.Equal(2, server.Connections.RefusedCount);
        Assert.All(_log.Lines, line => Assert.Contains("max.connections.per.ip", line, StringComparison.Ordinal));

        first.Dispose();
        await Eventually.True(() => server.Connections.Count == 2);
        await ConnectAndAskAsync(clients);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Beyond_max_connections_new_clients_wait_until_another_has_left(bool isOfListener)
    {
        ConnectionLimits limits = isOfListener
            ? new() { MaxConnectionsByListener = new Dictionary<string, int> { [Clients] = 2 } }
            : new() { MaxConnections = 2 };
        await using ConnectionServer server = Start(limits, out MemoryChannelListener clients, out _);
        using TestClient first = await ConnectAndAskAsync(clients);
        await ConnectAndAskAsync(clients);

        Task<TestClient> third = ConnectAndAskAsync(clients);
        Task<TestClient> fourth = ConnectAndAskAsync(clients);
        await Eventually.True(() => _log.Lines.Count > 0);
        Assert.Contains(isOfListener ? "listener.name.plaintext.max.connections" : "2 connections, the maximum set by max.connections", _log.Lines[0], StringComparison.Ordinal);
        Assert.Equal(2, server.Connections.Count);

        first.Dispose();
        (await third.WaitAsync(TimeSpan.FromSeconds(30))).Dispose();
        await fourth.WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Single(_log.Lines);
        Assert.Equal(0, server.Connections.RefusedCount);
    }

    [Fact]
    public async Task A_higher_limit_lets_those_in_who_wait()
    {
        await using ConnectionServer server = Start(new() { MaxConnections = 1 }, out MemoryChannelListener clients, out _);
        await ConnectAndAskAsync(clients);
        Task<TestClient> second = ConnectAndAskAsync(clients);
        await Eventually.True(() => _log.Lines.Count > 0);

        server.Connections.Limits = new() { MaxConnections = 2 };

        await second.WaitAsync(TimeSpan.FromSeconds(30));
    }

    [Fact]
    public async Task Brokers_always_come_in_and_the_client_that_was_silent_for_the_longest_makes_room()
    {
        var limits = new ConnectionLimits { MaxConnections = 2, ProtectedListener = Brokers };
        await using ConnectionServer server = Start(limits, out MemoryChannelListener clients, out MemoryChannelListener brokers);
        TestClient silent = await ConnectAndAskAsync(clients);
        _time.Advance(TimeSpan.FromMilliseconds(1));
        TestClient busy = await ConnectAndAskAsync(clients);

        TestClient broker = await ConnectAndAskAsync(brokers);

        await silent.AssertClosedAsync();
        await busy.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0);

        server.Connections.Limits = limits with { MaxConnections = 1 };
        await busy.AssertClosedAsync();
        await broker.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0);
    }

    [Fact]
    public async Task When_files_are_short_an_idle_connection_makes_room_so_that_an_administrator_can_always_connect()
    {
        await using ConnectionServer server = Start(new() { MaxOpenFiles = 2 }, out MemoryChannelListener clients, out _);
        TestClient idle = await ConnectAndAskAsync(clients);

        // The server records the activity after it has sent the response.
        await Eventually.True(() => server.Connections.Connections.Single().FindOldest(out bool isSending) is null && !isSending);
        _time.Advance(TimeSpan.FromSeconds(3));
        TestClient busy = await ConnectAndAskAsync(clients);
        Task<TestClient> administrator = ConnectAndAskAsync(clients);
        await Eventually.True(() => _log.Lines.Count > 0);
        Assert.Equal(2, server.Connections.Count);

        await Eventually.True(() =>
        {
            _time.Advance(TimeSpan.FromMilliseconds(100));
            return administrator.IsCompleted;
        });

        await idle.AssertClosedAsync();
        await busy.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0);
    }

    [Fact]
    public async Task A_server_stops_though_clients_wait_for_a_place()
    {
        await using ConnectionServer server = Start(new() { MaxConnections = 1 }, out MemoryChannelListener clients, out _);
        await ConnectAndAskAsync(clients);
        TestClient waiting = new(await clients.ConnectAsync());
        await Eventually.True(() => _log.Lines.Count > 0);

        await server.StopAsync(TimeSpan.Zero).WaitAsync(TimeSpan.FromSeconds(30));

        await waiting.AssertClosedAsync();
    }

    private ConnectionServer Start(ConnectionLimits limits, out MemoryChannelListener clients, out MemoryChannelListener brokers)
    {
        ApiHandlers? handlers = null;
        handlers = new ApiHandlers([new ApiVersionsHandler(() => handlers!, new TestIdentity())]);
        var server = new ConnectionServer(limits, new RequestDispatcher(handlers, _time, new BurstWork()), _time, _log);
        server.Start(Clients, clients = new MemoryChannelListener(new IPEndPoint(IPAddress.Loopback, 9092)));
        server.Start(Brokers, brokers = new MemoryChannelListener(new IPEndPoint(IPAddress.Loopback, 9093)));
        return server;
    }

    private static async Task<TestClient> ConnectAndAskAsync(MemoryChannelListener listener, IPAddress? from = null)
    {
        var client = new TestClient(await listener.ConnectAsync(from));
        await client.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0);
        return client;
    }
}
