using Compat.Text.Settings;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Brokers.Configuration;

/// <summary>The settings by which brokers without a KRaft configuration find each other.</summary>
public sealed class ZooKeeperConfig(SettingReader read)
{
    public string Connect { get; } = read.Text("zookeeper.connect", null, null,
        "ZooKeeper servers as host:port,host:port/chroot. Brokers use them to find each other at their first start. It is ignored if a KRaft setting such as process.roles is set.") ?? "";

    public int SessionTimeoutMs { get; } = read.Int("zookeeper.session.timeout.ms", 18_000, null,
        "Time in milliseconds after which ZooKeeper removes the registration of a broker that has crashed.");

    public int? ConnectionTimeoutMs { get; } = read.IntIfSet("zookeeper.connection.timeout.ms", null, null,
        "Time in milliseconds that a broker without data waits for ZooKeeper. If not set, zookeeper.session.timeout.ms applies.");

    public (string Host, int Port)? ControllerAddress { get; } = HostAndPort.Parse(read.Text("zookeeper.controller.address", null, AddressRule,
        "Address as host:port at which brokers that share a ZooKeeper reach this broker's controller. If not set, the broker selects a free port from 61000 up and keeps it.") ?? "");

    private static ConfigRule AddressRule => new("host:port", value => value is not string text || HostAndPort.Parse(text) is { Port: > 0 } ? null : "Value must be in the form host:port");
}
