using System.Net;
using Compat.Platform.Containers;

namespace Compat.Testing.Tests.Containers;

/// <summary>The choice of a route from an engine's answers. tests/images uses a real engine.</summary>
public class ContainerRouteTests
{
    private const string Desktop = "Server: Docker Desktop 4.40.0 (187762)";
    private const string Native = "Server: Docker Engine - Community";
    private const string Rootless = $"{Native}\n rootlesskit:\n  Version: 2.3.4";
    private const string Podman = "Client:       Podman Engine";
    private const string Bridge = "172.17.0.1";
    private const string MainAddress = "192.0.2.7";

    [Theory]
    [InlineData(true, Native, null, Bridge, $"{Bridge} on {Bridge}")]
    [InlineData(true, null, null, Bridge, $"{Bridge} on {Bridge}")]
    [InlineData(true, Rootless, null, Bridge, $"{MainAddress} on {MainAddress}")]
    [InlineData(true, Desktop, null, Bridge, "host.docker.internal on 127.0.0.1")]
    [InlineData(false, Desktop, Podman, null, "host.docker.internal on 127.0.0.1")]
    [InlineData(false, Native, null, null, "host.docker.internal on 127.0.0.1")]
    [InlineData(true, null, Podman, Bridge, "host.containers.internal on 0.0.0.0")]
    [InlineData(true, Podman, null, Bridge, "host.containers.internal on 0.0.0.0")]
    [InlineData(false, null, Podman, null, "host.containers.internal on 127.0.0.1")]
    public async Task The_engine_decides_the_route(bool isLinux, string? docker, string? podman, string? bridge, string expected)
    {
        ContainerRoute route = await ContainerRoute.FindAsync(Machine(docker, podman, bridge) with { IsLinux = isLinux });

        Assert.Equal(expected, $"{route.Host} on {route.ListenAddress}");
    }

    [Theory]
    [InlineData(null, null, "No container engine was found")]
    [InlineData(Native, null, "lacks its bridge docker0")]
    [InlineData(Desktop, "my-host:9092", "COMPAT_CONTAINER_HOST must be a host name or an IPv4 address")]
    public async Task A_missing_route_is_explained(string? docker, string? host, string message)
    {
        EngineMachine machine = Machine(docker, podman: null, bridge: null) with { ConfiguredHost = host };
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Engine = machine });

        var failure = await Assert.ThrowsAsync<Compat.Server.Hosting.BrokerStartException>(() => kafka.ForContainersAsync());

        Assert.Contains(message, failure.Message);
    }

    [Fact]
    public async Task A_missing_program_is_no_engine() => Assert.Null(await new EngineMachine().AskVersion("compat-has-no-such-engine"));

    [Theory]
    [InlineData("docker0", true)]
    [InlineData("br-0123456789ab", true)]
    [InlineData("podman1", true)]
    [InlineData("cni-podman0", true)]
    [InlineData("docker_gwbridge", true)]
    [InlineData("br0", false)]
    [InlineData("br-lan", false)]
    [InlineData("eth0", false)]
    public void Only_the_bridges_of_engines_are_trusted(string name, bool isTrusted) =>
        Assert.Equal(isTrusted, ContainerPeers.IsBridge(name));

    [Theory]
    [InlineData("172.18.255.2", true)]
    [InlineData("172.19.0.2", false)]
    [InlineData("10.8.0.5", false)]
    public void A_peer_behind_a_container_is_not_in_the_subnet_of_its_bridge(string peer, bool isInside) =>
        Assert.Equal(isInside, ContainerPeers.SharesPrefix(IPAddress.Parse("172.18.0.1"), IPAddress.Parse(peer), bits: 16));

    private static EngineMachine Machine(string? docker, string? podman, string? bridge) => new()
    {
        IsLinux = true,
        ConfiguredHost = null,
        AskVersion = program => Task.FromResult(program == "docker" ? docker : podman),
        FindBridge = () => bridge is null ? null : IPAddress.Parse(bridge),
        FindMainAddress = () => IPAddress.Parse(MainAddress),
    };
}
