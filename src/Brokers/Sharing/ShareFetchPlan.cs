using Compat.Coordination.Shares.Delivery;
using Compat.Log;

namespace Compat.Brokers.Sharing;

/// <summary>The parameters of one ShareFetch.</summary>
/// <param name="Session">The member's session.</param>
/// <param name="Targets">The active partitions, in order. The session changes the list during a wait.</param>
/// <param name="Wanted">The limits on the records to acquire.</param>
/// <param name="Isolation">The isolation level.</param>
/// <param name="MaxBytes">The maximum response size. The first batch may exceed it.</param>
internal sealed record ShareFetchPlan(
    ShareSession Session, IReadOnlyList<ShareTarget> Targets, Acquisition Wanted, FetchIsolation Isolation, int MaxBytes)
{
    /// <summary>Whether the client may read a topic; null if it may read all. Each read checks it, because ACLs can change during a session.</summary>
    public Func<string, bool>? MayRead { get; init; }

    /// <summary>Whether the response ends after the first partition that has records.</summary>
    public bool ReadsOnePartition { get; init; }
}
