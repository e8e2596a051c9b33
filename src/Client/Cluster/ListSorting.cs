using Compat.Wire;

namespace Compat.Client.Cluster;

/// <summary>The order in which names and partitions are reported.</summary>
public static class ListSorting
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

    /// <summary>Compares by topic and then by index.</summary>
    public static int Compare(TopicPartition one, TopicPartition other) =>
        one.Topic == other.Topic ? one.Partition.CompareTo(other.Partition) : string.CompareOrdinal(one.Topic, other.Topic);
}
