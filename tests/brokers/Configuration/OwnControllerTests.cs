using System.Net;
using Compat.Brokers.Configuration;
using Compat.Platform.Network;

namespace Compat.Brokers.Tests.Configuration;

/// <summary>A controller founds a cluster only if controller.quorum.bootstrap.servers names the controller itself.</summary>
public class OwnControllerTests
{
    private const string ClusterId = "cluster.id=8Zq3nHfVTtOVk3HQq4uYMw";

    private readonly Names _names = new();

    [Theory]
    [InlineData("", "localhost:9093")]
    [InlineData("", "127.0.0.1:9093")]
    [InlineData("", "this:9093")]
    [InlineData("0.0.0.0", "192.0.2.1:9093")]
    [InlineData("127.0.0.1", "localhost:9093")]
    [InlineData("this", "192.0.2.1:9093")]
    [InlineData("unknown", "UNKNOWN:9093")]
    [InlineData("", "service:19093", "advertised.listeners=PLAINTEXT://this:9092,CONTROLLER://service:19093")]
    [InlineData("", "unknown:9093", "advertised.listeners=PLAINTEXT://unknown:9092")]
    public void Its_own_address_lets_a_controller_found_a_cluster(string listenerHost, string server, string more = "") =>
        Assert.False(Load(listenerHost, server, ClusterId, more).Quorum.HasUnknownVoters);

    [Theory]
    [InlineData("", "other:9093")]
    [InlineData("", "192.0.2.2:9093")]
    [InlineData("", "both:9093")]
    [InlineData("", "this:9094")]
    [InlineData("", "unknown:9093")]
    [InlineData("127.0.0.2", "127.0.0.1:9093")]
    [InlineData("127.0.0.2", "localhost:9093")]
    [InlineData("this", "other:9093")]
    public void Another_address_makes_a_controller_wait_for_the_quorum(string listenerHost, string server) =>
        Assert.True(Load(listenerHost, server, ClusterId).Quorum.HasUnknownVoters);

    [Fact]
    public void Without_a_cluster_id_a_name_that_cannot_be_resolved_counts_as_its_own() =>
        Assert.False(Load("", "unknown:9093").Quorum.HasUnknownVoters);

    [Fact]
    public void A_change_of_dynamic_settings_does_not_ask_the_name_service_again()
    {
        BrokerConfig config = Load("", "this:9093", ClusterId);
        _names.Addresses.Clear();

        Assert.False(config.WithDynamic(new Dictionary<string, string>(), new Dictionary<string, string>()).Quorum.HasUnknownVoters);
    }

    private BrokerConfig Load(string listenerHost, string server, params string[] more) => TestConfig.LoadFile(
        $"""
        process.roles=broker,controller
        node.id=2
        controller.listener.names=CONTROLLER
        listeners=PLAINTEXT://:9092,CONTROLLER://{listenerHost}:9093
        controller.quorum.bootstrap.servers={server}
        {string.Join('\n', more)}
        """,
        TestConfig.Machine with { Names = _names });

    private sealed class Names : IHostNames
    {
        private static readonly IPAddress Local = IPAddress.Parse("192.0.2.1");
        private static readonly IPAddress Remote = IPAddress.Parse("192.0.2.2");

        public Dictionary<string, IPAddress[]> Addresses { get; } = new() { ["this"] = [Local], ["other"] = [Remote], ["service"] = [Remote], ["both"] = [Local, Remote] };

        public IReadOnlyList<IPAddress> Resolve(string host) => Addresses.GetValueOrDefault(host, []);

        public bool IsLocal(IPAddress address) => address.Equals(Local);
    }
}
