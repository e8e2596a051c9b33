namespace Compat.Replication.Metadata;

/// <summary>An image's position in the metadata log.</summary>
/// <param name="LastContainedOffset">Offset of the last record in it, -1 if none.</param>
/// <param name="LastContainedEpoch">Epoch of that record's batch, -1 if none.</param>
/// <param name="LastContainedLogTimeMs">Append time of that batch, Unix milliseconds, -1 if none.</param>
/// <param name="IsOffsetBatchAligned">True if that record is the last of its batch, so that a snapshot may end here.</param>
public sealed record MetadataProvenance(
    long LastContainedOffset,
    int LastContainedEpoch,
    long LastContainedLogTimeMs,
    bool IsOffsetBatchAligned)
{
    /// <summary>Before the first record.</summary>
    public static MetadataProvenance Empty { get; } = new(-1, -1, -1, true);
}
