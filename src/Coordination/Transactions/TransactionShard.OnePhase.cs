using Compat.Coordination.Runtime;

namespace Compat.Coordination.Transactions;

/// <summary>The shard's part of <see cref="OnePhaseCommits"/>.</summary>
internal sealed partial class TransactionShard
{
    private const int CompletionDelayMs = 100;

    /// <summary>Null if all commits take two phases.</summary>
    public OnePhaseCommits? OnePhase { get; init; }

    /// <summary>Delays the record that completes a transaction, so that it shares the flush of the producer's next request.</summary>
    public void CompleteSoon(TransactionEntry entry, TransactionState ended, Turn turn)
    {
        if (entry.Waiting.Any())
        {
            Complete(entry, ended, turn);
        }
        else if (ReferenceEquals(entry.State, ended))
        {
            entry.IsCompletionDelayed = true;
            turn.Set(entry, CompletionDelayMs);
        }
    }

    private TransactionState WithOnePhaseStart(TransactionState begun, Turn turn)
    {
        if (OnePhase?.FindStartOffset(begun, turn.Leadership.Partition) is not { } offset)
        {
            return begun;
        }

        bool canLogOffset = TransactionRecord.ValueVersion(begun, TransactionVersion) > 0;
        return canLogOffset ? begun with { OnePhaseStartOffset = offset } : begun;
    }

    private void CompleteIfDelayed(TransactionEntry entry, Turn turn)
    {
        if (entry.IsCompletionDelayed)
        {
            entry.IsCompletionDelayed = false;
            turn.Cancel(entry);
            Complete(entry, entry.State, turn);
        }
    }

    /// <summary>Logs the decision of an open transaction again if its commit marker exists.</summary>
    private bool TryRecoverCommit(TransactionEntry entry, Turn turn)
    {
        if (OnePhase?.FindMarkerEpoch(entry.State, turn.Leadership.Partition) is not { } epoch)
        {
            return false;
        }

        TransactionCoordinatorLog.CommitRecovered(logger, entry.TransactionalId);
        short clientVersion = epoch > entry.State.ProducerEpoch ? TransactionState.EpochBumpVersion : (short)0;
        Prepare(entry, isCommitted: true, clientVersion, isFenced: false, turn);
        return true;
    }
}
