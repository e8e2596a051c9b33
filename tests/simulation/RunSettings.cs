using Compat.Simulation.Choosing;
using Compat.Simulation.Clients;
using Compat.Simulation.Clients.Shares;
using Compat.Simulation.Compaction;
using Compat.Simulation.Nodes;

namespace Compat.Simulation;

/// <summary>The settings of the brokers in a run with random faults.</summary>
internal static class RunSettings
{
    /// <summary>The first consumer comes before all brokers, and nobody says how many replicas its offsets are to have.</summary>
    public static readonly Choice Hurried = new("hurried", 50);

    private static readonly Choice OffsetExpiry = new("offset-expiry", 30);

    /// <summary>Whether committed offsets expire after a minute, which is the least.</summary>
    public static bool HasOffsetExpiry(Plan plan) => plan.ExpiryMs is not null && plan.Choices.Has(OffsetExpiry);

    public static string[] Of(int id, Plan plan) =>
    [
        .. SimulatedBroker.ClusterSettings(id, plan),
        .. ExpirySettings(plan),
        plan.HasSecondDisk ? $"log.dirs={SimulatedBroker.FirstDisk},{SimulatedBroker.SecondDisk}" : $"log.dirs={SimulatedBroker.FirstDisk}",
        $"default.replication.factor={Math.Min(3, plan.Brokers)}",
        $"min.insync.replicas={plan.MinInSync}",
        .. plan.Choices.Has(Hurried) ? Array.Empty<string>() : [$"offsets.topic.replication.factor={Math.Min(3, plan.Brokers)}"],
        "offsets.topic.num.partitions=2",
        .. new[] { "", "min.", "max." }.SelectMany(limit => new[]
        {
            $"group.consumer.{limit}session.timeout.ms={AssignedMember.TimeoutMs}", $"group.consumer.{limit}heartbeat.interval.ms=500",
        }),
        "transaction.state.log.num.partitions=2",
        .. plan.Mutant == Mutant.NoVerification ? ["transaction.partition.verification.enable=false"] : Array.Empty<string>(),
        "share.coordinator.state.topic.num.partitions=2",
        "group.share.min.record.lock.duration.ms=1000",
        $"group.share.record.lock.duration.ms={(int)SharedQueue.Lock.TotalMilliseconds}",
        "group.share.max.delivery.count.limit=25",
        "errors.deadletterqueue.auto.create.topics.enable=true",
        $"log.cleaner.delete.retention.ms={SimulatedCleaners.DeleteRetentionMs(plan.Choices)}",
        $"log.cleaner.backoff.ms={SimulatedCleaners.BackoffMs}",
        // Snapshots of the metadata all the time, and no log behind most of them: who was away begins with a snapshot.
        "metadata.log.max.record.bytes.between.snapshots=3000",
        "metadata.max.retention.bytes=10000",
        // A batch an answer: one broker is behind for long, as others are only after gigabytes.
        .. id == 1 ? ["replica.fetch.max.bytes=1", "replica.fetch.response.max.bytes=1"] : Array.Empty<string>(),
    ];

    private static string[] ExpirySettings(Plan plan) => plan.ExpiryMs is not { } expiryMs ? [] :
    [
        $"producer.id.expiration.ms={expiryMs}",
        "producer.id.expiration.check.interval.ms=500",
        $"transactional.id.expiration.ms={expiryMs}",
        "transaction.remove.expired.transaction.cleanup.interval.ms=500",
        $"offsets.retention.minutes={(HasOffsetExpiry(plan) ? 1 : 60)}",
        "offsets.retention.check.interval.ms=1000",
    ];
}
