using System.Net;
using Compat.Brokers.Handlers;
using Compat.Brokers.Quotas;
using Compat.Brokers.Requests;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Brokers.Transport;
using Compat.Platform.Processes;
using Compat.Replication.Metadata;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Quotas;

/// <summary>How fast clients may connect. The numbers are those that Apache Kafka 4.4 was seen to have.</summary>
public class ConnectionQuotaTests
{
    private const string Clients = "PLAINTEXT";
    private const string Brokers = "REPLICATION";

    private static readonly IPAddress Busy = IPAddress.Parse("10.0.0.1");
    private static readonly QuotaWindows Windows = new(11, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(11));

    private readonly WatchedTime _time = new();
    private readonly ListLogger _log = new();
    private MetadataImage _image = MetadataImage.Empty;
    private ConnectionQuotas? _quotas;

    [Fact]
    public async Task An_address_that_connects_too_often_is_closed_a_moment_later_and_others_are_not()
    {
        SetQuota("10.0.0.1", 1);
        await using ConnectionServer server = Start(new(), out MemoryChannelListener clients, out _);
        for (int i = 0; i < 10; i++)
        {
            await AskAsync(clients, Busy);
        }

        TestClient[] late = await Task.WhenAll(Enumerable.Range(0, 15).Select(async _ => new TestClient(await clients.ConnectAsync(Busy))));
        Task closed = Task.WhenAll(late.Select(client => client.AssertClosedAsync()));
        await AskAsync(clients, IPAddress.Parse("10.0.0.2"));
        await Eventually.True(() => _quotas!.Measure(Clients).Closed.PerSecond > 0);
        await _time.UntilTimersAsync(Windows.Sample, late.Length);
        Assert.False(closed.IsCompleted);
        _time.Advance(Windows.Sample);
        await closed;
        Assert.Equal(11, server.Connections.Count);
        Assert.Contains("connection_creation_rate", Assert.Single(_log.Lines), StringComparison.Ordinal);

        // What was refused does not count, so whoever waits gets in.
        _time.Advance(TimeSpan.FromSeconds(11));
        await AskAsync(clients, Busy);
    }

    [Fact]
    public async Task The_quota_for_all_addresses_holds_for_those_without_one_of_their_own()
    {
        SetQuota(null, 1);
        SetQuota("10.0.0.1", 100);
        await using ConnectionServer server = Start(new(), out MemoryChannelListener clients, out _);
        for (int i = 0; i < 20; i++)
        {
            await AskAsync(clients, Busy);
        }

        Assert.Equal(TimeSpan.Zero, _quotas!.CountOfAddress(Clients, IPAddress.Loopback));
        for (int i = 0; i < 9; i++)
        {
            _quotas.CountOfAddress(Clients, IPAddress.Loopback);
        }

        Assert.Equal(TimeSpan.FromSeconds(1), _quotas.CountOfAddress(Clients, IPAddress.Loopback));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_listener_over_its_rate_lets_clients_in_later(bool isOfListener)
    {
        ConnectionLimits limits = isOfListener
            ? new() { MaxConnectionRateByListener = new Dictionary<string, int> { [Clients] = 1 } }
            : new() { MaxConnectionRate = 1, ProtectedListener = Brokers };
        await using ConnectionServer server = Start(limits, out MemoryChannelListener clients, out MemoryChannelListener brokers);
        for (int i = 0; i < 10; i++)
        {
            await AskAsync(clients);
        }

        Task late = AskAsync(clients);
        for (int i = 0; i < 20; i++)
        {
            await AskAsync(brokers);
        }

        await _time.UntilTimersAsync(Windows.Sample);
        Assert.False(late.IsCompleted);
        _time.Advance(Windows.Sample);
        await late;
        Assert.True(_quotas!.Measure(Clients).Accepted.WaitMs > 0);
    }

    private void SetQuota(string? address, double rate)
    {
        var record = new ClientQuotaRecord { Entity = [new() { EntityType = "ip", EntityName = address }], Key = QuotaNames.Connections, Value = rate };
        _image = _image with { Retained = _image.Retained.Apply(new MetadataRecord(record, 0)) };
    }

    private ConnectionServer Start(ConnectionLimits limits, out MemoryChannelListener clients, out MemoryChannelListener brokers)
    {
        ApiHandlers? handlers = null;
        handlers = new ApiHandlers([new ApiVersionsHandler(() => handlers!, new TestIdentity())]);
        var server = new ConnectionServer(limits, new RequestDispatcher(handlers, _time, new BurstWork()), _time, _log);
        server.Quota = _quotas = new ConnectionQuotas(new QuotaTable(() => _image), () => server.Connections.Limits, _time, Windows);
        server.Start(Clients, clients = new MemoryChannelListener(new IPEndPoint(IPAddress.Loopback, 9092)));
        server.Start(Brokers, brokers = new MemoryChannelListener(new IPEndPoint(IPAddress.Loopback, 9093)));
        return server;
    }

    private static async Task AskAsync(MemoryChannelListener listener, IPAddress? from = null)
    {
        var client = new TestClient(await listener.ConnectAsync(from));
        await client.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0);
    }
}
