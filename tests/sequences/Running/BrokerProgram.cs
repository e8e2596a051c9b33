using Compat.Clients.Tests.Broker;

namespace Compat.Sequences.Tests;

/// <summary>How to start Compat or Apache Kafka. The commands get the path of a properties file as their last argument.</summary>
internal sealed record BrokerProgram(string[] Start, string[]? Format, string[] Settings)
{
    // With one thread of each kind, Kafka handles the requests of all connections in their order.
    private static readonly string[] KafkaSettings =
    [
        "process.roles=broker,controller", "node.id=1", "controller.listener.names=CONTROLLER", "controller.quorum.append.linger.ms=0",
        "num.network.threads=1", "num.io.threads=1", "group.consumer.assignor.offload.enable=false", "group.share.assignor.offload.enable=false",
        "offsets.topic.replication.factor=1", "transaction.state.log.replication.factor=1", "transaction.state.log.min.isr=1",
        "share.coordinator.state.topic.replication.factor=1", "share.coordinator.state.topic.min.isr=1",
        "transaction.abort.timed.out.transaction.cleanup.interval.ms=200",
    ];

    /// <summary>Whether a restart begins with SIGKILL instead of SIGTERM.</summary>
    public bool IsKilled { get; init; }

    /// <summary>A published binary, or else the build's own.</summary>
    public static BrokerProgram ForCompat(string? binary = null)
    {
        (string file, string[] arguments) = BrokerBinary.Command(binary);
        return new([file, .. arguments, "--config"], Format: null, Settings: []);
    }

    /// <summary>An unpacked release of Kafka.</summary>
    public static BrokerProgram ForKafka(string folder)
    {
        return new([Script("kafka-server-start.sh")], [Script("kafka-storage.sh"), "format", "--cluster-id", new Uuid(1, 1).ToString(), "--config"], KafkaSettings);

        string Script(string name)
        {
            string path = Path.GetFullPath(Path.Combine(folder, "bin", name));
            return File.Exists(path) ? path : throw new FileNotFoundException($"{path} does not exist. Name the folder of an unpacked release of Kafka.");
        }
    }
}
