using System.Collections.Immutable;

namespace Compat.Replication.Partitions;

/// <summary>
/// The ISR as its leader sees it (KIP-497). While a change is pending, the leader does not know whether the controller has applied it. So
/// the high watermark waits for the union of both sets, and min.insync.replicas is checked against their intersection.
/// </summary>
/// <param name="Committed">The set that the controller is known to have.</param>
/// <param name="PartitionEpoch">The partition epoch of that set.</param>
/// <param name="Proposed">The proposed set; default if no change is pending.</param>
internal sealed record IsrState(ImmutableArray<int> Committed, int PartitionEpoch, ImmutableArray<int> Proposed = default)
{
    /// <summary>Whether a change is pending.</summary>
    public bool IsPending => !Proposed.IsDefault;

    /// <summary>How many replicas are in sync whether or not the change succeeds.</summary>
    public int MinimalCount => IsPending ? Committed.Count(id => Proposed.Contains(id)) : Committed.Length;

    /// <summary>Whether a replica is in sync, or may be.</summary>
    public bool MaximalContains(int brokerId) => Committed.Contains(brokerId) || (IsPending && Proposed.Contains(brokerId));

    /// <summary>The state with a pending change.</summary>
    public IsrState Propose(ImmutableArray<int> isr) => this with { Proposed = isr };

    /// <summary>The state without the pending change.</summary>
    public IsrState Withdraw() => this with { Proposed = default };
}
