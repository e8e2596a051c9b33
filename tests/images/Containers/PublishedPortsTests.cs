using System.Net;
using Compat.Images.Containers;

namespace Compat.Images.Tests.Containers;

public class PublishedPortsTests
{
    private const string Routes = "Iface\tDestination\tGateway \tFlags\neth0\t00000000\t010011AC\t0003\neth0\t000011AC\t00000000\t0001\neth1\t0000000A\t090011AC\t0003\n";

    [Theory]
    [InlineData(Routes, "172.17.0.1", true)]
    [InlineData(Routes, "192.168.65.1", true)]
    [InlineData(Routes, "172.17.0.2", true)]
    [InlineData(Routes, "172.17.0.3", false)]
    [InlineData(Routes, "172.17.0.9", false)]
    [InlineData("", "172.17.0.2", true)]
    [InlineData("", "192.168.65.1", false)]
    [InlineData("eth0\t00000000\tnothing", "172.17.0.1", false)]
    public void Only_the_host_and_the_container_itself_are_local(string routes, string client, bool expected) =>
        Assert.Equal(expected, new PublishedPorts(routes).IsLocal(IPAddress.Parse(client), IPAddress.Parse("172.17.0.2")));
}
