using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Coordination.Transactions;

/// <summary>EndTxn, and aborts by the coordinator. The response follows the commit of the result, and the markers are written afterwards.</summary>
internal sealed partial class TransactionShard
{
    // An abort that needs a new producer id is retried while the controller provides none.
    private const int AbortRetryMs = 1_000;

    public static readonly WaitingDecision<TransactionShard, EndCall, EndTxnResponse> EndDecision = new(
        "end-transaction",
        static (shard, call, reply, turn) => shard.Decide(call.Request.TransactionalId, reply, (entry, later) => shard.End(entry, call, later), turn),
        static (call, error) => call.Request.Refuse(error));

    /// <summary>Takes the id and the timeout of an expired transaction. Returns its producer's name if that is still connected.</summary>
    public Func<string, int, string?>? ReportTimeout { get; init; }

    /// <summary>Marks a transaction whose records a restore has removed. No topic can have this name, so it gets no marker.</summary>
    private static TopicPartition LostPartition => new("(lost in a restore)", 0);

    /// <summary>Keeps all open transactions from committing. The error is CONCURRENT_TRANSACTIONS while the markers of another one are being written.</summary>
    public AddPartitionsResult ForbidCommits(Turn turn)
    {
        ErrorCode error = ErrorCode.None;
        foreach (TransactionEntry entry in _transactions.Values)
        {
            if (entry.State is { Status: TransactionStatus.Ongoing } open)
            {
                // The timeout starts again, so that its markers do not reach partitions that are still being filled.
                Change(entry.TransactionalId, open with { Partitions = open.Partitions.Add(LostPartition), StartMs = turn.NowMs }, turn);
                SetTimeout(entry, open.TimeoutMs, turn);
            }

            error = entry.State.IsEnding ? ErrorCode.ConcurrentTransactions : error;
        }

        return new AddPartitionsResult(error);
    }

    /// <summary>Gives a producer the state that it had before a restore. The error is CONCURRENT_TRANSACTIONS while markers are being written.</summary>
    public AddPartitionsResult ResumeProducer(string transactionalId, TransactionState former, Turn turn)
    {
        if (_transactions.TryGetValue(transactionalId, out TransactionEntry? entry) && !entry.State.IsOver)
        {
            // An open transaction is part of the restored data, so it stays.
            return new AddPartitionsResult(entry.State.IsEnding ? ErrorCode.ConcurrentTransactions : ErrorCode.None);
        }

        TransactionState state = former.IsEnding ? former.Complete(turn.NowMs) : former with { LastUpdateMs = turn.NowMs };
        if (state.IsOver)
        {
            Change(transactionalId, state, turn);
            return new AddPartitionsResult(ErrorCode.None);
        }

        TransactionState lost = state with { Partitions = TransactionState.NoPartitions.Add(LostPartition), StartMs = turn.NowMs };
        Change(transactionalId, lost, turn);
        SetTimeout(_transactions[transactionalId], lost.TimeoutMs, turn);
        return new AddPartitionsResult(ErrorCode.None);
    }

    /// <summary>Aborts a transaction that has been open for too long.</summary>
    public void TimeOut(TransactionEntry entry, Turn turn)
    {
        TransactionState open = entry.State;
        if (open.Status != TransactionStatus.Ongoing)
        {
            return;
        }

        if (Abort(entry, turn) != ErrorCode.None)
        {
            turn.Set(entry, AbortRetryMs);
            return;
        }

        TransactionCoordinatorLog.TimedOut(logger, entry.TransactionalId, open.ProducerId, open.Partitions.Count, open.TimeoutMs);
        if (ReportTimeout?.Invoke(entry.TransactionalId, open.TimeoutMs) is { } client)
        {
            TransactionCoordinatorLog.TimedOutWhileConnected(logger, client, entry.TransactionalId);
        }
    }

    private EndTxnResponse? End(TransactionEntry entry, EndCall call, Turn turn)
    {
        TransactionState state = entry.State;
        EndStep step = call.ClientVersion >= TransactionState.EpochBumpVersion
            ? EndStep.WithEpochBump(state, call.Request)
            : EndStep.WithSameEpoch(state, call.Request);
        if (step.Error == ErrorCode.ConcurrentTransactions)
        {
            return null;
        }

        // The commit of a transaction that the coordinator has lost looks like a retry, so the status does not matter.
        bool isCurrent = call.Request.ProducerId == state.ProducerId && call.Request.ProducerEpoch == state.ProducerEpoch;
        if (isCurrent && call.Request.Committed && (state.IsCommitForbidden || state.Partitions.Contains(LostPartition)))
        {
            // Clients abort after these errors and continue. Fencing would stop them permanently.
            step = new EndStep(call.ClientVersion >= TransactionState.EpochBumpVersion ? ErrorCode.TransactionAbortable : ErrorCode.UnknownProducerId);
        }

        if (step.Error == ErrorCode.None && !step.IsDone)
        {
            ErrorCode error = Prepare(entry, call.Request.Committed, call.ClientVersion, isFenced: false, turn);
            if (error != ErrorCode.None)
            {
                return call.Request.Refuse(error);
            }

            state = entry.State.Complete(turn.NowMs);
        }
        else
        {
            Confirm(entry.TransactionalId, turn);
        }

        return step.Error != ErrorCode.None || call.ClientVersion < TransactionState.EpochBumpVersion
            ? call.Request.Refuse(step.Error)
            : new EndTxnResponse { ProducerId = state.ProducerId, ProducerEpoch = state.ProducerEpoch };
    }

    /// <summary>Aborts the open transaction and fences its producer.</summary>
    private ErrorCode Abort(TransactionEntry entry, Turn turn)
    {
        // Level 1 of transaction.version has no protocol of its own.
        short version = TransactionVersion >= TransactionState.EpochBumpVersion ? TransactionState.EpochBumpVersion : (short)0;
        return Prepare(entry, isCommitted: false, version, isFenced: true, turn);
    }

    private ErrorCode Prepare(TransactionEntry entry, bool isCommitted, short clientVersion, bool isFenced, Turn turn)
    {
        long nextProducerId = RecordBatch.NoProducerId;
        if (clientVersion >= TransactionState.EpochBumpVersion && entry.State.IsEpochExhausted && !producerIds.TryGenerate(out nextProducerId))
        {
            return ErrorCode.CoordinatorLoadInProgress;
        }

        turn.Cancel(entry);
        entry.MayLackPartition = false;
        Change(entry.TransactionalId, entry.State.Prepare(isCommitted, clientVersion, isFenced, nextProducerId, turn.NowMs), turn);
        WriteMarkers(entry, turn);
        return ErrorCode.None;
    }

    /// <summary>An EndTxn request with its protocol version.</summary>
    /// <param name="Request">The request.</param>
    /// <param name="ClientVersion">The version of the transaction protocol that it belongs to.</param>
    internal readonly record struct EndCall(EndTxnRequest Request, short ClientVersion);
}
