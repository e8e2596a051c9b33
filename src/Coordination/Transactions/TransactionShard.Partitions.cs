using Compat.Coordination.Runtime;
using Compat.Wire;

namespace Compat.Coordination.Transactions;

/// <summary>Which partitions are part of a transaction.</summary>
internal sealed partial class TransactionShard
{
    public static readonly WaitingDecision<TransactionShard, PartitionsInTransaction, PartitionsAnswer> AddDecision = new(
        "add-partitions",
        static (shard, request, reply, turn) => shard.Decide(request.TransactionalId, reply, (entry, later) => shard.Add(entry, request, later), turn, request.MaxWaitMs),
        static (_, error) => new PartitionsAnswer(error));

    public static readonly Decision<TransactionShard, PartitionsInTransaction, PartitionsAnswer> VerifyDecision = new(
        "verify-partitions",
        static (shard, request, turn) => shard.Verify(request, turn),
        static (_, error) => new PartitionsAnswer(error));

    private PartitionsAnswer? Add(TransactionEntry entry, PartitionsInTransaction request, Turn turn)
    {
        TransactionState state = entry.State;
        if (state.IsEnding && state.IsFollowedBy(request.ProducerId, request.ProducerEpoch))
        {
            return null;
        }

        ErrorCode error = Check(state, request);
        if (error != ErrorCode.None || (state.Status == TransactionStatus.Ongoing && request.Partitions.All(state.Partitions.Contains)))
        {
            Confirm(entry.TransactionalId, turn);
            return new PartitionsAnswer(error);
        }

        if (!TryChange(entry.TransactionalId, state.Add(request.Partitions, request.ClientVersion, turn.NowMs), turn))
        {
            return new PartitionsAnswer(ErrorCode.RecordListTooLarge);
        }

        if (state.IsOver)
        {
            SetTimeout(entry, state.TimeoutMs, turn);
        }

        return new PartitionsAnswer(ErrorCode.None);
    }

    private PartitionsAnswer Verify(PartitionsInTransaction request, Turn turn)
    {
        PartitionsAnswer answer = Verify(request);
        if (answer.Error != ErrorCode.ConcurrentTransactions && request.Partitions.Any(partition => answer.Of(partition) != ErrorCode.None))
        {
            Confirm(request.TransactionalId, turn);
        }

        return answer;
    }

    private PartitionsAnswer Verify(PartitionsInTransaction request)
    {
        if (!_transactions.TryGetValue(request.TransactionalId, out TransactionEntry? entry))
        {
            return new PartitionsAnswer(ErrorCode.InvalidProducerIdMapping);
        }

        ErrorCode error = Check(entry.State, request);
        return error != ErrorCode.None ? new PartitionsAnswer(error)
            : entry.State.IsEnding ? new PartitionsAnswer(ErrorCode.ConcurrentTransactions)
            : new PartitionsAnswer(ErrorCode.None, [.. request.Partitions.Where(partition => !entry.State.Partitions.Contains(partition))]);
    }

    private static ErrorCode Check(TransactionState state, PartitionsInTransaction request) =>
        state.ProducerId != request.ProducerId ? ErrorCode.InvalidProducerIdMapping
            : state.ProducerEpoch != request.ProducerEpoch ? ErrorCode.ProducerFenced
            : ErrorCode.None;
}
