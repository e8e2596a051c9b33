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

    /// <summary>When the cluster closed it or its predecessor, by the machine's clock; null once a fetch offset has changed.</summary>
    public long? InterruptedAt { get; set; }

    /// <summary>Whether a fault or an error since its last heartbeat gives a running client a reason to reconnect.</summary>
    public bool IsDisturbed { get; set; }

    /// <summary>The last heartbeat, if it was accepted: its arrival by the cluster's clock, and its end by the machine's.</summary>
    public (long ReceivedAt, long AnsweredAt)? LastHeartbeat { get; set; }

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

    /// <summary>Its assignment, which <see cref="ReaderPositions"/> maintains.</summary>
    public HashSet<TopicPartition> Partitions { get; } = [];
}
