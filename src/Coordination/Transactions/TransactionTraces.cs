using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Coordination.Transactions;

/// <summary>Reads from the partitions what a power failure has taken from the coordinator's log (<see cref="OverlappedFlushes"/>).</summary>
public static class TransactionTraces
{
    /// <summary>Whether a producer's open records belong to a committed transaction, in logs that no coordinator has loaded yet.</summary>
    /// <param name="latest">The coordinator's latest record of the producer.</param>
    /// <param name="batchesOf">The batches of a partition that may be ahead of that record.</param>
    public static bool IsCommitting(TransactionLogValue latest, Func<TopicPartition, IEnumerable<RecordBatch>> batchesOf)
    {
        TransactionState state = TransactionRecord.StateOf(latest);
        IEnumerable<IEnumerable<RecordBatch>> tails = state.LogEnds?.Select(end => batchesOf(end.Key).Where(batch => batch.BaseOffset >= end.Value)) ?? [];
        return state.Status switch
        {
            TransactionStatus.Ongoing => tails.Any(tail => FindCommitEpoch(state, tail) is not null),

            // The next transaction begins only after all markers are durable.
            TransactionStatus.PrepareCommit => !tails.Any(tail => tail.Any(batch => batch.ProducerId == state.ProducerId && !batch.IsControl)),
            _ => false,
        };
    }

    /// <summary>The producer epoch of an open transaction's marker, if that is a commit.</summary>
    /// <param name="open">The transaction.</param>
    /// <param name="batches">A partition's batches since it was added.</param>
    internal static short? FindCommitEpoch(TransactionState open, IEnumerable<RecordBatch> batches)
    {
        int minEpoch = open.ClientVersion >= TransactionState.EpochBumpVersion ? open.ProducerEpoch + 1 : open.ProducerEpoch;
        foreach (RecordBatch batch in batches)
        {
            if (batch.IsControl && batch.ProducerId == open.ProducerId && batch.ProducerEpoch >= minEpoch)
            {
                return IsCommit(batch) ? batch.ProducerEpoch : null;
            }
        }

        return null;
    }

    private static bool IsCommit(RecordBatch batch)
    {
        foreach (Record record in batch.Records())
        {
            if (ControlRecordTypes.Parse(record.Key) == ControlRecordType.Commit)
            {
                return true;
            }
        }

        return false;
    }
}
