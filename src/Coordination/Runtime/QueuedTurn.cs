using Compat.Wire;

namespace Compat.Coordination.Runtime;

/// <summary>A turn that waits for the shard to be free, or whose answer waits for a later turn.</summary>
internal interface IQueuedTurn
{
    /// <summary>Its name in log messages.</summary>
    string Name { get; }

    /// <summary>The producer in whose transaction the records are written; null outside of one.</summary>
    TransactionalProducer? Producer => null;

    /// <summary>Runs the decision, which passes any response to the turn.</summary>
    void Decide(ICoordinatorShard shard, Turn turn);

    /// <summary>Responds with an error because there is no shard. Only requests have a response.</summary>
    void Fail(ErrorCode error)
    {
    }
}

/// <summary>A decision that found the shard busy.</summary>
internal sealed class QueuedDecision<TShard, TRequest, TReply>(
    Decision<TShard, TRequest, TReply> decision, TRequest request, TransactionalProducer? producer = null)
    : Reply<TReply>, IQueuedTurn
    where TReply : class
{
    public string Name => decision.Name;

    public TransactionalProducer? Producer => producer;

    public void Decide(ICoordinatorShard shard, Turn turn) => turn.Answer(this, decision.Decide(shard, request, turn));

    public override TReply Failed(ErrorCode error) => decision.Fail(request, error);
}

/// <summary>A waiting decision, and the reply that it may leave in the shard.</summary>
internal sealed class QueuedWaitingDecision<TShard, TRequest, TReply>(WaitingDecision<TShard, TRequest, TReply> decision, TRequest request)
    : Reply<TReply>, IQueuedTurn
    where TReply : class
{
    public string Name => decision.Name;

    public void Decide(ICoordinatorShard shard, Turn turn) => decision.Decide(shard, request, this, turn);

    public override TReply Failed(ErrorCode error) => decision.Fail(request, error);
}

/// <summary>The turn of the timers that are due.</summary>
internal sealed class TimerTurn : IQueuedTurn
{
    /// <summary>The maximum number of timers per turn. The rest fire in the next turn, so that requests can run in between.</summary>
    public const int MaxTimers = 1000;

    public string Name => "timers";

    /// <summary>
    /// When the turn was queued, in milliseconds of the monotonic clock. Timers that are due later fire after the requests that
    /// were queued meanwhile, because those may include heartbeats of members that would otherwise expire.
    /// </summary>
    public long QueuedAtMs { get; set; } = long.MaxValue;

    public void Decide(ICoordinatorShard shard, Turn turn)
    {
        long until = Math.Min(turn.UptimeMs, QueuedAtMs);
        for (int fired = 0; fired < MaxTimers && turn.Timers.TryTakeDue(until, out ShardTimer? timer); fired++)
        {
            timer.Ring(turn);
        }
    }
}

/// <summary>The turn that applies the result of post-commit work.</summary>
internal sealed class FinishedWork(PostCommitWork work, ICoordinatorShard owner) : IQueuedTurn
{
    public string Name => work.Name;

    public void Decide(ICoordinatorShard shard, Turn turn)
    {
        // A reloaded shard has scheduled the same work again, so this result is ignored.
        if (ReferenceEquals(shard, owner))
        {
            work.Finish(turn);
        }
    }
}

/// <summary>A change of the host itself, queued with the decisions: a new leadership, its end, or a finished load.</summary>
internal sealed class HostTurn(Action change) : IQueuedTurn
{
    public string Name => "host change";

    public void Change() => change();

    public void Decide(ICoordinatorShard shard, Turn turn) => throw new InvalidOperationException("A host change does not run in a shard.");
}
