using Compat.Coordination.Logs;
using Compat.Log;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Coordination.Transactions.Migration;

/// <summary>Resolves an <see cref="InterruptedCommit"/> from this broker's logs.</summary>
/// <param name="logs">The cluster's logs. A broker has opened its own before it leads a coordinator's partition.</param>
/// <param name="readMetadata">Reads the metadata log.</param>
internal sealed class CommitMigration(ClusterLogs logs, Func<IEnumerable<RecordBatch>> readMetadata)
{
    /// <exception cref="IOException">A partition that may have the only marker cannot be read now.</exception>
    public void Resolve(InterruptedCommit commit) =>
        commit.Resolve((partition, logEnd) => FindLog(partition) is { } log ? ReadTail(log, commit.State, logEnd) : default, readMetadata());

    private static ProducerTail ReadTail(PartitionLog log, TransactionState state, long storedLogEnd)
    {
        ProducerDescription? producer = log.FindProducer(state.ProducerId);
        if (producer is { TransactionStartOffset: >= 0 and var start })
        {
            return new ProducerTail(OpenSince: start);
        }

        var tail = ProducerTail.Of(log.ReplayBatches(Math.Max(storedLogEnd, log.LogStartOffset)), state.ProducerId, storedLogEnd);
        if (tail.HasMarker || log.LogStartOffset <= storedLogEnd || producer is not { ProducerEpoch: var epoch })
        {
            return tail;
        }

        // A consumer may have deleted the marker with the records. Only a commit marker could precede its decision.
        bool hasEnded = epoch > state.ProducerEpoch || log.FindProducerIdleSince(state.ProducerId, storedLogEnd) is null;
        return hasEnded ? new ProducerTail(CommitEpoch: epoch) : tail;
    }

    private PartitionLog? FindLog(TopicPartition partition)
    {
        if (logs.Replicas.TryGet(partition, out Partition? replica) && replica.Log is { IsClosed: false, IsFailed: false } log)
        {
            return log;
        }

        return logs.Topics.Partition(partition)?.Replicas.Contains(logs.NodeId) == true
            ? throw new IOException($"An earlier release has left a transaction unfinished, and its partition {partition} is offline.")
            : null;
    }
}
