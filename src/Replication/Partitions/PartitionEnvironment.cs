using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Replication.Partitions;

/// <summary>What all partitions of a broker share. Safe for any number of threads.</summary>
internal sealed class PartitionEnvironment(PartitionRegistryOptions options, IIsrChanges isrChanges, TimeProvider time)
{
    private readonly long _start = time.GetTimestamp();
    private volatile ClusterImage _cluster = ClusterImage.Empty;
    private RefusedBatches? _refused;

    /// <summary>node.id of this broker.</summary>
    public int BrokerId => options.BrokerId;

    /// <summary>replica.lag.time.max.ms: how long a follower may lag behind before it leaves the ISR.</summary>
    public long ReplicaLagTimeMaxMs => options.ReplicaLagTimeMaxMs;

    /// <summary>
    /// How long an in-sync follower's fetch confirms the leadership: three times replica.fetch.wait.max.ms. On an idle partition,
    /// the confirmation dates from the fetch before the latest one, which can be two wait periods old.
    /// </summary>
    private long SureForMs => 3L * options.FetchWaitMaxMs;

    /// <summary>
    /// The earliest time of an in-sync follower's fetch that still confirms the leadership. None does while the broker receives
    /// no metadata, because it may have a successor at any moment.
    /// </summary>
    public long SureSinceMs => options.MetadataStaleUntil() switch
    {
        long.MaxValue => long.MaxValue,
        0 => NowMs - SureForMs,
        long until => Math.Max(NowMs - SureForMs, MsOf(until)),
    };

    /// <summary>Whether this broker would know by now of an election that happened more than a moment ago.</summary>
    public bool IsMetadataCurrent => options.IsMetadataCurrent();

    /// <summary>Sends ISR changes to the controller.</summary>
    public IIsrChanges IsrChanges => isrChanges;

    /// <summary>The batches whose retries this broker expects.</summary>
    public RefusedBatches Refused => _refused ?? LazyInitializer.EnsureInitialized(ref _refused, () => new RefusedBatches(this));

    /// <summary>The clock of waits.</summary>
    public TimeProvider Time { get; } = time;

    /// <summary>Milliseconds of the monotonic clock, so that a jump of the wall clock does not shrink the ISR.</summary>
    public long NowMs => (long)Time.GetElapsedTime(_start).TotalMilliseconds;

    /// <summary>The brokers as of the newest image.</summary>
    public ClusterImage Cluster
    {
        get => _cluster;
        set => _cluster = value;
    }

    /// <summary>Converts a timestamp to the scale of <see cref="NowMs"/>.</summary>
    public long MsOf(long timestamp) => (long)Time.GetElapsedTime(_start, timestamp).TotalMilliseconds;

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
