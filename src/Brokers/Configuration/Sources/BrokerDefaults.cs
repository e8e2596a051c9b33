using Compat.Coordination.Groups;
using Compat.Platform.Processes;

namespace Compat.Brokers.Configuration.Sources;

/// <summary>
/// The defaults that differ from Kafka's, so that a broker without any configuration is a ready single node. DescribeConfigs reports them
/// in place of Kafka's. <see cref="StaticSettings"/> adds those that follow from other settings.
/// </summary>
public static class BrokerDefaults
{
    /// <summary>Kafka's default of <c>listeners</c>.</summary>
    internal const string KafkaListeners = "PLAINTEXT://:9092";

    /// <summary>The setting with the schema registry's URLs.</summary>
    internal const string RegistrySetting = "schema.registry.listeners";

    private const int DefaultRegistryPort = 8081;

    /// <summary>The setting that decides whether a response waits for a flush.</summary>
    public const string FlushSetting = "log.flush.interval.messages";

    /// <summary>Its value for a flush before each acknowledgement.</summary>
    public const string FlushEachRecord = "1";

    /// <summary>Its value in Kafka, which leaves flushes to the operating system.</summary>
    public const string FlushNever = "9223372036854775807";

    private static readonly (string Name, string Value, string Reason)[] MetricsOnLoopback =
        [("metrics.host", "localhost", "the HTTP listener should accept only local connections; in a container, the container's network limits access")];

    /// <summary>The program's further defaults, which replace those of <see cref="On"/>. A test should meet Kafka's rules, so test clusters lack them.</summary>
    public static IReadOnlyList<(string Name, string Value, string Reason)> ForDevelopment { get; } =
    [
        ("group.initial.rebalance.delay.ms", $"{GroupCoordinatorConfig.DevelopmentRebalanceDelayMs}",
            "consumers that start together should share their first rebalance, and a single one should not wait 3 s; test clusters have 0"),
        ("group.disconnected.member.timeout.ms", "1500",
            "a restarted consumer should not wait for the session of its killed predecessor, and a live librdkafka fetches again within about 1 s; test clusters have -1"),
    ];

    /// <summary>The differing defaults with their reasons.</summary>
    public static IReadOnlyList<(string Name, string Value, string Reason)> On(HostProfile host) =>
    [
        ("node.id", "1", "Kafka has no default, and every node needs one"),
        ("process.roles", "broker,controller", "Kafka has no default; a single node has both roles"),
        ("controller.listener.names", "CONTROLLER", "Kafka has no default; this is the conventional name"),
        ("listeners", host.IsContainer ? KafkaListeners : "PLAINTEXT://localhost:9092",
            "an unsecured broker should accept only local connections; in a container, the container's network limits access"),
        (RegistrySetting, $"http://{(host.IsContainer ? "" : "localhost")}:{host.MovedRegistryPort ?? DefaultRegistryPort}",
            "serializers expect a schema registry on this port; it is off if listeners, a cluster or an authorizer is configured, or if the port is taken"),
        ("log.dir", host.DataDirectory, "Kafka's /tmp/kafka-logs does not survive a restart of the machine"),
        (FlushSetting, FlushEachRecord, "an acknowledged record should survive a power failure; with --ephemeral and in test clusters, Kafka's default applies"),
        ("group.initial.rebalance.delay.ms", "0", "a single consumer in development should not wait 3 s for more members"),
        ("group.consumer.assignment.interval.ms", "0",
            "a new member should not wait for its partitions; Kafka's default of 1000 adds up to a second"),
        ("group.share.assignment.interval.ms", "0", "a new member should not wait for its partitions, as above"),
        ("group.streams.initial.rebalance.delay.ms", "0", "a single instance in development should not wait 3 s for more members"),
        ("group.streams.assignment.interval.ms", "0",
            "a new instance should not wait for its tasks; Kafka's default of 1000 adds up to a second"),
        ("socket.send.buffer.bytes", "-1", "the operating system sizes the buffer automatically; with Kafka's 100 KiB, a 1 MB fetch response takes ten writes"),
        ("socket.receive.buffer.bytes", "-1", "the operating system sizes the buffer automatically; with Kafka's 100 KiB, a 1 MB produce request takes ten reads, each with a wait"),
        .. host.IsContainer ? [] : MetricsOnLoopback,
    ];
}
