namespace Compat.Simulation.Damage;

/// <summary>What happens to one node's files.</summary>
internal enum Harm
{
    EmptyDisk,

    /// <summary>The directory is put back from a copy that was made while the broker was stopped.</summary>
    StoppedCopy,

    /// <summary>The same with a copy of a running broker.</summary>
    RunningCopy,
    MissingFolder,
    ForeignTopicId,

    /// <summary>The records of a segment are gone, and its indexes stay.</summary>
    MissingRecords,
    MissingSegment,
    CutSegment,
    ZeroedSegment,

    /// <summary>A bit flips in the length or the magic byte of a batch.</summary>
    BrokenHeader,

    /// <summary>A bit flips in the checksum of a batch, or in the bytes that it covers.</summary>
    WrongChecksum,

    /// <summary>A digit changes in log-start-offset-checkpoint.</summary>
    StartOffset,
    MissingTransactionIndex,
    MissingMetadata,
    MetadataSegment,
    MetadataSnapshot,

    /// <summary>A bit flips in a batch of the active controller that another node has yet to fetch.</summary>
    UnfetchedMetadata,

    /// <summary>The same in a snapshot.</summary>
    UnfetchedSnapshot,
    QuorumState,
    MetaProperties,
}
