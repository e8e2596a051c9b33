namespace Compat.Replication.Metadata;

/// <summary>
/// Receives the metadata log in order, one call at a time, from one logical thread. If a method throws, the quorum stops and reports the exception to
/// <see cref="OnFatal"/>.
/// </summary>
public interface IMetadataQuorumListener
{
    /// <summary>
    /// Replaces all known state with a snapshot. <see cref="OnCommitted"/> follows with the log after it, even if that is empty. At startup that call waits until this
    /// node has all that a leader has committed, so the broker never acts on stale state.
    /// </summary>
    /// <param name="snapshot">The snapshot. Its records are read lazily and can be enumerated once.</param>
    void OnSnapshot(MetadataSnapshot snapshot);

    /// <summary>The next committed batches, in order and without gaps. They are read lazily and can be enumerated once.</summary>
    void OnCommitted(IEnumerable<CommittedBatch> batches);

    /// <summary>
    /// The leader or epoch has changed. This node's own election is reported only after <see cref="OnCommitted"/> has delivered all earlier epochs, so the new leader
    /// decides on the whole log.
    /// </summary>
    void OnLeaderChange(LeaderAndEpoch leader);

    /// <summary>The log can no longer be written or trusted. The process should exit, and no further calls follow.</summary>
    void OnFatal(Exception cause);
}

/// <summary>The state up to an offset of the metadata log.</summary>
/// <param name="Id">Its end offset and epoch.</param>
/// <param name="LastContainedLogTimestampMs">Append time of the last record in it, Unix milliseconds.</param>
/// <param name="Records">The records that recreate the state.</param>
public sealed record MetadataSnapshot(
    OffsetAndEpoch Id,
    long LastContainedLogTimestampMs,
    IEnumerable<MetadataRecord> Records);
