using Compat.Coordination.Runtime;
using Compat.Wire;

namespace Compat.Coordination.Transactions;

/// <summary>Which partitions are part of a transaction.</summary>
internal sealed partial class TransactionShard
{
    public static readonly WaitingDecision<TransactionShard, PartitionsInTransaction, AddPartitionsResult> AddDecision = new(
        "add-partitions",
        static (shard, request, reply, turn) => shard.Decide(request.TransactionalId, reply, (entry, later) => shard.Add(entry, request, later), turn, request.MaxWaitMs),
        static (_, error) => new AddPartitionsResult(error));

    public static readonly Decision<TransactionShard, PartitionsInTransaction, AddPartitionsResult> VerifyDecision = new(
        "verify-partitions",
        static (shard, request, turn) => shard.Verify(request, turn),
        static (_, error) => new AddPartitionsResult(error));

    private AddPartitionsResult? Add(TransactionEntry entry, PartitionsInTransaction request, Turn turn)
    {
        TransactionState state = entry.State;
        if (state.IsEnding && state.IsFollowedBy(request.ProducerId, request.ProducerEpoch))
        {
            return null;
        }

        if (request.ClientVersion >= TransactionState.EpochBumpVersion)
        {
            // A leader that adds a partition does not verify it.
            entry.Verified.Clear();
        }

        ErrorCode error = Check(state, request);
        if (error != ErrorCode.None || (state.Status == TransactionStatus.Ongoing && request.Partitions.All(state.Partitions.Contains)))
        {
            Confirm(entry.TransactionalId, turn);
            return new AddPartitionsResult(error);
        }

        if (!TryChange(entry.TransactionalId, state.Add(request.Partitions, request.ClientVersion, turn.NowMs), turn))
        {
            return new AddPartitionsResult(ErrorCode.RecordListTooLarge);
        }

        if (state.IsOver)
        {
            entry.Verified.BeginTransaction();
            SetTimeout(entry, state.TimeoutMs, turn);
        }

        return new AddPartitionsResult(ErrorCode.None);
    }

    private AddPartitionsResult Verify(PartitionsInTransaction request, Turn turn)
    {
        AddPartitionsResult answer = Verify(request);
        if (answer.Error != ErrorCode.ConcurrentTransactions && request.Partitions.Any(partition => answer.Of(partition) != ErrorCode.None))
        {
            Confirm(request.TransactionalId, turn);
        }

        foreach (TopicPartition partition in request.Partitions.Where(partition => answer.Of(partition) == ErrorCode.None))
        {
            _transactions[request.TransactionalId].Verified.Add(partition, metadata.Image.Topics.Partition(partition)?.LeaderEpoch);
        }

        // Some clients commit without a look at the results of their writes.
        if (answer.Missing.Count > 0 && _transactions[request.TransactionalId] is { MayLackPartition: true } migrated)
        {
            ForbidCommit(migrated, turn);
        }

        return answer;
    }

    private AddPartitionsResult Verify(PartitionsInTransaction request)
    {
        if (!_transactions.TryGetValue(request.TransactionalId, out TransactionEntry? entry))
        {
            return new AddPartitionsResult(ErrorCode.InvalidProducerIdMapping);
        }

        ErrorCode error = Check(entry.State, request);
        return error != ErrorCode.None ? new AddPartitionsResult(error)
            : entry.State.IsEnding ? new AddPartitionsResult(ErrorCode.ConcurrentTransactions)
            : new AddPartitionsResult(ErrorCode.None, [.. request.Partitions.Where(partition => !entry.State.Partitions.Contains(partition))]);
    }

    private static ErrorCode Check(TransactionState state, PartitionsInTransaction request) =>
        state.ProducerId != request.ProducerId ? ErrorCode.InvalidProducerIdMapping
            : state.ProducerEpoch != request.ProducerEpoch ? ErrorCode.ProducerFenced
            : ErrorCode.None;
}
