using System.Collections.Immutable;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Replication.Controller;

/// <summary>The active controller's unlogged state of a broker.</summary>
public sealed record BrokerSession
{
    /// <summary>The broker epoch that it belongs to.</summary>
    public required long BrokerEpoch { get; init; }

    /// <summary>The time of the broker's last heartbeat.</summary>
    public required TimeSpan LastContact { get; init; }

    /// <summary>True if this controller has had no heartbeat from the broker, and assumes that it is alive because it is unfenced.</summary>
    public bool IsAssumedAlive { get; init; }

    /// <summary>The broker's offset in the metadata log; -1 until it reports one.</summary>
    public long MetadataOffset { get; init; } = -1;

    /// <summary>The offset at which the broker lost its last leadership. It may stop once all other brokers have reached that offset. Null if it is not stopping.</summary>
    public long? ControlledShutdownOffset { get; init; }

    /// <summary>The connection of the last heartbeat; null if it came from this process.</summary>
    public long? ConnectionId { get; init; }

    /// <summary>The cordoned log directories in the last heartbeat; null if it did not report them.</summary>
    public ImmutableArray<Uuid>? CordonedDirectories { get; init; }
}

/// <summary>
/// The brokers' sessions, which are soft state of the active controller. Each controller starts its own, and none is logged. Immutable, so that decisions are pure.
/// </summary>
/// <param name="ByBroker">The sessions by broker id. A broker without one is fenced, or has sent no heartbeat.</param>
public sealed record BrokerSessions(SortedMap<int, BrokerSession> ByBroker)
{
    /// <summary>No sessions.</summary>
    public static BrokerSessions None { get; } = new(SortedMap<int, BrokerSession>.Empty);

    /// <summary>
    /// The unfenced brokers that have sent no heartbeat yet, if this controller's own process is new. The quorum was down then, so they may all have ended with it.
    /// </summary>
    public ImmutableHashSet<int> SilentSinceOutage { get; init; } = [];

    /// <summary>
    /// The initial sessions of a controller. It assumes that unfenced brokers are alive. The exception is its own node id, whose registered process must have ended.
    /// </summary>
    public static BrokerSessions Begin(MetadataImage image, int nodeId, TimeSpan now, bool followsOutage = false)
    {
        BrokerSessions sessions = None;
        foreach (BrokerRegistration broker in image.Cluster.Brokers.Values)
        {
            if (!broker.Fenced && broker.Id != nodeId)
            {
                sessions = sessions.With(broker.Id, new BrokerSession { BrokerEpoch = broker.Epoch, LastContact = now, IsAssumedAlive = true });
            }
        }

        return followsOutage ? sessions with { SilentSinceOutage = [.. image.Cluster.Brokers.Values.Where(broker => !broker.Fenced).Select(broker => broker.Id)] } : sessions;
    }

    /// <summary>The session of a broker's epoch, or null.</summary>
    public BrokerSession? Of(int brokerId, long brokerEpoch) =>
        ByBroker.TryGetValue(brokerId, out BrokerSession? session) && session.BrokerEpoch == brokerEpoch ? session : null;

    /// <summary>The sessions with a broker's session added or replaced.</summary>
    public BrokerSessions With(int brokerId, BrokerSession session) => this with { ByBroker = ByBroker.SetItem(brokerId, session) };

    /// <summary>The sessions without a broker's.</summary>
    public BrokerSessions Without(int brokerId) => EndSilenceOf(brokerId) with { ByBroker = ByBroker.Remove(brokerId) };

    /// <summary>The sessions once the controller knows whether a broker runs.</summary>
    public BrokerSessions EndSilenceOf(int brokerId) => SilentSinceOutage.Contains(brokerId) ? this with { SilentSinceOutage = SilentSinceOutage.Remove(brokerId) } : this;

    /// <summary>Restarts all sessions, after a time in which the controller could not receive heartbeats.</summary>
    public BrokerSessions Renew(TimeSpan now) =>
        ByBroker.Aggregate(this, (renewed, entry) => renewed.With(entry.Key, entry.Value with { LastContact = now }));

    /// <summary>When the first session expires without further heartbeats; null if there is none.</summary>
    public TimeSpan? FirstExpiry(TimeSpan timeout) =>
        ByBroker.IsEmpty ? null : ByBroker.Values.Min(session => session.LastContact) + timeout;
}
