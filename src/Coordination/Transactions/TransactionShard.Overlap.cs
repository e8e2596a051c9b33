using System.Collections.ObjectModel;
using Compat.Coordination.Runtime;
using Compat.Wire;

namespace Compat.Coordination.Transactions;

/// <summary>The shard's part of <see cref="OverlappedFlushes"/>.</summary>
internal sealed partial class TransactionShard
{
    private const int CompletionDelayMs = 100;
    private const int RecoveryRetryMs = 100;

    /// <summary>Null if each step waits for its own flush.</summary>
    public OverlappedFlushes? Overlap { get; init; }

    /// <summary>Delays the record that completes a transaction, so that it shares the flush of the producer's next request.</summary>
    public void CompleteSoon(TransactionEntry entry, TransactionState ended, Turn turn)
    {
        if (!ReferenceEquals(entry.State, ended))
        {
            return;
        }

        entry.IsCompletionDelayed = true;
        turn.Set(entry, CompletionDelayMs);
        if (entry.Waiting.Any())
        {
            CompleteIfDelayed(entry, turn);
        }
    }

    private void CompleteIfDelayed(TransactionEntry entry, Turn turn)
    {
        if (!entry.IsCompletionDelayed)
        {
            return;
        }

        entry.IsCompletionDelayed = false;
        turn.Cancel(entry);
        Complete(entry, entry.State, turn, isRecoverable: true);
    }

    /// <summary>Whether the producer may write to its transaction's partitions before the coordinator's record of them is durable.</summary>
    private bool MayAnswerEarly(TransactionEntry entry, Turn turn) =>
        entry.State is { Status: TransactionStatus.Ongoing, LogEnds: not null }
        && turn.HighWatermark >= entry.RequiredOffset
        && Overlap?.AppliesTo(turn.Leadership.Partition) == true;

    /// <summary>The <see cref="TransactionState.LogEnds"/> of a transaction to which partitions were added.</summary>
    private Dictionary<TopicPartition, long>? FindStarts(TransactionState before, TransactionState open, Turn turn)
    {
        bool canLogEnds = TransactionRecord.ValueVersion(open, TransactionVersion) > 0;
        if (!canLogEnds || open.IsEpochExhausted || (!before.IsOver && before.LogEnds is null)
            || Overlap?.FindEnds(open.Partitions, turn.Leadership.Partition) is not { } starts)
        {
            return null;
        }

        foreach ((TopicPartition partition, long start) in before.LogEnds ?? ReadOnlyDictionary<TopicPartition, long>.Empty)
        {
            starts[partition] = start;
        }

        return starts;
    }

    /// <summary>The <see cref="TransactionState.LogEnds"/> of a commit; null if its markers must wait for the decision.</summary>
    private Dictionary<TopicPartition, long>? FindEndsOfCommit(TransactionEntry entry, Turn turn)
    {
        // A recovery can only search the partitions that a durable record names.
        if (entry.State.LogEnds is not { } starts
            || turn.HighWatermark < entry.EndOffset
            || Overlap?.FindEnds(entry.State.Partitions, turn.Leadership.Partition) is not { } ends)
        {
            return null;
        }

        // A power failure may have cut a log below the offset at which that search begins.
        return ends.All(end => end.Value >= starts[end.Key]) ? ends : null;
    }

    /// <summary>
    /// Compares a loaded state with the partitions, which may be ahead of it. Returns true if that has ended the transaction, or has to be
    /// repeated.
    /// </summary>
    private bool RecoverFromPartitions(TransactionEntry entry, Turn turn)
    {
        TransactionState state = entry.State;
        short? markerEpoch = null;
        entry.AwaitsPartitions = Overlap is not null && state.LogEnds is not null
            && (state.IsEnding ? state.Partitions.Any(Overlap.IsUnavailable) : !Overlap.TryFindCommit(state, out markerEpoch));
        if (entry.AwaitsPartitions)
        {
            turn.Set(entry, RecoveryRetryMs);
            return true;
        }

        if (markerEpoch is null)
        {
            return false;
        }

        TransactionCoordinatorLog.CommitRecovered(logger, entry.TransactionalId);
        short clientVersion = markerEpoch > state.ProducerEpoch ? TransactionState.EpochBumpVersion : (short)0;
        Prepare(entry, isCommitted: true, clientVersion, isFenced: false, turn);
        return true;
    }

    /// <summary>The partitions of a loaded, ending transaction that may lack its marker. In the others, one would end the next transaction.</summary>
    private HashSet<TopicPartition> FindUnmarked(TransactionState ending) =>
        [.. ending.Partitions.Where(partition => Overlap?.HasNextTransaction(ending, partition) != true)];
}
