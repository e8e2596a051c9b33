using Compat.Log.Configuration;
using static Compat.Brokers.Configuration.Definitions.Definition;
using static Compat.Log.Configuration.ConfigRule;

namespace Compat.Brokers.Configuration.Definitions;

/// <summary>The process, its names and its threads.</summary>
internal static class GeneralSettings
{
    /// <summary>The heading of the group in the documentation.</summary>
    public const string Title = "General";

    /// <summary>The settings of the group.</summary>
    public static ConfigDefinition[] All() =>
    [
        Int("broker.id", "-1", null, "Older name of node.id. If both are set, they must be equal."),
        Int("node.id", null, AtLeast(0), "The id of this node in the cluster.").Required(),
        List("process.roles", null, ListOf(false, false, "broker", "controller"), "Roles of this process: broker, controller, or both.").Required(),
        Text("broker.rack", null, null, "Rack of this broker. Clients use it to read from a nearby replica."),
        Int("num.io.threads", "8", AtLeast(1), "Number of threads that handle requests in Apache Kafka.").ClusterWide().WithoutEffect(Reasons.Threads),
        Int("num.network.threads", "3", AtLeast(1), "Number of threads per listener that read requests and write responses in Apache Kafka.").ClusterWide().WithoutEffect(Reasons.Threads),
        Int("background.threads", "10", AtLeast(1), "Number of threads for background work in Apache Kafka.").ClusterWide().WithoutEffect(Reasons.Threads),
        Int("num.replica.alter.log.dirs.threads", null, null, "Number of threads that move replicas between log directories in Apache Kafka.").WithoutEffect(Reasons.OneMover),
        Int("num.recovery.threads.per.data.dir", "2", AtLeast(1), "Number of logs per directory that the broker opens in parallel at startup. A change takes effect at the next start.").ClusterWide(),
        Int("request.timeout.ms", "30000", null, "Timeout in milliseconds for a request forwarded to the controller."),
        Long("socket.connection.setup.timeout.ms", "10000", null, "Timeout in milliseconds for connecting to another broker.").WithoutEffect(Reasons.ManyAttempts),
        Long("socket.connection.setup.timeout.max.ms", "30000", null, "Upper limit in milliseconds for the connection timeout, which grows after each failure.").WithoutEffect(Reasons.ManyAttempts),
        List("config.providers", "", ListOf(true, false), "Names of providers that resolve variables in values, such as files or the environment.").ClusterWide().OnlyDefault(Reasons.Providers),
        Bool("controlled.shutdown.enable", "true", "Whether a broker transfers partition leadership before it stops. If false, leadership moves only after the controller detects that the broker is down."),
        Bool("delete.topic.enable", "true", "Whether topics can be deleted. If false, the broker rejects DeleteTopics."),
        Bool("auto.create.topics.enable", "true", "Whether the broker creates a missing topic when a client requests it."),
        Int("num.partitions", "1", AtLeast(1), "Default number of partitions for a new topic."),
        Int("default.replication.factor", "1", Between(1, short.MaxValue), "Default number of replicas for a new topic."),
        Class("create.topic.policy.class.name", null, "Class that can reject the creation of a topic.").OnlyDefault(Reasons.JavaPlugin),
        Class("alter.config.policy.class.name", null, "Class that can reject a configuration change.").OnlyDefault(Reasons.JavaPlugin),
        Bool("unstable.api.versions.enable", "false", "Whether API versions still in development are offered.").Internal().WithoutEffect(Reasons.Unstable),
        Bool("unstable.feature.versions.enable", "false", "Whether feature versions still in development are offered.").Internal().WithoutEffect(Reasons.Unstable),
        Long("server.max.startup.time.ms", "9223372036854775807", AtLeast(0), "Timeout in milliseconds for startup.").Internal().WithoutEffect(Reasons.Startup),
    ];
}
