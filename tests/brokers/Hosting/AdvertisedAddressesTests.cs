using System.Net;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Hosting;
using Compat.Brokers.Tests.Configuration;
using Compat.Brokers.Tests.Transport;
using Compat.Brokers.Transport;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Hosting;

/// <summary>What the others are told of where a node is, wherever it listens and whatever its machine is called.</summary>
public class AdvertisedAddressesTests
{
    private const string Machine = "kafka-1.example";
    private const string EveryAddress = "listeners=PLAINTEXT://:9092,CONTROLLER://:9093";
    private const string ThreeMachines = "controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093";

    [Theory]
    [InlineData($"PLAINTEXT {Machine}:9092, CONTROLLER a:9093", EveryAddress, ThreeMachines)]
    [InlineData($"PLAINTEXT {Machine}:9092, CONTROLLER {Machine}:9093", EveryAddress)]
    [InlineData($"PLAINTEXT {Machine}:9092, CONTROLLER {Machine}:9093", "listeners=PLAINTEXT://0.0.0.0:9092,CONTROLLER://0.0.0.0:9093")]
    [InlineData($"PLAINTEXT {Machine}:9092", "listeners=PLAINTEXT://:9092", "process.roles=broker", "controller.quorum.voters=2@b:9093")]
    [InlineData($"PLAINTEXT 10.0.0.1:9092, CONTROLLER {Machine}:9093", "listeners=PLAINTEXT://10.0.0.1:9092,CONTROLLER://:9093")]
    [InlineData("PLAINTEXT out:19092, CONTROLLER in:19093", EveryAddress, ThreeMachines, "advertised.listeners=PLAINTEXT://out:19092,CONTROLLER://in:19093")]
    public void Others_are_told_what_is_advertised_or_bound_or_the_name_of_the_machine(string expected, params string[] settings) =>
        Assert.Equal(expected, Registered(TestConfig.Load(settings), () => Machine));

    [Theory]
    [InlineData("[::1]", "::1")]
    [InlineData("ip6-localhost", "ip6-localhost")]
    [InlineData("LOCALHOST", "127.0.0.1")]
    [InlineData("0.0.0.0", "127.0.0.1")]
    [InlineData("[::]", "127.0.0.1")]
    public void A_client_of_the_IPv6_loopback_gets_an_address_that_the_listener_serves(string host, string expected)
    {
        BrokerConfig config = TestConfig.Load($"listeners=PLAINTEXT://{host}:9092");
        AdvertisedAddresses addresses = new(config, config.Listeners.Listeners, () => Machine);
        var dialled = new IPEndPoint(IPAddress.IPv6Loopback, 9092);

        Assert.Equal((expected, 9092), addresses.For(new ConnectionInfo(1, "PLAINTEXT", dialled, dialled)));
    }

    [Fact]
    public void A_machine_that_nobody_can_look_up_is_localhost_to_those_on_it_and_nothing_to_others()
    {
        Assert.Equal(
            "PLAINTEXT localhost:9092, CONTROLLER localhost:9093",
            Registered(TestConfig.Load(EveryAddress, "controller.quorum.voters=1@localhost:9093,2@127.0.0.1:9193,3@::1:9293"), () => null));
        Assert.Equal("PLAINTEXT localhost:9092, CONTROLLER a:9093", Registered(TestConfig.Load(EveryAddress, "controller.quorum.voters=1@a:9093"), () => null));

        BrokerStartException refusal = Assert.Throws<BrokerStartException>(() => Registered(TestConfig.Load(EveryAddress, ThreeMachines), () => null));
        Assert.StartsWith("advertised.listeners has to be set", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_nobody_can_join_does_not_look_for_its_name() =>
        Assert.Equal("PLAINTEXT localhost:9092", Registered(TestConfig.Load("listeners=PLAINTEXT://:9092"), () => throw new InvalidOperationException()));

    [Fact]
    public async Task A_broker_alone_is_registered_by_name_and_answers_with_the_address_that_was_dialled()
    {
        BrokerOptions options = BrokerFixture.Options(new MemoryStorage(TimeProvider.System), new LevelLoggers(), "listeners=PLAINTEXT://:0,CONTROLLER://:0");
        await using BrokerFixture fixture = await BrokerFixture.StartAsync(options with { FindMachineName = () => Machine });
        using SocketClient client = await fixture.ConnectClientAsync();

        MetadataResponse metadata = await client.AskAsync<MetadataRequest, MetadataResponse>(new MetadataRequest { Topics = [] }, 9);

        Assert.Equal("127.0.0.1", Assert.Single(metadata.Brokers).Host);
        MetadataLoader loader = fixture.Broker.Parts.Loader;
        Assert.Equal(Machine, Assert.Single(loader.Image.Cluster.Brokers[1].Endpoints).Host);
        Assert.True(await loader.WaitUntilAsync(image => image.Cluster.Controllers.ContainsKey(1), TestContext.Current.CancellationToken));
        Assert.Equal(Machine, Assert.Single(loader.Image.Cluster.Controllers[1].EndPoints).Host);
    }

    private static string Registered(BrokerConfig config, Func<string?> findMachineName)
    {
        AdvertisedAddresses addresses = new(config, config.Listeners.Listeners, findMachineName);
        IEnumerable<ListenerEndpoint> all = config.Listeners.Listeners.Concat(config.Listeners.ControllerListeners);
        return string.Join(", ", all.Select(addresses.Of).Select(endpoint => $"{endpoint.ListenerName} {endpoint.Host}:{endpoint.Port}"));
    }
}
