using Compat.Coordination.Shares.Delivery;
using Compat.Log;

namespace Compat.Brokers.Sharing;

/// <summary>How a ShareFetch is to be carried out.</summary>
/// <param name="Session">Who asks.</param>
/// <param name="Targets">The partitions, in order.</param>
/// <param name="Wanted">The records that are wanted.</param>
/// <param name="Isolation">Up to where to read.</param>
/// <param name="MaxBytes">The most bytes in the answer, but for the first batch.</param>
internal sealed record ShareFetchPlan(
    ShareSession Session, IReadOnlyList<ShareTarget> Targets, Acquisition Wanted, FetchIsolation Isolation, int MaxBytes)
{
    /// <summary>Whether the client may read a topic; null if it may read all. It is asked at each read, because rules change during a session.</summary>
    public Func<string, bool>? MayRead { get; init; }

    /// <summary>Whether the answer ends after the first partition that has records.</summary>
    public bool ReadsOnePartition { get; init; }
}
