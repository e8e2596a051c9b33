namespace Compat.Coordination.Groups.Common;

/// <summary>Why a member is no longer in its group, as far as the coordinator saw it.</summary>
public static class DepartureCauses
{
    /// <summary>It left without giving a reason.</summary>
    public const string Left = "left";

    /// <summary>It left with a reason other than its poll interval.</summary>
    public const string Closed = "closed";

    /// <summary>It left, and gave max.poll.interval.ms as the reason.</summary>
    public const string PollTimeout = "poll-timeout";

    /// <summary>It did not take its step of a rebalance within its rebalance timeout.</summary>
    public const string Late = "late";

    /// <summary>Its heartbeats stopped.</summary>
    public const string Expired = "expired";

    /// <summary>Its process ended without leaving, and a new member took its place before its session had expired.</summary>
    public const string Disconnected = "disconnected";

    /// <summary>A new member took over its instance id.</summary>
    public const string Replaced = "replaced";

    /// <summary>The cause for the reason in a LeaveGroup (KIP-800). Java's consumer says "consumer poll timeout has expired".</summary>
    internal static string OfLeave(string? reason)
    {
        if (string.IsNullOrEmpty(reason))
        {
            return Left;
        }

        return reason.Contains("poll timeout", StringComparison.Ordinal) ? PollTimeout : Closed;
    }
}
