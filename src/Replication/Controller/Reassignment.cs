using System.Collections.Immutable;
using Compat.Replication.Metadata;

namespace Compat.Replication.Controller;

/// <summary>
/// A move of a partition to other brokers (KIP-455). Meanwhile the partition has both the target replicas, listed first, and the old ones. It is complete when all added
/// replicas are in sync.
/// </summary>
/// <param name="Replicas">The replicas during the reassignment.</param>
/// <param name="Removing">The replicas that are removed at its end.</param>
/// <param name="Adding">The new replicas.</param>
internal readonly record struct Reassignment(ImmutableArray<int> Replicas, ImmutableArray<int> Removing, ImmutableArray<int> Adding)
{
    /// <summary>The reassignment from a partition's replicas to the given ones.</summary>
    /// <param name="partition">The partition. It may be in a reassignment, whose adding replicas do not count yet.</param>
    /// <param name="wanted">The target replicas.</param>
    public static Reassignment Of(PartitionRegistration partition, IReadOnlyList<int> wanted)
    {
        int[] removing = [.. partition.Replicas.Except(wanted).Order()];
        IEnumerable<int> settled = partition.Replicas.Except(partition.AddingReplicas);
        return new Reassignment([.. wanted, .. removing], [.. removing], [.. wanted.Except(settled).Order()]);
    }

    /// <summary>The final replicas and ISR; null if the reassignment cannot complete yet or there is none.</summary>
    public (ImmutableArray<int> Replicas, ImmutableArray<int> Isr)? Complete(ImmutableArray<int> isr)
    {
        if (Removing.IsEmpty && Adding.IsEmpty)
        {
            return null;
        }
        ImmutableArray<int> removing = Removing;
        ImmutableArray<int> remainingIsr = [.. isr.Where(replica => !removing.Contains(replica))];
        ImmutableArray<int> remaining = [.. Replicas.Where(replica => !removing.Contains(replica))];
        bool canEnd = !remainingIsr.IsEmpty && !remaining.IsEmpty && Adding.All(replica => remainingIsr.Contains(replica));
        // If the replication factor decreases, all remaining replicas must be in sync, so that the ISR does not shrink needlessly.
        return canEnd && (Adding.Length >= Removing.Length || remaining.All(replica => remainingIsr.Contains(replica)))
            ? (remaining, remainingIsr)
            : null;
    }

    /// <summary>
    /// The replicas and the ISR after a reassignment is cancelled. If only added replicas are in sync, the first original replica leads and may lack records.
    /// </summary>
    public static (ImmutableArray<int> Replicas, ImmutableArray<int> Isr, bool IsUnclean) Revert(PartitionRegistration partition)
    {
        ImmutableArray<int> adding = partition.AddingReplicas;
        ImmutableArray<int> replicas = [.. partition.Replicas.Where(replica => !adding.Contains(replica))];
        ImmutableArray<int> isr = [.. partition.Isr.Where(replica => !adding.Contains(replica))];
        return isr.IsEmpty ? (replicas, [replicas[0]], true) : (replicas, isr, false);
    }
}
