using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Replication.Partitions;

/// <summary>What all partitions of a broker share. Safe for any number of threads.</summary>
internal sealed class PartitionEnvironment(PartitionRegistryOptions options, IIsrChanges isrChanges, TimeProvider time)
{
    private readonly long _start = time.GetTimestamp();
    private volatile ClusterImage _cluster = ClusterImage.Empty;

    /// <summary>node.id of this broker.</summary>
    public int BrokerId => options.BrokerId;

    /// <summary>replica.lag.time.max.ms: how long a follower may lag behind before it leaves the ISR.</summary>
    public long ReplicaLagTimeMaxMs => options.ReplicaLagTimeMaxMs;

    /// <summary>
    /// For how long a leader is sure to lead after a follower in sync has followed it: three times as long as fetches are held
    /// (replica.fetch.wait.max.ms). Of one without news that is known until the fetch before its last, which is up to two of them ago.
    /// </summary>
    private long SureForMs => 3L * options.FetchWaitMaxMs;

    /// <summary>
    /// Since when a follower in sync must have followed a leader for it to be sure. One that does not hear of changes may have a successor at any moment.
    /// </summary>
    public long SureSinceMs => options.UninformedUntil() switch
    {
        long.MaxValue => long.MaxValue,
        0 => NowMs - SureForMs,
        long until => Math.Max(NowMs - SureForMs, (long)Time.GetElapsedTime(_start, until).TotalMilliseconds),
    };

    /// <summary>Whether this broker would know by now of an election that happened more than a moment ago.</summary>
    public bool IsMetadataCurrent => options.IsMetadataCurrent();

    /// <summary>Where changes of in-sync sets are asked for.</summary>
    public IIsrChanges IsrChanges => isrChanges;

    /// <summary>The clock of waits.</summary>
    public TimeProvider Time { get; } = time;

    /// <summary>Milliseconds of the monotonic clock. A wall clock that jumps must not throw followers out.</summary>
    public long NowMs => (long)Time.GetElapsedTime(_start).TotalMilliseconds;

    /// <summary>The brokers as of the newest image.</summary>
    public ClusterImage Cluster
    {
        get => _cluster;
        set => _cluster = value;
    }

    /// <summary>Gives a partition that has no disk space here to its in-sync followers, if it has any.</summary>
    public void HandOver(TopicPartition partition, Uuid topicId, int leaderEpoch, IsrState isr, long logEndOffset)
    {
        if (isr.Committed.Length > 1)
        {
            options.HandOver(new Handover(partition, topicId, leaderEpoch, isr.PartitionEpoch, isr.Committed.Remove(BrokerId), logEndOffset));
        }
    }

    /// <summary>The epoch of a broker's registration, -1 if it has none.</summary>
    public long BrokerEpochOf(int brokerId) => Cluster.TryGetBroker(brokerId, out BrokerRegistration? broker) ? broker.Epoch : -1;
}
