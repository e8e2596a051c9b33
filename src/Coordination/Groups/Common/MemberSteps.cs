namespace Compat.Coordination.Groups.Common;

/// <summary>A member's rebalance step in group reports. The group waits for members whose step begins with "must".</summary>
public static class MemberSteps
{
    /// <summary>It has its assignment.</summary>
    public const string Settled = "settled";

    /// <summary>It waits for other members.</summary>
    public const string Waits = "waits";

    /// <summary>It is a static member that has left temporarily and keeps its partitions.</summary>
    public const string Away = "away";

    /// <summary>It has not rejoined.</summary>
    public const string MustJoin = "must-join";

    /// <summary>It leads a classic group and has not sent the assignment.</summary>
    public const string MustAssign = "must-assign";

    /// <summary>It has not asked for its assignment.</summary>
    public const string MustSync = "must-sync";

    /// <summary>It has not confirmed a revocation.</summary>
    public const string MustRevoke = "must-revoke";

    /// <summary>It learns of the new assignment with its next heartbeat.</summary>
    public const string MustHeartbeat = "must-heartbeat";
}
