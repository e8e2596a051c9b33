using Compat.Replication.Metadata;

namespace Compat.Replication.Controller;

/// <summary>
/// Decides which brokers are dead. Early fencing is always safe, because a fenced broker leads nothing and a live one is unfenced by its next heartbeat. The only cost is
/// that its leaderships move.
/// </summary>
internal static class FenceBrokers
{
    /// <summary>Fences the broker with the oldest heartbeat if its session has expired. The result is true if there may be more.</summary>
    /// <remarks>One at a time, so that no broker is elected and then fenced.</remarks>
    public static Decision<bool> DecideExpired(ControllerTurn turn)
    {
        foreach ((int id, BrokerSession session) in turn.Sessions.ByBroker.OrderBy(entry => entry.Value.LastContact))
        {
            return turn.Now > session.LastContact + turn.Options.SessionTimeout
                ? Expire(turn, id, session.BrokerEpoch)
                : Decision<bool>.Unchanged(false);
        }
        return Decision<bool>.Unchanged(false);
    }

    /// <summary>Fences a broker whose connection broke, unless it has since sent a heartbeat on another one.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="brokerId">The broker.</param>
    /// <param name="brokerEpoch">The epoch in that connection's heartbeats.</param>
    /// <param name="connectionId">The connection.</param>
    public static Decision<bool> DecideConnectionLost(ControllerTurn turn, int brokerId, long brokerEpoch, long connectionId) =>
        turn.Sessions.Of(brokerId, brokerEpoch)?.ConnectionId == connectionId
            ? Fence(turn, brokerId, brokerEpoch)
            : Decision<bool>.Unchanged(false);

    /// <summary>Fences a broker that was only assumed to be alive, and whose address refuses connections.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="brokerId">The broker.</param>
    /// <param name="brokerEpoch">The epoch in which it was probed.</param>
    public static Decision<bool> DecideNotFound(ControllerTurn turn, int brokerId, long brokerEpoch) =>
        turn.Sessions.Of(brokerId, brokerEpoch) is { IsAssumedAlive: true }
            ? Fence(turn, brokerId, brokerEpoch)
            : Decision<bool>.Unchanged(false);

    private static Decision<bool> Expire(ControllerTurn turn, int brokerId, long brokerEpoch)
    {
        Decision<bool> fenced = Fence(turn, brokerId, brokerEpoch);
        long timeoutMs = (long)turn.Options.SessionTimeout.TotalMilliseconds;
        return fenced.Records.Count == 0
            ? fenced
            : fenced with { Notice = $"Fencing broker {brokerId}, because it sent no heartbeat for {timeoutMs} ms (broker.session.timeout.ms)" };
    }

    private static Decision<bool> Fence(ControllerTurn turn, int brokerId, long brokerEpoch)
    {
        BrokerRegistration? broker = turn.Image.Cluster.BrokerInEpoch(brokerId, brokerEpoch);
        return new Decision<bool>(broker is { Fenced: false } ? BrokerChanges.Fence(turn, broker) : [], true)
        {
            MayBeSplit = true,
            Sessions = _ => turn.Sessions.Without(brokerId),
        };
    }
}
