using Compat.Brokers.Platform;

namespace Compat.Brokers.Configuration.Sources;

/// <summary>
/// The one place where a value differs from Kafka's default when nobody sets it, so that a broker without any
/// configuration is a ready single node. DescribeConfigs reports these as defaults, in place of Kafka's.
/// </summary>
public static class BrokerDefaults
{
    private static readonly (string Name, string Value, string Reason)[] MetricsOnLoopback =
        [("metrics.host", "localhost", "outside of a container only this machine should reach it; inside, only the container's network can")];

    /// <summary>The differing defaults with their reasons.</summary>
    public static IReadOnlyList<(string Name, string Value, string Reason)> On(HostProfile host) =>
    [
        ("node.id", "1", "Kafka has no default, and every node needs one"),
        ("process.roles", "broker,controller", "Kafka has no default; a single node is both"),
        ("controller.listener.names", "CONTROLLER", "Kafka has no default; the name users give by custom"),
        ("listeners", host.IsContainer ? "PLAINTEXT://:9092" : "PLAINTEXT://localhost:9092",
            "outside of a container only this machine should reach an unprotected broker; inside, only the container's network can"),
        ("log.dir", host.DataDirectory, "Kafka's /tmp/kafka-logs does not survive a restart of the machine"),
        ("group.initial.rebalance.delay.ms", "0", "a developer's consumer should not wait 3 s for others that will not come"),
        ("group.consumer.assignment.interval.ms", "0",
            "a new member should not wait for its partitions; with Kafka's 1000 it waits up to a second longer"),
        ("group.share.assignment.interval.ms", "0", "a new member should not wait for its partitions, as above"),
        ("group.streams.initial.rebalance.delay.ms", "0", "a developer's application should not wait 3 s for others that will not come"),
        ("group.streams.assignment.interval.ms", "0",
            "a new instance should not wait for its tasks; with Kafka's 1000 it waits up to a second longer"),
        ("socket.send.buffer.bytes", "-1", "the operating system sizes it as the client reads; with Kafka's 100 KiB a fetch of a megabyte is sent in ten pieces"),
        ("socket.receive.buffer.bytes", "-1", "the operating system sizes it as the broker reads; with Kafka's 100 KiB a produced megabyte comes in ten pieces, with a wait for each"),
        .. host.IsContainer ? [] : MetricsOnLoopback,
    ];
}
