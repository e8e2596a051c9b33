using Compat.Coordination.Groups.Common;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>The partitions that the sender of a request reports as owned.</summary>
/// <param name="Owned">The partitions; null if the request omits them because nothing has changed.</param>
/// <param name="IsFinal">
/// True if the member is between two assignments: it owns only these partitions, and no earlier response is still in flight. This holds for every joining member and for
/// every rejoin of a classic member.
/// </param>
internal readonly record struct OwnedReport<TKey>(PartitionSet<TKey>? Owned, bool IsFinal)
    where TKey : IComparable<TKey>, IEquatable<TKey>
{
    /// <summary>The report of a member that joins.</summary>
    public static OwnedReport<TKey> Nothing => new(PartitionSet<TKey>.Empty, IsFinal: true);

    /// <summary>Whether the member reports that it owns none of the given partitions.</summary>
    public bool IsWithout(PartitionSet<TKey> partitions) => Owned is { } owned && owned.Intersect(partitions).IsEmpty;
}
