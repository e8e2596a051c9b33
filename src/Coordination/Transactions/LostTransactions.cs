using Compat.Coordination.Logs;
using Compat.Log;
using Compat.Replication.Partitions;
using Compat.Wire;
using Microsoft.Extensions.Logging;
using Description = Compat.Wire.Messages.DescribeTransactionsResponse.TransactionStateData;

namespace Compat.Coordination.Transactions;

/// <summary>
/// Aborts transactions that are open in a partition of this leader and that no coordinator will end. Either the coordinator has lost the
/// transaction, or the partition has lost the marker. A commit is never right, because records may be lost with the marker.
/// </summary>
/// <param name="coordinator">The coordinator of this broker.</param>
/// <param name="participation">Asks a coordinator about one partition.</param>
/// <param name="logs">The cluster's logs.</param>
/// <param name="append">Writes a marker to a local partition.</param>
/// <param name="logger">The log.</param>
public sealed partial class LostTransactions(
    TransactionCoordinator coordinator, ITransactionParticipation participation, ClusterLogs logs, AppendMarker append, ILogger logger)
{
    private enum Verdict
    {
        Undecided,
        Alive,
        Lost,
    }

    /// <summary>Checks all open transactions. False if another pass is needed.</summary>
    public async Task<bool> RepairAsync()
    {
        // The logs are read first. A transaction that is unchanged after the survey was open during all of it.
        List<OpenTransaction> open =
        [
            .. from partition in logs.Replicas.All
               where partition.IsLeader && partition.Log.OldestTransactionMs is not null
               from producer in partition.Log.ActiveProducers()
               where producer.TransactionStartOffset >= partition.LoadedEndOffset
               select new OpenTransaction(partition, producer),
        ];
        if (open.Count == 0)
        {
            return true;
        }

        List<long> producerIds = [.. open.Select(transaction => transaction.Producer.ProducerId).Distinct()];
        (List<Description> found, bool isComplete) = await new TransactionSurvey(coordinator, logs).RunAsync(producerIds).ConfigureAwait(false);
        ILookup<long, Description> states = found.ToLookup(state => state.ProducerId);
        bool[] settled = await Task.WhenAll(open.Select(SettleAsync)).ConfigureAwait(false);
        return settled.All(isSettled => isSettled);

        async Task<bool> SettleAsync(OpenTransaction transaction)
        {
            if (states[transaction.Producer.ProducerId].FirstOrDefault() is not { } state)
            {
                return isComplete && await AbortAsync(transaction).ConfigureAwait(false);
            }

            Verdict verdict = await JudgeAsync(transaction, state).ConfigureAwait(false);
            return verdict == Verdict.Lost ? await AbortAsync(transaction).ConfigureAwait(false) : verdict == Verdict.Alive;
        }
    }

    /// <summary>
    /// Aborts a transaction of an earlier epoch than the one that the coordinator has just confirmed. Its records would otherwise become part
    /// of the new transaction. CONCURRENT_TRANSACTIONS if there was one, so that the producer retries.
    /// </summary>
    public async ValueTask<ErrorCode> AbortEarlierAsync(Partition partition, long producerId, short confirmedEpoch)
    {
        if (partition.Log.FindProducer(producerId) is not { TransactionStartOffset: >= 0 } producer || producer.ProducerEpoch >= confirmedEpoch)
        {
            return ErrorCode.None;
        }

        await AbortAsync(new OpenTransaction(partition, producer)).ConfigureAwait(false);
        return ErrorCode.ConcurrentTransactions;
    }

    private async Task<Verdict> JudgeAsync(OpenTransaction open, Description state)
    {
        if (state.TransactionState is nameof(TransactionStatus.Empty) or nameof(TransactionStatus.CompleteCommit) or nameof(TransactionStatus.CompleteAbort))
        {
            return Verdict.Lost;
        }

        if (state.TransactionState != nameof(TransactionStatus.Ongoing))
        {
            return Verdict.Undecided;
        }

        if (state.ProducerEpoch != open.Producer.ProducerEpoch)
        {
            return Verdict.Lost;
        }

        // The description's partitions are no proof, because ACLs may hide topics.
        TopicPartition partition = open.Partition.TopicPartition;
        var request = new PartitionsInTransaction(state.TransactionalId, state.ProducerId, state.ProducerEpoch, [partition]);
        return (await participation.VerifyAsync(request).ConfigureAwait(false)).Of(partition) switch
        {
            ErrorCode.None => Verdict.Alive,
            ErrorCode.TransactionAbortable or ErrorCode.InvalidTxnState => Verdict.Lost,
            _ => Verdict.Undecided,
        };
    }

    private async Task<bool> AbortAsync(OpenTransaction open)
    {
        (Partition partition, ProducerDescription producer) = open;
        if (partition.IsDeleted || !partition.Log.TryHoldProducer(producer))
        {
            return false;
        }

        try
        {
            // The higher epoch keeps a surviving producer from continuing the transaction here.
            short epoch = (short)Math.Min(producer.ProducerEpoch + 1, short.MaxValue);
            var end = new TransactionEnd(producer.ProducerId, epoch, Math.Max(producer.CoordinatorEpoch, 0), IsCommitted: false, TransactionVersion: 0);
            if (await append(partition.TopicPartition, end, CancellationToken.None).ConfigureAwait(false) != ErrorCode.None)
            {
                return false;
            }

            LogAborted(partition.TopicPartition, producer.ProducerId, producer.TransactionStartOffset);
            return true;
        }
        finally
        {
            partition.Log.ReleaseProducer(producer.ProducerId);
        }
    }

    [LoggerMessage(LogLevel.Warning, "Repaired partition {Partition}: aborted the transaction of producer {ProducerId} from offset {Offset}, because its marker or its coordinator's record is lost.")]
    private partial void LogAborted(TopicPartition partition, long producerId, long offset);

    private sealed record OpenTransaction(Partition Partition, ProducerDescription Producer);
}
