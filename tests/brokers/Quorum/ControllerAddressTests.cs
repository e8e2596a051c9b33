using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Compat.Brokers.Hosting;
using Compat.Brokers.Tests.Hosting;
using Compat.Platform.Files;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Tests.Quorum;

/// <summary>Where controllers are reached whose voters are in the log.</summary>
public class ControllerAddressTests
{
    [Fact]
    public async Task A_broker_reaches_the_controller_by_the_listener_that_it_is_configured_with()
    {
        // The first listener is for others: where it is said to be nobody listens.
        await using Broker controller = Make(
            "node.id=1",
            "process.roles=controller",
            "controller.listener.names=CONTROLLER,OTHER",
            "listener.security.protocol.map=OTHER:PLAINTEXT,CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
            "listeners=OTHER://localhost:0,CONTROLLER://localhost:0",
            "advertised.listeners=OTHER://localhost:1");
        await controller.StartAsync(TestContext.Current.CancellationToken);
        int port = controller.ControllerListeners.Single(listener => listener.Name == "CONTROLLER").Port;

        await using Broker broker = Make(
            "node.id=2",
            "process.roles=broker",
            "controller.listener.names=CONTROLLER",
            string.Create(CultureInfo.InvariantCulture, $"controller.quorum.bootstrap.servers=localhost:{port}"));
        await broker.StartAsync(TestContext.Current.CancellationToken);
        await Eventually.True(() => controller.Parts.Image.Cluster.IsActive(2));
    }

    [Fact]
    public async Task A_controller_among_others_that_knows_no_voters_waits_and_says_so()
    {
        var loggers = new LevelLoggers();
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        string server = $"localhost:{((IPEndPoint)silent.LocalEndpoint).Port}";
        await using Broker controller = Make(
            loggers,
            "node.id=1",
            "process.roles=controller",
            "controller.listener.names=CONTROLLER",
            "listeners=CONTROLLER://localhost:0",
            $"controller.quorum.bootstrap.servers={server}");
        await controller.StartAsync(TestContext.Current.CancellationToken);
        Assert.False(controller.Parts.Quorum.Leader.HasLeader);
        Assert.Contains(loggers.Lines, line => line.Level == LogLevel.Warning && line.Text.Contains($"quorum at {server} without a vote", StringComparison.Ordinal));
    }

    private static Broker Make(params string[] settings) => Make(new LevelLoggers(), settings);

    private static Broker Make(LevelLoggers loggers, params string[] settings) => new(BrokerFixture.Options(
        new MemoryStorage(TimeProvider.System), loggers, ["cluster.id=8Zq3nHfVTtOVk3HQq4uYMw", .. settings]));
}
