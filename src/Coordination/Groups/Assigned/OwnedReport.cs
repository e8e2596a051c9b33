using Compat.Coordination.Groups.Common;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>What a request says of the partitions that its sender has now.</summary>
/// <param name="Owned">The partitions; null when the request does not say it, because nothing has changed.</param>
/// <param name="IsFinal">
/// True when the member is between two assignments: it has nothing but these, and is not about to take what an earlier answer gave it. A member that
/// joins is, and a classic one whenever it joins again.
/// </param>
internal readonly record struct OwnedReport<TKey>(PartitionSet<TKey>? Owned, bool IsFinal)
    where TKey : IComparable<TKey>, IEquatable<TKey>
{
    /// <summary>The report of a member that joins.</summary>
    public static OwnedReport<TKey> Nothing => new(PartitionSet<TKey>.Empty, IsFinal: true);

    /// <summary>Whether the member says that it has none of some partitions.</summary>
    public bool IsWithout(PartitionSet<TKey> partitions) => Owned is { } owned && owned.Intersect(partitions).IsEmpty;
}
