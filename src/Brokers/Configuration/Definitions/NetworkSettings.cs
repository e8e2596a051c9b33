using Compat.Log.Configuration;
using static Compat.Brokers.Configuration.Definitions.Definition;
using static Compat.Log.Configuration.ConfigRule;

namespace Compat.Brokers.Configuration.Definitions;

/// <summary>Where clients connect and how much they may ask for.</summary>
internal static class NetworkSettings
{
    /// <summary>The heading of the group in the documentation.</summary>
    public const string Title = "Listeners";

    /// <summary>
    /// The settings of the group. Apache Kafka can open and close listeners while it runs; here they are read-only, and say so.
    /// </summary>
    public static ConfigDefinition[] All() =>
    [
        List("listeners", "PLAINTEXT://:9092", ListOf(false, false), "Comma-separated addresses to listen on, as name://host:port. An empty host binds all addresses, and localhost binds both loopback addresses. Port 0 selects a free port."),
        List("advertised.listeners", null, ListOf(false, true), "Addresses that clients and other nodes connect to, by listener name. If not set, a standalone broker advertises the address that each client connected to. A broker in a cluster advertises the host from listeners, or the machine's name if that host is empty."),
        Text("listener.security.protocol.map", "SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT", null, "The security protocol of each listener name, as NAME:PROTOCOL pairs."),
        Text("inter.broker.listener.name", null, null, "Listener for connections between brokers. It must be an advertised listener."),
        Text("security.inter.broker.protocol", "PLAINTEXT", OneOf("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"), "Security protocol between brokers if inter.broker.listener.name is not set. The value is then also the listener name."),
        List("early.start.listeners", null, ListOf(true, true), "Listeners that open before authorization is ready.").WithoutEffect(Reasons.EarlyStart),
        Int("socket.send.buffer.bytes", "102400", null, "Socket send buffer size in bytes; -1 lets the operating system choose."),
        Int("socket.receive.buffer.bytes", "102400", null, "Socket receive buffer size in bytes; -1 lets the operating system choose."),
        Int("socket.request.max.bytes", "104857600", AtLeast(1), "Maximum request size in bytes. The broker closes a connection that announces a larger request."),
        Int("socket.listen.backlog.size", "50", AtLeast(1), "Maximum number of connections waiting to be accepted."),
        Int("max.connections", "2147483647", AtLeast(0), "Maximum number of open connections. At the limit, new clients wait until a connection closes. listener.name.{name}.max.connections limits one listener.").ClusterWide(),
        Int("max.connections.per.ip", "2147483647", AtLeast(0), "Maximum number of open connections per IP address. The broker closes additional connections.").ClusterWide(),
        Text("max.connections.per.ip.overrides", "", null, "Connection limits for specific addresses, as comma-separated address:count pairs.").ClusterWide(),
        Int("max.connection.creation.rate", "2147483647", AtLeast(0), "Maximum number of connections accepted per second. Additional clients wait. listener.name.{name}.max.connection.creation.rate limits one listener.").ClusterWide(),
        Long("connections.max.idle.ms", "600000", null, "Time in milliseconds after which an idle connection is closed; -1 disables the timeout."),
        Int("connection.failed.authentication.delay.ms", "100", AtLeast(0), "Delay in milliseconds before the broker responds to a failed authentication."),
        Int("queued.max.requests", "500", AtLeast(1), "Number of queued requests at which the broker stops reading new requests.").WithoutEffect(Reasons.NoQueue),
        Long("queued.max.request.bytes", "-1", null, "Memory limit in bytes for large requests; -1 means no limit. At the limit, the broker stops reading large requests. If not set, the limit is 256 MiB or a quarter of the memory available to .NET, whichever is less."),
        Int("max.incremental.fetch.session.cache.slots", "1000", AtLeast(0), "Maximum number of incremental fetch sessions (KIP-227)."),
        Int("fetch.max.bytes", "57671680", AtLeast(1024), "Maximum size in bytes of a fetch response, even if the client requests more."),
        Int("max.request.partition.size.limit", "2000", AtLeast(1), "Maximum number of partitions in a DescribeTopicPartitions response."),
        Int("fetch.purgatory.purge.interval.requests", "1000", null, "Number of requests after which Apache Kafka purges completed fetches from its purgatory.").WithoutEffect(Reasons.Purgatory),
        Int("producer.purgatory.purge.interval.requests", "1000", null, "Number of requests after which Apache Kafka purges completed produce requests from its purgatory.").WithoutEffect(Reasons.Purgatory),
        Int("delete.records.purgatory.purge.interval.requests", "1", null, "Number of requests after which Apache Kafka purges completed DeleteRecords requests from its purgatory.").WithoutEffect(Reasons.Purgatory),
    ];
}
