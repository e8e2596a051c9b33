using Compat.Coordination.Runtime;
using Compat.Wire;

namespace Compat.Coordination.Transactions;

/// <summary>
/// A request that arrives while the previous transaction's markers are being written. Kafka returns CONCURRENT_TRANSACTIONS at once, and clients then back off for longer
/// than the markers take. This broker holds the request, and returns that error only after a timeout.
/// </summary>
internal abstract class WaitingRequest : ShardTimer
{
    /// <summary>How long a request waits, ms.</summary>
    public const int MaxWaitMs = 200;

    /// <summary>The reply.</summary>
    public abstract Reply Reply { get; }

    /// <summary>Decides the request unless it still has to wait.</summary>
    public abstract bool TryDecide(Turn turn);
}

/// <inheritdoc/>
/// <param name="entry">The request's transactional id.</param>
/// <param name="reply">The reply.</param>
/// <param name="decide">The decision; null while it has to wait.</param>
internal sealed class WaitingRequest<TResponse>(TransactionEntry entry, Reply<TResponse> reply, Func<TransactionEntry, Turn, TResponse?> decide) : WaitingRequest
    where TResponse : class
{
    public override Reply Reply => reply;

    public override bool TryDecide(Turn turn)
    {
        if (entry.AwaitsSearch(turn) || decide(entry, turn) is not { } response)
        {
            return false;
        }

        turn.Answer(reply, response);
        return true;
    }

    /// <summary>The wait has timed out.</summary>
    public override void Ring(Turn turn)
    {
        entry.Remove(this);
        turn.Refuse(reply, ErrorCode.ConcurrentTransactions);
    }
}
