using Compat.Replication.Metadata;

namespace Compat.Replication.Quorum;

/// <summary>
/// One node's view of the replicated metadata log, modelled on Kafka's (KIP-595, KIP-630). The leader appends, fenced by its epoch, and gets an offset at once. Waiting
/// for the commit is a separate step. One listener receives the committed log in order.
/// </summary>
public interface IMetadataQuorum : IAsyncDisposable
{
    /// <summary>This node's id.</summary>
    int NodeId { get; }

    /// <summary>The leader as this node knows it.</summary>
    LeaderAndEpoch Leader { get; }

    /// <summary>The offset after the last committed record.</summary>
    long HighWatermark { get; }

    /// <summary>The first records of a new cluster, from the bootstrap snapshot. They take effect only when the first leader appends them to the log.</summary>
    IReadOnlyList<MetadataRecord> BootstrapRecords { get; }

    /// <summary>The level of kraft.version (KIP-853): 1 if the voters are kept in the log, 0 if in the configuration.</summary>
    short KRaftVersion { get; }

    /// <summary>The newest snapshot apart from the bootstrap one, or null.</summary>
    OffsetAndEpoch? LatestSnapshot { get; }

    /// <summary>
    /// Starts to follow the log and to take part in elections. A node that is the only voter has replayed its log to
    /// the listener and leads when this returns.
    /// </summary>
    /// <exception cref="IOException">The disk has failed or is full.</exception>
    void Start(IMetadataQuorumListener listener);

    /// <summary>
    /// Appends a batch as the leader of an epoch, without waiting for the flush. Its records commit atomically. A leader with a full disk resigns in favour of another
    /// voter.
    /// </summary>
    /// <param name="epoch">The epoch that the caller expects to lead.</param>
    /// <param name="records">At least one record.</param>
    Proposal Append(int epoch, IReadOnlyList<MetadataRecord> records);

    /// <summary>Waits for the outcome of an appended proposal. It does not wait for the listener.</summary>
    ValueTask<ProposalOutcome> WaitAsync(Proposal proposal, CancellationToken cancellation = default);

    /// <summary>Raises kraft.version as the leader of an epoch. It takes effect at once and is committed with what is appended next.</summary>
    /// <param name="epoch">The epoch that the caller expects to lead.</param>
    /// <param name="level">The new level.</param>
    /// <param name="validateOnly">True to only validate.</param>
    /// <returns>The reason for a failure, or null.</returns>
    string? UpgradeKRaftVersion(int epoch, short level, bool validateOnly);

    /// <summary>Resigns the leadership of an epoch, if this node has it.</summary>
    void Resign(int epoch);

    /// <summary>Starts a snapshot; null if an equal or newer one exists. The caller disposes the writer. Disposing it before it is frozen deletes the partial file.</summary>
    /// <param name="id">The snapshot's end, which must be committed and at the end of a batch.</param>
    /// <param name="lastContainedLogTimestampMs">Append time of the last record in it, Unix milliseconds.</param>
    IMetadataSnapshotWriter? CreateSnapshot(OffsetAndEpoch id, long lastContainedLogTimestampMs);

    /// <summary>The quorum as DescribeQuorum shows it.</summary>
    QuorumDescription Describe();
}

/// <summary>Writes a snapshot.</summary>
public interface IMetadataSnapshotWriter : IDisposable
{
    /// <summary>Adds records.</summary>
    void Append(IEnumerable<MetadataRecord> records);

    /// <summary>Makes the snapshot durable under its final name, and deletes the parts of the log that are no longer needed.</summary>
    void Freeze();
}
