using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Transactions;

/// <summary>DescribeTransactions and ListTransactions.</summary>
internal sealed partial class TransactionShard
{
    public static readonly Query<TransactionShard, string, DescribeTransactionsResponse.TransactionStateData> DescribeDecision = new(
        "describe-transaction",
        static (shard, transactionalId, _) => shard.Describe(transactionalId),
        static (transactionalId, error) => new() { TransactionalId = transactionalId, ErrorCode = error });

    public static readonly Query<TransactionShard, ListCall, ListTransactionsResponse> ListDecision = new(
        "list-transactions",
        static (shard, call, turn) => shard.List(call, turn),
        static (_, error) => new ListTransactionsResponse { ErrorCode = error });

    public static readonly Query<TransactionShard, object?, Dictionary<TransactionStatus, int>> CountDecision = new(
        "count-transactions",
        static (shard, _, _) => new(shard._counts),
        static (_, _) => []);

    private DescribeTransactionsResponse.TransactionStateData Describe(string transactionalId)
    {
        if (!_transactions.TryGetValue(transactionalId, out TransactionEntry? entry))
        {
            return new() { TransactionalId = transactionalId, ErrorCode = ErrorCode.TransactionalIdNotFound };
        }

        TransactionState state = entry.State;
        TopicPartition[] partitions = entry.Markers?.Remaining() ?? [.. state.Partitions];
        return new()
        {
            TransactionalId = transactionalId,
            TransactionState = state.Status.ToString(),
            TransactionTimeoutMs = state.TimeoutMs,
            TransactionStartTimeMs = state.StartMs,
            ProducerId = state.ProducerId,
            ProducerEpoch = state.ProducerEpoch,
            Topics =
            [
                .. partitions.GroupBy(partition => partition.Topic, partition => partition.Partition)
                    .Select(topic => new DescribeTransactionsResponse.TopicData { Topic = topic.Key, Partitions = [.. topic] }),
            ],
        };
    }

    private ListTransactionsResponse List(ListCall call, Turn turn)
    {
        var response = new ListTransactionsResponse();
        foreach (TransactionEntry entry in _transactions.Values)
        {
            if (call.Includes(entry.State, turn.NowMs))
            {
                response.TransactionStates.Add(new()
                {
                    TransactionalId = entry.TransactionalId,
                    ProducerId = entry.State.ProducerId,
                    TransactionState = entry.State.Status.ToString(),
                });
            }
        }

        return response;
    }

    /// <summary>The filters of ListTransactions.</summary>
    /// <param name="States">The states, or null for all.</param>
    /// <param name="ProducerIds">The producer ids, or null for all.</param>
    /// <param name="LongerThanMs">Only those whose last transaction began longer ago; negative for all.</param>
    internal sealed record ListCall(IReadOnlySet<TransactionStatus>? States, IReadOnlySet<long>? ProducerIds, long LongerThanMs)
    {
        public bool Includes(TransactionState state, long nowMs) =>
            States?.Contains(state.Status) != false
            && ProducerIds?.Contains(state.ProducerId) != false
            && (LongerThanMs < 0 || nowMs - state.StartMs > LongerThanMs);
    }
}
