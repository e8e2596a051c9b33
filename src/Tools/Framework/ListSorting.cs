using System.Runtime.InteropServices;
using Compat.Wire;

namespace Compat.Tools.Framework;

internal static class ListSorting
{
    /// <summary>Sorts texts by their characters.</summary>
    public static List<string> Sorted(this IEnumerable<string> texts) => [.. texts.Order(StringComparer.Ordinal)];

    /// <summary>Sorts partitions by topic and index, and drops repeated ones.</summary>
    public static List<TopicPartition> Sorted(this IEnumerable<TopicPartition> partitions)
    {
        List<TopicPartition> sorted = [.. partitions.Distinct()];
        sorted.Sort(Compare);
        return sorted;
    }

    public static int Compare(TopicPartition one, TopicPartition other) =>
        one.Topic == other.Topic ? one.Partition.CompareTo(other.Partition) : string.CompareOrdinal(one.Topic, other.Topic);
}
