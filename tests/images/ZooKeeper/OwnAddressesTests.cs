using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Images.ZooKeeper;
using Compat.Platform.Processes;

namespace Compat.Images.Tests.ZooKeeper;

/// <summary>Brokers with the same id start on one machine, and draw the same random ports.</summary>
[Collection(ControllerPortCollection.Name)]
public sealed class OwnAddressesTests
{
    private const int Id = 1;

    [Fact]
    public void A_chosen_port_is_avoided_before_its_controller_listens()
    {
        using OwnAddresses first = Create();
        using OwnAddresses second = Create();

        Assert.NotEqual(first.Choose(Id, former: null).Route.Port, second.Choose(Id, former: null).Route.Port);
    }

    [Fact]
    public void A_restarted_broker_keeps_its_port()
    {
        Peer former;
        using (OwnAddresses before = Create())
        {
            former = before.Choose(Id, former: null);
        }

        using OwnAddresses after = Create();

        Assert.Equal(former, after.Choose(Id, former));
    }

    private static OwnAddresses Create()
    {
        var inputs = new ConfigInputs
        {
            Host = new HostProfile(IsContainer: false, "/data"),
            Overrides = [new("zookeeper.connect", "127.0.0.1:2181", "the test"), new("listeners", "PLAINTEXT://127.0.0.1:9092", "the test")],
        };
        return new OwnAddresses(BrokerConfig.Load(inputs), new Random(1));
    }
}
