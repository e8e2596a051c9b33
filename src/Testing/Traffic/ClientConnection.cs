using Compat.Wire;

namespace Compat.Testing.Traffic;

internal enum ClientConnectionState
{
    Open,

    /// <summary>The cluster has closed it, so a running client will be back.</summary>
    Interrupted,

    /// <summary>It is closed, and nothing waits for its client.</summary>
    Ended,
}

/// <summary>What the <see cref="ConsumerModel"/> knows of a connection. That model's lock guards it.</summary>
internal sealed class ClientConnection(int broker)
{
    public int Broker => broker;

    /// <summary>The client id of its latest request.</summary>
    public string Client { get; set; } = "";

    public ClientConnectionState State { get; set; }

    public bool IsOpen => State == ClientConnectionState.Open;

    /// <summary>Tells whether a fault has begun to close it. The client may notice that before the model gets the event.</summary>
    public Func<bool> IsClosedByFault { get; init; } = () => false;

    /// <summary>When the cluster closed it or its predecessor, in running time; null once a fetch offset has changed.</summary>
    public long? InterruptedAt { get; set; }

    /// <summary>Whether a fault or an error since its last heartbeat gives a running client a reason to reconnect.</summary>
    public bool IsDisturbed { get; set; }

    /// <summary>Whether its version of Fetch passes a reset's gap even if no record follows.</summary>
    public bool PassesGaps { get; set; } = true;

    /// <summary>The partitions whose latest fetch was out of range.</summary>
    public HashSet<TopicPartition> LostPositions { get; } = [];

    /// <summary>The members whose latest heartbeat it has carried.</summary>
    public HashSet<GroupMember> Members { get; } = [];

    /// <summary>Its current fetch offsets.</summary>
    public Dictionary<TopicPartition, long> Offsets { get; } = [];

    /// <summary>The partitions that it has ever fetched.</summary>
    public HashSet<TopicPartition> FetchedPartitions { get; } = [];
}

/// <summary>A group member, as its requests to the coordinator show it.</summary>
internal sealed class GroupMember(MemberKey key, ClientConnection connection)
{
    public MemberKey Key => key;

    public string Client { get; } = connection.Client;

    public ClientConnection Connection { get; set; } = connection;

    /// <summary>Whether it has closed a healthy connection without leaving its group.</summary>
    public bool IsDead => Connection is { IsOpen: false, IsDisturbed: false };

    /// <summary>The arrival of its last accepted heartbeat, by the cluster's clock; null before the first one.</summary>
    public long? HeartbeatReceivedAt { get; set; }

    /// <summary>Since when its next heartbeat is expected, in running time; null if a fault or an error has ended its heartbeats.</summary>
    public long? ExpectedSince { get; set; }

    /// <summary>Whether its latest request still waits for the other members.</summary>
    public bool WaitsForGroup { get; set; }

    /// <summary>Its assignment before its current join.</summary>
    public HashSet<TopicPartition> FormerPartitions { get; } = [];

    /// <summary>Its assignment, which <see cref="ReaderPositions"/> maintains.</summary>
    public HashSet<TopicPartition> Partitions { get; } = [];
}
