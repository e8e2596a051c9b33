using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log.Producers;

/// <summary>Whether a producer may append a batch, by the rules of KIP-98, KIP-360 and KIP-890.</summary>
internal static class ProducerCheck
{
    /// <summary>The first transaction version in which every transaction ends with a higher epoch (KIP-890).</summary>
    private const short EpochBumpVersion = 2;

    /// <summary>Checks a batch of records.</summary>
    /// <param name="state">The producer's state, or null.</param>
    /// <param name="header">The batch.</param>
    /// <param name="origin">Its origin. Coordinators have no sequence numbers.</param>
    public static ErrorCode CheckData(ProducerState? state, in RecordBatchHeader header, AppendOrigin origin)
    {
        if (state is null)
        {
            return ErrorCode.None;
        }

        if (header.ProducerEpoch < state.Epoch)
        {
            return ErrorCode.InvalidProducerEpoch;
        }

        if (state.IsHeld)
        {
            // Every client retries after this error.
            return ErrorCode.NotEnoughReplicas;
        }

        if (origin == AppendOrigin.Client && !IsSequenceUnknown(state) && !IsInSequence(state, header))
        {
            return ErrorCode.OutOfOrderSequenceNumber;
        }

        return state.IsInTransaction && !header.IsTransactional ? ErrorCode.InvalidTxnState : ErrorCode.None;
    }

    /// <summary>Checks a marker that ends a transaction.</summary>
    /// <param name="state">The producer's state, or null.</param>
    /// <param name="header">The batch of the marker.</param>
    /// <param name="coordinatorEpoch">The epoch of the coordinator that wrote it.</param>
    /// <param name="transactionVersion">The version of the transaction protocol. From version 2, the marker must bump the epoch.</param>
    public static ErrorCode CheckMarker(
        ProducerState? state, in RecordBatchHeader header, int coordinatorEpoch, short transactionVersion)
    {
        if (state is null)
        {
            return ErrorCode.None;
        }

        if (!IsMarkerEpochValid(state, header.ProducerEpoch, transactionVersion))
        {
            return ErrorCode.InvalidProducerEpoch;
        }

        return state.CoordinatorEpoch > coordinatorEpoch ? ErrorCode.TransactionCoordinatorFenced : ErrorCode.None;
    }

    /// <summary>Whether a batch passes the sequence check only because the log may lack the producer's preceding batches.</summary>
    public static bool MayOvertake(ProducerState? state, in RecordBatchHeader header) =>
        state is null ? header.BaseSequence != 0 : IsSequenceUnknown(state) && !IsInSequence(state, header);

    // An unknown producer may start at any sequence, because its records may have been deleted (KIP-360).
    private static bool IsSequenceUnknown(ProducerState state) => state.Epoch == RecordBatch.NoProducerEpoch || state.MayHaveMissed;

    // Duplicates were detected earlier.
    private static bool IsInSequence(ProducerState state, in RecordBatchHeader header)
    {
        if (header.ProducerEpoch != state.Epoch)
        {
            return header.BaseSequence == 0;
        }

        int last = state.LastSequence;
        return header.BaseSequence == last + 1L || (header.BaseSequence == 0 && last == int.MaxValue);
    }

    // A marker with the same epoch outside a transaction is a retry after a lost response.
    private static bool IsMarkerEpochValid(ProducerState state, short epoch, short transactionVersion)
    {
        if (transactionVersion < EpochBumpVersion)
        {
            return epoch >= state.Epoch;
        }

        return epoch > state.Epoch
            || (epoch == state.Epoch && (!state.IsInTransaction || epoch == short.MaxValue));
    }
}
