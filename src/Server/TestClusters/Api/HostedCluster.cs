using Compat.Testing;

namespace Compat.Server.TestClusters.Api;

/// <summary>A cluster, and the objects that a .NET test would keep in variables.</summary>
internal sealed record HostedCluster(string Id, TestKafka Kafka, RecentWarnings Warnings)
{
    public Handles<KafkaFault> Faults { get; } = new("fault", limit: 10_000);

    public Handles<KafkaMoment> Snapshots { get; } = new("snapshot", limit: 100);

    public PredicateScans Scans { get; } = new();

    /// <summary>Held during a snapshot, a save or a restore, which must not see half of another restore.</summary>
    public SemaphoreSlim StateLock { get; } = new(1);
}
