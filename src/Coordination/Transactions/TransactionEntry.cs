using Compat.Coordination.Logs;
using Compat.Coordination.Runtime;
using Compat.Coordination.Transactions.Migration;
using Compat.Wire;

namespace Compat.Coordination.Transactions;

/// <summary>A transactional id in its shard: its logged state, the timer of its open transaction, and the requests that wait for the transaction to end.</summary>
internal sealed class TransactionEntry(TransactionShard shard, string transactionalId, TransactionState state) : ShardTimer
{
    private readonly List<WaitingRequest> _waiting = [];

    public string TransactionalId => transactionalId;

    public TransactionState State { get; set; } = state;

    /// <summary>The latest record, if it needs a migration.</summary>
    public InterruptedCommit? Interrupted { get; set; }

    /// <summary>Whether an earlier release may have confirmed a partition of the transaction, and then lost its record.</summary>
    public bool MayLackPartition { get; set; }

    /// <summary>The progress of comparing the loaded state, whose latest changes may be lost, with the partitions.</summary>
    public SearchStatus Search { get; set; }

    /// <summary>The transaction's partitions when the shard was loaded; null after the first search.</summary>
    public IReadOnlySet<TopicPartition>? LoadedPartitions { get; set; }

    /// <summary>The highest epoch that the latest search has found.</summary>
    public ProducerInPartition? HighestInLogs { get; set; }

    /// <summary>Whether a partition has a later epoch of the producer than the coordinator.</summary>
    public bool HasLostEpochs => HighestInLogs is { } highest && highest.ProducerId == State.ProducerId && highest.Epoch > State.ProducerEpoch;

    /// <summary>Whether lost records may have changed the state. Its producer is fenced as soon as no transaction is ending.</summary>
    public bool PrecedesLoss { get; set; }

    /// <summary>Whether a torn end of the log may have given out a later epoch. The next process then gets a new producer id.</summary>
    public bool PrecedesTornEnd { get; set; }

    /// <summary>The verifications that leaders have requested from this coordinator.</summary>
    public VerifiedPartitions Verified => field ??= new();

    /// <summary>The markers of the transaction that is ending; null if none is.</summary>
    public MarkersToWrite? Markers { get; set; }

    /// <summary>The replies to requests that wait for the transaction to end.</summary>
    public IEnumerable<Reply> Waiting => _waiting.Select(request => request.Reply);

    /// <summary>The open transaction has exceeded its timeout.</summary>
    public override void Ring(Turn turn) => shard.TimeOut(this, turn);

    /// <inheritdoc cref="TransactionShard.AwaitsSearch"/>
    public bool AwaitsSearch(Turn turn) => shard.AwaitsSearch(this, turn);

    /// <summary>Holds a request until the transaction's markers are written and the search has ended.</summary>
    public void Wait(WaitingRequest request, int maxWaitMs, Turn turn)
    {
        _waiting.Add(request);
        turn.Set(request, maxWaitMs);
    }

    /// <summary>Ends a request's wait.</summary>
    public void Remove(WaitingRequest request) => _waiting.Remove(request);

    /// <summary>Decides the waiting requests in arrival order. A request that still has to wait stays in the list.</summary>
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
