using System.Collections.Concurrent;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using CompactedPartition = Compat.Wire.Messages.ReportCompactionRequest.CompactedPartition;
using CompactedReplica = Compat.Wire.Messages.ReportCompactionResponse.CompactedReplica;

namespace Compat.Brokers.Peers;

/// <summary>What a compacted log must learn from its other replicas. It lives for one round of <see cref="ReplicaCompaction"/>.</summary>
internal abstract class ReplicaQuestion(Partition partition, PartitionRegistration registration)
{
    /// <summary>The brokers that must answer, which may include this one.</summary>
    public abstract IEnumerable<int> Brokers { get; }

    protected Partition Partition => partition;

    protected PartitionRegistration Registration => registration;

    /// <summary>The answers by broker; null for one that is missing or cannot be used.</summary>
    protected ConcurrentDictionary<int, CompactedReplica?> Answers { get; } = [];

    /// <summary>The answer of a replica that has done just what is asked.</summary>
    protected abstract CompactedReplica Satisfied { get; }

    public abstract CompactedPartition ToRequest();

    /// <summary>Notes a broker's answer; null if it gave none.</summary>
    public void OnAnswer(int broker, CompactedReplica? answer)
    {
        // A later partition epoch may have replicas that this broker has not asked.
        Answers[broker] = answer?.PartitionEpoch <= registration.PartitionEpoch ? answer : null;
    }

    /// <summary>Notes that a broker is Apache Kafka or an earlier release. Those cannot be asked, so nothing waits for them.</summary>
    public void OnUnsupported(int broker) => Answers[broker] = Satisfied;

    /// <summary>Passes the answers on to the log; true if the cleaner has work now.</summary>
    public abstract bool Conclude();

    protected CompactedPartition NewRequest() => new() { Topic = partition.TopicId, Partition = partition.TopicPartition.Partition };
}
