namespace Compat.Coordination.Groups.Classic;

/// <summary>Why a group rebalances.</summary>
internal enum RebalanceCause
{
    /// <summary>A member joined.</summary>
    MemberJoined,

    /// <summary>A member rejoined with other protocols or metadata, or the leader rejoined to reassign the partitions.</summary>
    MemberRejoined,

    /// <summary>A static member came back.</summary>
    StaticMemberReturned,

    /// <summary>Members left.</summary>
    MembersLeft,

    /// <summary>A member's session expired.</summary>
    SessionExpired,

    /// <summary>Members did not fetch their assignment in time.</summary>
    SyncExpired,

    /// <summary>The leader's assignment could not be logged.</summary>
    AssignmentNotLogged,

    /// <summary>The loaded group exceeds group.max.size.</summary>
    OverCapacity,

    /// <summary>The group was downgraded from a consumer group and needs a new assignment.</summary>
    ProtocolChanged,
}
