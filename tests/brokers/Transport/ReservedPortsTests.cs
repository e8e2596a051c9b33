using System.Net;
using System.Net.Sockets;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Brokers.Hosting;
using Compat.Brokers.Tests.Configuration;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Transport;
using Compat.Platform.Files;

namespace Compat.Brokers.Tests.Transport;

public sealed class ReservedPortsTests : IDisposable
{
    private readonly MemoryStorage _storage = new(TimeProvider.System);
    private readonly ReservedPorts _reserved = new();
    private readonly int _seed = Random.Shared.Next();

    [Fact]
    public async Task A_free_controller_port_stays_bound_until_its_broker_listens_on_it()
    {
        // The first of two brokers is the only voter, so it starts alone.
        BrokerConfig config = Configure(brokers: 2, _reserved)[0];
        SocketException taken = Assert.Throws<SocketException>(() => Listen(ControllerPort(config)));
        Assert.Equal(SocketError.AddressAlreadyInUse, taken.SocketErrorCode);

        BrokerOptions options = BrokerFixture.Options(_storage, new LevelLoggers()) with { Config = config, ReservedPorts = _reserved };
        await using BrokerFixture broker = await BrokerFixture.StartAsync(options);
        _reserved.Dispose();

        using SocketClient client = await broker.ConnectToControllerAsync();
        Assert.Equal(ControllerPort(config), broker.Broker.ControllerListeners[0].Port);
    }

    [Fact]
    public void Two_clusters_that_draw_the_same_random_numbers_get_different_controller_ports()
    {
        using var other = new ReservedPorts();

        BrokerConfig[] configs = [.. Configure(brokers: 3, _reserved), .. Configure(brokers: 3, other)];

        Assert.Distinct(configs.Select(ControllerPort));
    }

    [Fact]
    public async Task Disposal_releases_a_port_that_no_broker_has_taken()
    {
        int port = ControllerPort(Configure(brokers: 2, _reserved)[0]);

        _reserved.Dispose();

        // A process that another test starts holds a copy of the socket until it executes its program.
        await Eventually.True(() => Xunit.Record.Exception(() => Listen(port)) is null);
    }

    public void Dispose() => _reserved.Dispose();

    private static int ControllerPort(BrokerConfig config) => config.Listeners.ControllerListeners[0].Port;

    private static void Listen(int port)
    {
        using var listener = new TcpListener(IPAddress.Loopback, port);
        listener.Start();
    }

    private IReadOnlyList<BrokerConfig> Configure(int brokers, ReservedPorts reserved)
    {
        string[] settings = ["listeners=PLAINTEXT://localhost:0", "log.dirs=/data"];
        var inputs = new ConfigInputs { Host = TestConfig.Machine, Overrides = OverrideSource.Parse(settings) };
        return LocalCluster.Configure(inputs, brokers, _storage, new Random(_seed), reserved: reserved);
    }
}
