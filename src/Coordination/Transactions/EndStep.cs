using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Transactions;

/// <summary>What EndTxn means in a state.</summary>
/// <param name="Error">Why it is refused; CONCURRENT_TRANSACTIONS while the same end is under way.</param>
/// <param name="IsDone">Whether there is nothing to end: the request is a repetition, or an abort without an open transaction.</param>
internal readonly record struct EndStep(ErrorCode Error, bool IsDone = false)
{
    private static readonly EndStep Done = new(ErrorCode.None, IsDone: true);
    private static readonly EndStep Due = new(ErrorCode.None);
    private static readonly EndStep Contradiction = new(ErrorCode.InvalidTxnState);

    /// <summary>
    /// The protocol before version 2: the epoch stays, so a repetition looks like the request itself. An abort succeeds when nothing is open,
    /// because the client does not know whether the first request of its transaction arrived. Kafka's INVALID_TXN_STATE is fatal to it.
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
    /// Version 2 (KIP-890): every end raises the epoch, so a repetition has the one before. An abort is taken when nothing is open, since the client
    /// does not know whether its first write arrived.
    /// </summary>
    public static EndStep WithEpochBump(TransactionState state, EndTxnRequest request)
    {
        if (state.IsEnding && state.IsFollowedBy(request.ProducerId, request.ProducerEpoch))
        {
            // It was told its next epoch when this end was decided, and ends what comes next. Kafka takes it for fenced.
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
