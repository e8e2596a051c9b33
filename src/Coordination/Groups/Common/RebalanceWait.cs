namespace Compat.Coordination.Groups.Common;

/// <summary>Describes why the members of a classic group are waiting.</summary>
public sealed class RebalanceWait
{
    /// <summary>Whether the group rebalances. The other values have no meaning otherwise.</summary>
    public bool IsRebalancing { get; init; }

    /// <summary>Whether a new group waits for more members.</summary>
    public bool IsInitialDelay { get; init; }

    /// <summary>Whether all have joined and wait for the leader's assignment.</summary>
    public bool AwaitsAssignment { get; init; }

    /// <summary>How many members the group waits for.</summary>
    public int Awaited { get; init; }

    /// <summary>The awaited member whose session expires last; null if only pending members are awaited.</summary>
    public string? MemberId { get; init; }

    /// <summary>That member's host.</summary>
    public string? Host { get; init; }

    /// <summary>Whether that member's session ends before the rebalance timeout.</summary>
    public bool EndsWithSession { get; init; }

    /// <summary>The time until the rebalance continues if the awaited members stay silent.</summary>
    public long LeftMs { get; init; }
}
