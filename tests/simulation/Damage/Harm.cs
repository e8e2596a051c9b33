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
    BrokenHeader,
    WrongChecksum,
    MissingMetadata,
    MetadataSegment,
    MetadataSnapshot,
    QuorumState,
    MetaProperties,
}
