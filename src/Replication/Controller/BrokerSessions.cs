using System.Collections.Immutable;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Replication.Controller;

/// <summary>What the active controller knows of a broker beside the log.</summary>
public sealed record BrokerSession
{
    /// <summary>The broker epoch that it belongs to.</summary>
    public required long BrokerEpoch { get; init; }

    /// <summary>When the broker was last heard of.</summary>
    public required TimeSpan LastContact { get; init; }

    /// <summary>True if this controller has not heard of the broker and only supposes that it lives, because it did before.</summary>
    public bool IsSupposed { get; init; }

    /// <summary>Up to where the broker follows the metadata log, -1 while it has not said so.</summary>
    public long MetadataOffset { get; init; } = -1;

    /// <summary>
    /// The offset at which the broker led nothing any more; all others have to know that before it may stop. Null if
    /// it is not stopping.
    /// </summary>
    public long? ControlledShutdownOffset { get; init; }

    /// <summary>The connection that the last heartbeat came by, null if it came from this process.</summary>
    public long? ConnectionId { get; init; }

    /// <summary>The cordoned log directories that the last heartbeat named; null if it did not say.</summary>
    public ImmutableArray<Uuid>? CordonedDirectories { get; init; }
}

/// <summary>
/// The sessions of the brokers: soft state of the active controller. Each controller starts its own, and none is logged.
/// Immutable, so that decisions upon it are pure.
/// </summary>
/// <param name="ByBroker">The sessions by broker id. A broker without one is fenced, or was never heard of.</param>
public sealed record BrokerSessions(SortedMap<int, BrokerSession> ByBroker)
{
    /// <summary>No sessions.</summary>
    public static BrokerSessions None { get; } = new(SortedMap<int, BrokerSession>.Empty);

    /// <summary>
    /// The sessions that a controller begins with: it assumes that brokers that are not fenced are alive, except
    /// the broker of its own process: the process that was registered under that id has ended.
    /// </summary>
    public static BrokerSessions Begin(MetadataImage image, int nodeId, TimeSpan now)
    {
        BrokerSessions sessions = None;
        foreach (BrokerRegistration broker in image.Cluster.Brokers.Values)
        {
            if (!broker.Fenced && broker.Id != nodeId)
            {
                sessions = sessions.With(broker.Id, new BrokerSession { BrokerEpoch = broker.Epoch, LastContact = now, IsSupposed = true });
            }
        }

        return sessions;
    }

    /// <summary>The session of a broker's epoch, or null.</summary>
    public BrokerSession? Of(int brokerId, long brokerEpoch) =>
        ByBroker.TryGetValue(brokerId, out BrokerSession? session) && session.BrokerEpoch == brokerEpoch ? session : null;

    /// <summary>The sessions with another one of a broker.</summary>
    public BrokerSessions With(int brokerId, BrokerSession session) => new(ByBroker.SetItem(brokerId, session));

    /// <summary>The sessions without a broker's.</summary>
    public BrokerSessions Without(int brokerId) => new(ByBroker.Remove(brokerId));

    /// <summary>The sessions as if all brokers had just been heard of, after a time in which the controller could receive no heartbeats.</summary>
    public BrokerSessions Renew(TimeSpan now) =>
        ByBroker.Aggregate(None, (renewed, entry) => renewed.With(entry.Key, entry.Value with { LastContact = now }));

    /// <summary>When the first session expires without further heartbeats; null if there is none.</summary>
    public TimeSpan? FirstEnd(TimeSpan timeout) =>
        ByBroker.IsEmpty ? null : ByBroker.Values.Min(session => session.LastContact) + timeout;
}
