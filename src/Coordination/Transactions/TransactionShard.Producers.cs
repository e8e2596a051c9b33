using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Coordination.Transactions;

/// <summary>InitProducerId: a producer takes over a transactional id, or continues with it after an error (KIP-360).</summary>
internal sealed partial class TransactionShard
{
    public static readonly WaitingDecision<TransactionShard, InitProducerIdRequest, InitProducerIdResponse> InitDecision = new(
        "init-producer-id",
        static (shard, request, reply, turn) => shard.Init(request, reply, turn),
        static (request, error) => request.Refuse(error));

    private void Init(InitProducerIdRequest request, Reply<InitProducerIdResponse> reply, Turn turn)
    {
        if (_transactions.TryGetValue(request.TransactionalId!, out TransactionEntry? known))
        {
            if (known.Search == SearchStatus.Partial)
            {
                known.Search = SearchStatus.Due;
            }

            Decide(request.TransactionalId!, reply, (entry, later) => Init(entry, request, later), turn);
            return;
        }

        turn.Answer(reply, producerIds.TryGenerate(out long producerId)
            ? Begin(request, TransactionState.New(producerId, request.TransactionTimeoutMs, turn.NowMs), turn)
            : request.Refuse(ErrorCode.CoordinatorLoadInProgress));
    }

    private InitProducerIdResponse? Init(TransactionEntry entry, InitProducerIdRequest request, Turn turn)
    {
        TransactionState state = entry.State;
        bool isSameProcess = request.ProducerId != RecordBatch.NoProducerId;
        if (isSameProcess && !MayContinue(request, state))
        {
            Confirm(entry.TransactionalId, turn);
            return request.Refuse(ErrorCode.ProducerFenced);
        }

        if (state.Status == TransactionStatus.Ongoing)
        {
            // The abort fences the previous producer. The request continues when the transaction has ended.
            ErrorCode error = Abort(entry, turn);
            if (error == ErrorCode.None && !isSameProcess)
            {
                TransactionCoordinatorLog.TakenOver(logger, entry.TransactionalId, state.ProducerId, state.Partitions.Count);
            }

            return error == ErrorCode.None ? null : request.Refuse(error);
        }

        return state.IsEnding ? null : NextEpoch(entry, request, isSameProcess, turn);
    }

    private InitProducerIdResponse NextEpoch(TransactionEntry entry, InitProducerIdRequest request, bool isSameProcess, Turn turn)
    {
        TransactionState state = entry.State;
        entry.Verified.Clear();
        int timeoutMs = request.TransactionTimeoutMs;
        short previousEpoch = isSameProcess ? state.ProducerEpoch : RecordBatch.NoProducerEpoch;
        bool isCurrent = !isSameProcess || request.ProducerEpoch == state.ProducerEpoch;

        // Partitions would reject an epoch that is given out again, or drop its records as duplicates.
        if (isCurrent && (state.IsEpochExhausted || entry.HasLostEpochs || (entry.PrecedesTornEnd && !isSameProcess)))
        {
            if (!producerIds.TryGenerate(out long producerId))
            {
                return request.Refuse(ErrorCode.CoordinatorLoadInProgress);
            }

            if (entry.HasLostEpochs)
            {
                int epochInLogs = entry.HighestInLogs!.Epoch;
                turn.AfterCommit(new RepairMessage(() =>
                    TransactionCoordinatorLog.ReplacedProducer(logger, entry.TransactionalId, state.ProducerId, epochInLogs, state.ProducerEpoch)));
            }

            return Begin(request, state.NextProducer(producerId, previousEpoch, timeoutMs, turn.NowMs), turn);
        }

        if (isCurrent)
        {
            return Begin(request, state.NextEpoch(previousEpoch, timeoutMs, turn.NowMs), turn);
        }

        if (request.ProducerEpoch == state.PreviousEpoch)
        {
            // A retry after a lost response.
            return Begin(request, state.SameEpoch(timeoutMs, turn.NowMs), turn);
        }

        Confirm(request.TransactionalId!, turn);
        return request.Refuse(ErrorCode.ProducerFenced);
    }

    private InitProducerIdResponse Begin(InitProducerIdRequest request, TransactionState state, Turn turn) =>
        TryChange(request.TransactionalId!, state, turn)
            ? new InitProducerIdResponse { ProducerId = state.ProducerId, ProducerEpoch = state.ProducerEpoch }
            : request.Refuse(ErrorCode.InvalidRequest);

    /// <summary>
    /// Whether a producer may still own the transactional id. An open transaction requires the current epoch, so that a delayed request cannot abort the transaction of a
    /// newer epoch.
    /// </summary>
    private static bool MayContinue(InitProducerIdRequest request, TransactionState state) =>
        state.Status == TransactionStatus.Ongoing ? request.ProducerId == state.ProducerId && request.ProducerEpoch == state.ProducerEpoch
            : HasProducerId(request, state) || (state.IsEnding && state.IsFollowedBy(request.ProducerId, request.ProducerEpoch));

    /// <summary>Whether a request has the current producer id, or the previous one whose epochs were exhausted.</summary>
    private static bool HasProducerId(InitProducerIdRequest request, TransactionState state) =>
        request.ProducerId == state.ProducerId
        || (request.ProducerId == state.PreviousProducerId && request.ProducerEpoch >= TransactionState.LastEpoch);
}
