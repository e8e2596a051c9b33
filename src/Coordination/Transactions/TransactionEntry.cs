using Compat.Coordination.Runtime;

namespace Compat.Coordination.Transactions;

/// <summary>A transactional id in its shard: the state that is logged, the timer of the open transaction, and the requests that wait for it to end.</summary>
internal sealed class TransactionEntry(TransactionShard shard, string transactionalId, TransactionState state) : ShardTimer
{
    private readonly List<WaitingRequest> _waiting = [];

    public string TransactionalId => transactionalId;

    public TransactionState State { get; set; } = state;

    /// <summary>The markers of the transaction that is ending; null if none is.</summary>
    public MarkersToWrite? Markers { get; set; }

    /// <summary>The replies to requests that wait for the transaction to end.</summary>
    public IEnumerable<Reply> Waiting => _waiting.Select(request => request.Reply);

    /// <summary>The open transaction has taken longer than its producer said.</summary>
    public override void Ring(Turn turn) => shard.TimeOut(this, turn);

    /// <summary>Leaves a request waiting until partitions know how the transaction ended.</summary>
    public void Wait(WaitingRequest request, int maxWaitMs, Turn turn)
    {
        _waiting.Add(request);
        turn.Set(request, maxWaitMs);
    }

    /// <summary>Ends a request's wait.</summary>
    public void Remove(WaitingRequest request) => _waiting.Remove(request);

    /// <summary>Decides the waiting requests, in the order in which they came, as far as nothing new has to be waited for.</summary>
    public void Resume(Turn turn)
    {
        foreach (WaitingRequest request in _waiting.ToArray())
        {
            if (request.TryDecide(turn))
            {
                _waiting.Remove(request);
                turn.Cancel(request);
            }
        }
    }
}
