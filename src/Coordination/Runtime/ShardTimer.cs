using Compat.Log.Timing;

namespace Compat.Coordination.Runtime;

/// <summary>A shard's timer, on the runtime's monotonic clock. Turns set, move and cancel it, and it fires within a turn.</summary>
internal abstract class ShardTimer : Scheduled
{
    /// <summary>Handles the timer's expiry.</summary>
    public abstract void Ring(Turn turn);
}

/// <summary>A timer that calls a method.</summary>
internal sealed class CallbackTimer(Action<Turn> ring) : ShardTimer
{
    public override void Ring(Turn turn) => ring(turn);
}
