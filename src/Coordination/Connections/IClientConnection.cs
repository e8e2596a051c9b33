using Compat.Wire;

namespace Compat.Coordination.Connections;

/// <summary>A client's connection, as the coordinators see it. Times are the time provider's timestamps. Any thread may use it.</summary>
internal interface IClientConnection
{
    /// <summary>The client id and the host. The protocol has no id of a process, so several processes can have the same value.</summary>
    string Client { get; }

    long OpenedAt { get; }

    /// <summary>0 while it is open.</summary>
    long ClosedAt { get; }

    /// <summary>The partitions of the member that sends its heartbeats over it. The group coordinator sets them.</summary>
    IReadOnlyCollection<TopicPartition> Assigned { get; set; }
}

/// <summary>What a connection has done, including the request that it waits for.</summary>
/// <param name="Connection">The connection.</param>
/// <param name="Member">The member that its last group request named.</param>
/// <param name="Fetched">The partitions that it has fetched.</param>
internal sealed record ConnectionUse(IClientConnection Connection, (string GroupId, string MemberId)? Member, HashSet<TopicPartition> Fetched);
