using System.Runtime.InteropServices;
using Compat.Wire;

namespace Compat.Tools.Framework;

internal static class ListSorting
{
    /// <summary>
    /// Replaces <c>List.Sort</c>. One call of that method on a list of classes makes the native compiler generate sorting types for every such list in
    /// the program, and each start would pay for them.
    /// </summary>
    public static void SortInPlace<T>(this List<T> list, Comparison<T> comparison) => CollectionsMarshal.AsSpan(list).Sort(comparison);

    /// <summary>Sorts texts by their characters.</summary>
    public static List<string> Sorted(this IEnumerable<string> texts) => [.. texts.Order(StringComparer.Ordinal)];

    /// <summary>Sorts partitions by topic and index, and drops repeated ones.</summary>
    public static List<TopicPartition> Sorted(this IEnumerable<TopicPartition> partitions)
    {
        List<TopicPartition> sorted = [.. partitions.Distinct()];
        sorted.SortInPlace(Compare);
        return sorted;
    }

    public static int Compare(TopicPartition one, TopicPartition other) =>
        one.Topic == other.Topic ? one.Partition.CompareTo(other.Partition) : string.CompareOrdinal(one.Topic, other.Topic);
}
