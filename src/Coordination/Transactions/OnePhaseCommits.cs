using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Coordination.Transactions;

/// <summary>
/// Lets a transaction of one partition flush its commit marker together with the coordinator's decision. One marker is atomic by itself.
/// If a power failure keeps only the marker, the coordinator recovers the decision from it. Both logs must therefore have their only
/// replica on this broker.
/// </summary>
/// <param name="findReplica">Finds a replica of this broker in any role.</param>
public sealed class OnePhaseCommits(Func<TopicPartition, Partition?> findReplica)
{
    /// <summary>The <see cref="TransactionState.OnePhaseStartOffset"/> of a new transaction; null if one phase would save no flush.</summary>
    internal long? FindStartOffset(TransactionState begun, int coordinatorPartition) =>
        !begun.IsEpochExhausted && FindLog(begun, coordinatorPartition) is { Config.FlushMessages: 1 } log ? log.LogEndOffset : null;

    /// <summary>Whether an open transaction may commit in one phase, and saves a flush by it.</summary>
    internal bool Allows(TransactionState open, int coordinatorPartition) =>
        open.OnePhaseStartOffset != TransactionState.NoOffset
        && FindLog(open, coordinatorPartition) is { Config.FlushMessages: 1 } log
        && log.LogEndOffset >= open.OnePhaseStartOffset
        && log.HasOpenTransaction(open.ProducerId);

    /// <summary>The producer epoch of an open transaction's commit marker; null if its partition has no such marker.</summary>
    internal short? FindMarkerEpoch(TransactionState open, int coordinatorPartition)
    {
        if (open.OnePhaseStartOffset == TransactionState.NoOffset || FindLog(open, coordinatorPartition) is not { } log)
        {
            return null;
        }

        if (log.LogEndOffset <= open.OnePhaseStartOffset || log.HasOpenTransaction(open.ProducerId))
        {
            return null;
        }

        foreach (RecordBatch batch in log.ReplayBatches(Math.Max(open.OnePhaseStartOffset, log.LogStartOffset)))
        {
            if (IsMarkerOf(open, batch))
            {
                return IsCommit(batch) ? batch.ProducerEpoch : null;
            }
        }

        return null;
    }

    private static bool IsMarkerOf(TransactionState open, RecordBatch batch)
    {
        int minEpoch = open.ClientVersion >= TransactionState.EpochBumpVersion ? open.ProducerEpoch + 1 : open.ProducerEpoch;
        return batch.IsControl && batch.ProducerId == open.ProducerId && batch.ProducerEpoch >= minEpoch;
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

    private PartitionLog? FindLog(TransactionState open, int coordinatorPartition)
    {
        if (open.Partitions.Count != 1 || FindOnlyReplica(new TopicPartition(TopicName.TransactionState, coordinatorPartition)) is null)
        {
            return null;
        }

        TopicPartition partition = open.Partitions[0];
        return TopicName.IsInternal(partition.Topic) ? null : FindOnlyReplica(partition);
    }

    private PartitionLog? FindOnlyReplica(TopicPartition partition) =>
        findReplica(partition) is { Registration.Replicas.Length: 1, Log: { IsClosed: false, IsFailed: false } log } ? log : null;
}
