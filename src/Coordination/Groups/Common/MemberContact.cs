using Compat.Coordination.Connections;

namespace Compat.Coordination.Groups.Common;

/// <summary>What a member's request says about its next one.</summary>
internal enum ContactKind
{
    /// <summary>A client has asked to become a member.</summary>
    Arrival,

    /// <summary>A classic member takes part in a rebalance, so it repeats a failed request without waiting for its heartbeat.</summary>
    Rebalance,

    /// <summary>A classic member has got its partitions.</summary>
    Assignment,

    Heartbeat,
}

/// <summary>A request of a member, and the connection that carried it.</summary>
internal sealed record MemberContact(string GroupId, string MemberId, ContactKind Kind, IClientConnection Connection)
{
    /// <summary>The heartbeat interval that the response has told the member; null in the classic protocol, whose clients choose it.</summary>
    public int? IntervalMs { get; init; }
}
