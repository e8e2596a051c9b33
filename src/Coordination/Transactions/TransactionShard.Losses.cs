using Compat.Coordination.Runtime;
using Compat.Wire.Records;

namespace Compat.Coordination.Transactions;

/// <summary>
/// Handles the transactional ids whose last record precedes lost ones. Any later epoch may have been given out, so their producer ids are
/// retired. An id that has lost all its records gets a new producer id anyway, and <see cref="LostTransactions"/> aborts what it left open.
/// </summary>
internal sealed partial class TransactionShard
{
    private bool _isLoaded;

    /// <inheritdoc/>
    public void ApplyLoss(bool isCertain)
    {
        foreach (TransactionEntry entry in _transactions.Values)
        {
            entry.PrecedesLoss |= isCertain;
            entry.PrecedesTornEnd |= !isCertain;
        }
    }

    private void ForgetLossIfReplaced(TransactionEntry entry, TransactionState state)
    {
        // A record of the log has the whole state. A record of this process only continues the doubtful one.
        if (!_isLoaded)
        {
            entry.PrecedesLoss = false;
        }

        if (!_isLoaded || state.ProducerId != entry.State.ProducerId)
        {
            entry.PrecedesTornEnd = false;
        }
    }

    private void FenceAfterLoss(TransactionEntry entry, TransactionState state, Turn turn)
    {
        if (state.IsOver)
        {
            entry.PrecedesLoss = false;
            Change(entry.TransactionalId, state.Retire(turn.NowMs), turn);
            turn.AfterCommit(new RepairMessage(() => TransactionCoordinatorLog.FencedAfterLoss(logger, entry.TransactionalId, state.ProducerId)));
            return;
        }

        // These markers fence every epoch in their partitions. Protocol version 0 needs no next producer id, which may not be available yet.
        TransactionState last = state with { ProducerEpoch = TransactionState.LastEpoch };
        Change(entry.TransactionalId, last.Prepare(isCommitted: false, clientVersion: 0, isFenced: true, RecordBatch.NoProducerId, turn.NowMs), turn);
        WriteMarkers(entry, turn);
    }
}
