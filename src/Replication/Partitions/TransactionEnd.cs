using Compat.Wire.Records;

namespace Compat.Replication.Partitions;

/// <summary>The end of a producer's transaction, as its coordinator has decided it (KIP-98).</summary>
/// <param name="ProducerId">The producer.</param>
/// <param name="ProducerEpoch">Its epoch.</param>
/// <param name="CoordinatorEpoch">The epoch of the transaction coordinator.</param>
/// <param name="IsCommitted">Whether the transaction is committed rather than aborted.</param>
/// <param name="TransactionVersion">The version of the protocol: from 2 on the epoch is greater than that of the records (KIP-890).</param>
public readonly record struct TransactionEnd(
    long ProducerId, short ProducerEpoch, int CoordinatorEpoch, bool IsCommitted, short TransactionVersion)
{
    /// <summary>The marker batch for a partition's log.</summary>
    /// <param name="nowMs">The time, ms since 1970.</param>
    public byte[] ToBatch(long nowMs) =>
        new EndTransactionMarker(IsCommitted ? ControlRecordType.Commit : ControlRecordType.Abort, CoordinatorEpoch).ToBatch(nowMs, ProducerId, ProducerEpoch);
}
