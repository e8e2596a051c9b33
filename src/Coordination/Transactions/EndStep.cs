using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Transactions;

/// <summary>The result of EndTxn in a given state.</summary>
/// <param name="Error">The error; CONCURRENT_TRANSACTIONS while the transaction is still ending.</param>
/// <param name="IsDone">Whether there is nothing to end: the request is a retry, or an abort without an open transaction.</param>
internal readonly record struct EndStep(ErrorCode Error, bool IsDone = false)
{
    private static readonly EndStep Done = new(ErrorCode.None, IsDone: true);
    private static readonly EndStep Due = new(ErrorCode.None);
    private static readonly EndStep Contradiction = new(ErrorCode.InvalidTxnState);

    /// <summary>
    /// The protocol before version 2. The epoch stays, so a retry looks like the original request. An abort succeeds when nothing is open, because the client does not
    /// know whether its first request arrived. Kafka's INVALID_TXN_STATE is fatal to it.
    /// </summary>
    public static EndStep WithSameEpoch(TransactionState state, EndTxnRequest request)
    {
        if (state.ProducerId != request.ProducerId)
        {
            return new EndStep(ErrorCode.InvalidProducerIdMapping);
        }

        if (state.ProducerEpoch != request.ProducerEpoch)
        {
            return new EndStep(ErrorCode.ProducerFenced);
        }

        return state.Status switch
        {
            TransactionStatus.Ongoing => Due,
            _ when request.Committed && !IsCommit(state) => Contradiction,
            _ => state.IsEnding ? new EndStep(ErrorCode.ConcurrentTransactions) : Done,
        };
    }

    /// <summary>
    /// Version 2 (KIP-890). Every end raises the epoch, so a retry has the previous one. An abort succeeds when nothing is open, because the client does not know whether
    /// its first write arrived.
    /// </summary>
    public static EndStep WithEpochBump(TransactionState state, EndTxnRequest request)
    {
        if (state.IsEnding && state.IsFollowedBy(request.ProducerId, request.ProducerEpoch))
        {
            // The producer already has its next epoch and is ending its next transaction. Kafka treats it as fenced.
            return new EndStep(ErrorCode.ConcurrentTransactions);
        }

        bool isCurrent = request.ProducerId == state.ProducerId && request.ProducerEpoch == state.ProducerEpoch;
        bool isRepeated = (request.ProducerId == state.ProducerId && request.ProducerEpoch + 1 == state.ProducerEpoch)
            || (request.ProducerId == state.PreviousProducerId && request.ProducerEpoch == TransactionState.LastEpoch && state.ProducerEpoch == 0);
        if (request.ProducerId != state.ProducerId && !isRepeated)
        {
            return new EndStep(ErrorCode.InvalidProducerIdMapping);
        }

        return state.Status switch
        {
            TransactionStatus.Ongoing => isCurrent ? Due : new EndStep(ErrorCode.ProducerFenced),
            TransactionStatus.Empty => !isCurrent ? new EndStep(ErrorCode.ProducerFenced) : request.Committed ? Contradiction : Due,
            _ when !isCurrent && !isRepeated => new EndStep(ErrorCode.ProducerFenced),
            _ when state.IsEnding => !isRepeated ? new EndStep(ErrorCode.ProducerFenced)
                : IsCommit(state) == request.Committed ? new EndStep(ErrorCode.ConcurrentTransactions)
                : Contradiction,
            _ when isRepeated => IsCommit(state) == request.Committed ? Done : Contradiction,
            _ => request.Committed ? Contradiction : Due,
        };
    }

    private static bool IsCommit(TransactionState state) => state.Status is TransactionStatus.PrepareCommit or TransactionStatus.CompleteCommit;
}
