namespace Compat.Replication.Quorum;

/// <summary>The outcome of an attempt to append.</summary>
public enum ProposalStatus
{
    /// <summary>Appended. <see cref="IMetadataQuorum.WaitAsync"/> reports whether it commits.</summary>
    Appended,

    /// <summary>Not appended, because this node does not lead the given epoch.</summary>
    NotLeader,

    /// <summary>Not appended: the batch exceeds <see cref="MetadataBatchCodec.MaxBatchBytes"/>.</summary>
    TooLarge,

    /// <summary>Not appended, because the sole voter's disk is full. A retry is safe.</summary>
    NoSpace,
}

/// <summary>An attempt to append a batch.</summary>
/// <param name="Status">The result of the append.</param>
/// <param name="Epoch">The epoch it was appended in.</param>
/// <param name="LastOffset">Offset of its last record, -1 if it was not appended.</param>
public readonly record struct Proposal(ProposalStatus Status, int Epoch, long LastOffset)
{
    /// <summary>The result on a node that does not lead the epoch.</summary>
    public static Proposal NotLeader(int epoch) => new(ProposalStatus.NotLeader, epoch, -1);

    /// <summary>The result for a batch that exceeds the size limit.</summary>
    public static Proposal TooLarge(int epoch) => new(ProposalStatus.TooLarge, epoch, -1);

    /// <summary>The result on a sole voter whose disk is full.</summary>
    public static Proposal NoSpace(int epoch) => new(ProposalStatus.NoSpace, epoch, -1);
}

/// <summary>How waiting for a proposal ended.</summary>
public enum ProposalOutcome
{
    /// <summary>It is committed: no crash and no election can lose it.</summary>
    Committed,

    /// <summary>It is certainly not in the log; trying again is safe.</summary>
    NotLeader,

    /// <summary>It may or may not become committed. Trying again could do it twice.</summary>
    OutcomeUnknown,
}
