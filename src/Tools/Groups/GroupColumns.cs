using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Groups;

/// <summary>The columns and cells that the tables of the group tools share.</summary>
internal static class GroupColumns
{
    public static Column Partition => Column.Fixed("PARTITION", 10);

    public static Column Coordinator => new("COORDINATOR (ID)", 25) { Key = "coordinator" };

    public static Column Name(string header) => new(header, 15);

    public static Column Number(string header) => Column.Fixed(header, 15);

    /// <summary>Columns or cells that only some calls have.</summary>
    public static T[] If<T>(bool condition, params T[] items) => condition ? items : [];

    /// <summary>"orders:0,1;payments:0" in text, and the partitions by topic in JSON.</summary>
    public static Cell Assignment(IEnumerable<TopicPartition> partitions, string none = "-")
    {
        Dictionary<string, List<int>> topics = [];
        foreach (TopicPartition each in partitions.Sorted())
        {
            topics.TryAdd(each.Topic, []);
            topics[each.Topic].Add(each.Partition);
        }

        return new Cell(topics.Count == 0 ? none : string.Join(';', topics.Keys.Select(topic => $"{topic}:{string.Join(',', topics[topic])}")), topics);
    }

    public static long? Find(this Dictionary<TopicPartition, long> offsets, TopicPartition partition) => offsets.TryGetValue(partition, out long offset) ? offset : null;
}
