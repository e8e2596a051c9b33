using Compat.Log.Producers;

namespace Compat.Log;

/// <summary>A producer's state in a partition, as DescribeProducers returns it.</summary>
/// <param name="ProducerId">The producer id.</param>
/// <param name="ProducerEpoch">Its latest epoch.</param>
/// <param name="LastSequence">The sequence number of its last record, -1 when it is not known.</param>
/// <param name="LastTimestamp">The greatest timestamp of its last batch or marker, ms.</param>
/// <param name="CoordinatorEpoch">The epoch of the coordinator that wrote its last marker, -1 before one.</param>
/// <param name="TransactionStartOffset">The first offset of its open transaction, or -1.</param>
/// <param name="DeletedSequence">The sequence number of its last record below the log start, -1 when none is known.</param>
public readonly record struct ProducerDescription(
    long ProducerId,
    short ProducerEpoch,
    int LastSequence,
    long LastTimestamp,
    int CoordinatorEpoch,
    long TransactionStartOffset,
    int DeletedSequence = -1)
{
    /// <summary>Whether two states of one producer have the same open transaction.</summary>
    public bool IsInSameTransaction(ProducerDescription other) =>
        ProducerEpoch == other.ProducerEpoch && TransactionStartOffset == other.TransactionStartOffset;

    internal static ProducerDescription Of(ProducerState state, long logStartOffset) => new(
        state.ProducerId,
        state.Epoch,
        state.LastSequence,
        state.LastTimestamp,
        state.CoordinatorEpoch,
        state.TransactionFirstOffset,
        state.LastSequenceBefore(logStartOffset));

    /// <summary>
    /// The producer state that a new replica needs before its first record; null if the log has all of it. It excludes the latest records,
    /// which may still be lost with the leader and then be resent.
    /// </summary>
    /// <param name="startOffset">The replica's start offset.</param>
    /// <param name="nowMs">The current time. It stands in for the unknown time of the last append.</param>
    internal ProducerState? Before(long startOffset, long nowMs) => DeletedSequence < 0 && LastSequence >= 0 ? null : ProducerState.FromSnapshot(
        ProducerId,
        ProducerEpoch,
        CoordinatorEpoch,
        TransactionStartOffset < startOffset ? TransactionStartOffset : ProducerState.NoOffset,
        DeletedSequence < 0 ? ProducerBatch.Unknown(nowMs) : ProducerBatch.UpTo(DeletedSequence, nowMs));
}
