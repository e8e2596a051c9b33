using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Compat.Brokers.Hosting;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Platform.Files;

namespace Compat.Brokers.Tests.Quorum;

/// <summary>Nodes on real sockets with their files in memory, which survive the nodes.</summary>
internal sealed class QuorumCluster : IAsyncDisposable
{
    private const string ClusterId = "8Zq3nHfVTtOVk3HQq4uYMw";

    private readonly Dictionary<int, (IStorage Storage, string[] Settings)> _nodes = [];

    // Nodes that start side by side are entered side by side.
    private readonly ConcurrentDictionary<int, Broker> _running = new();
    private readonly HeldPorts _ports;
    private readonly string _voters;
    private int _seed;

    public QuorumCluster(int voters, params string[] settings)
    {
        _ports = new HeldPorts(voters);
        _voters = string.Join(',', Enumerable.Range(0, voters).Select(i => string.Create(CultureInfo.InvariantCulture, $"{i + 1}@localhost:{_ports[i]}")));
        for (int id = 1; id <= voters; id++)
        {
            Add(id, ["process.roles=broker,controller", $"listeners=PLAINTEXT://localhost:0,CONTROLLER://localhost:{_ports[id - 1]}", .. settings]);
        }
    }

    public IReadOnlyDictionary<int, Broker> Running => _running;

    /// <summary>The clock of the nodes that start from now on.</summary>
    public TimeProvider Time { get; set; } = SteadyClock.Shared;

    /// <summary>The log lines of all nodes.</summary>
    public LevelLoggers Loggers { get; } = new();

    public void Add(int id, params string[] settings) => Add(id, new MemoryStorage(TimeProvider.System), settings);

    public void Add(int id, IStorage storage, params string[] settings) => _nodes[id] = (storage,
        [$"node.id={id}", $"cluster.id={ClusterId}", $"controller.quorum.voters={_voters}", .. settings]);

    public void SetRole(int id, string role)
    {
        string[] settings = _nodes[id].Settings;
        string controller = settings.Single(setting => setting.StartsWith("listeners=", StringComparison.Ordinal)).Split(',')[1];
        _nodes[id] = (_nodes[id].Storage, [.. settings, $"process.roles={role}", $"listeners={controller}"]);
    }

    public Task<Broker> StartAsync(int id) => StartAsync(id, Create(id));

    /// <summary>Creates a node without starting it, for a test that acts during the start.</summary>
    public Broker Create(int id)
    {
        (IStorage storage, string[] settings) = _nodes[id];
        BrokerOptions options = BrokerFixture.Options(storage, Loggers, settings);
        return new Broker(options with { Time = Time, CreateRandom = () => new Random(Interlocked.Increment(ref _seed)) });
    }

    public async Task<Broker> StartAsync(int id, Broker broker)
    {
        await broker.StartAsync();
        _running[id] = broker;
        return broker;
    }

    public Task StartAllAsync() => Task.WhenAll(_nodes.Keys.Select(StartAsync));

    public async Task StopAsync(int id)
    {
        _running.TryRemove(id, out Broker? broker);
        await broker!.DisposeAsync();
    }

    /// <summary>Stops a node without waiting for another one to take over.</summary>
    public async Task EndAsync(int id)
    {
        _running.TryRemove(id, out Broker? broker);
        await broker!.EndAsync(isWholeCluster: true);
    }

    /// <summary>Waits until the nodes that run agree on a leader among them.</summary>
    public async Task<int> LeaderAsync()
    {
        int leaderId = -1;
        await Eventually.True(HaveAgreed, () => "one leader: " + string.Join(' ', _running.Values.Select(broker => broker.Parts.Quorum.Leader)));
        return leaderId;

        bool HaveAgreed()
        {
            var leaders = _running.Values.Select(broker => broker.Parts.Quorum.Leader).Distinct().ToArray();
            leaderId = leaders[0].LeaderId;
            return leaders is [{ HasLeader: true }] && _running.ContainsKey(leaderId);
        }
    }

    public async Task<SocketClient> ConnectAsync(int id)
    {
        var client = new TcpClient { NoDelay = true };
        await client.ConnectAsync(IPAddress.Loopback, _running[id].Listeners[0].Port);
        return new SocketClient(client);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Broker broker in _running.Values)
        {
            await broker.DisposeAsync();
        }

        _ports.Dispose();
    }
}
