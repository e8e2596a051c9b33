using Compat.Client.Cluster;
using Compat.Wire;

namespace Compat.Operations.Records;

/// <summary>Describes what a reader of committed records cannot see yet.</summary>
internal static class OpenTransactions
{
    /// <summary>A warning; null if no offset is hidden.</summary>
    /// <param name="ends">The high watermarks. Read them first, because new records also leave a stable offset behind.</param>
    /// <param name="stableEndOf">The last stable offset of a partition.</param>
    public static string? DescribeHidden(IReadOnlyDictionary<TopicPartition, long> ends, Func<TopicPartition, long> stableEndOf)
    {
        List<TopicPartition> blocked = ends.Keys.Where(partition => stableEndOf(partition) < ends[partition]).Sorted();
        if (blocked is not [var first, ..])
        {
            return null;
        }

        string others = blocked.Count > 1 ? $" In all, {blocked.Count} partitions have one." : "";
        return $"The offsets {stableEndOf(first)}-{ends[first] - 1} of {first} are left out, because an open transaction begins there."
            + $"{others} Try again when it has ended, or find it with compat transactions.";
    }
}
