namespace Compat.Coordination.Groups.Classic;

/// <summary>The states of a classic group. ListGroups and DescribeGroups show these names.</summary>
/// <remarks>
/// <code>
/// Empty -> PreparingRebalance            a member joins
/// PreparingRebalance -> CompletingRebalance   all have rejoined, or the rebalance timeout expires
/// PreparingRebalance -> Empty            no member is left
/// CompletingRebalance -> Stable          the leader's assignment is in the log
/// CompletingRebalance, Stable -> PreparingRebalance   a member joins, leaves, fails or changes its protocols
/// Empty -> Dead                          the group is deleted
/// </code>
/// </remarks>
internal enum ClassicGroupState
{
    /// <summary>The group has no members but may have offsets.</summary>
    Empty,

    /// <summary>Members are joining the next generation.</summary>
    PreparingRebalance,

    /// <summary>The generation has begun and waits for its leader's assignment.</summary>
    CompletingRebalance,

    /// <summary>The assignment is logged, and members can fetch it.</summary>
    Stable,

    /// <summary>The group is deleted. Only pending timers still refer to it.</summary>
    Dead,
}
