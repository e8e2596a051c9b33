namespace Compat.Coordination.Groups.Assignors;

/// <summary>Divides topics with the same subscribers into one share per subscriber, then assigns the shares. A share is a range of each topic.</summary>
internal sealed class RangeDivision(AssignmentTable table, RackMap? racks, AssignmentTable.Topic[] topics)
{
    private readonly int[] _members = topics[0].Subscribers;

    // The share of each partition, keyed by the topic's partition count.
    private readonly Dictionary<int, int[]> _shares = [];

    /// <summary>Gives the partitions to their members.</summary>
    public void Divide()
    {
        foreach (int partitionCount in topics.Select(topic => topic.PartitionCount).Distinct())
        {
            _shares.Add(partitionCount, Cut(partitionCount, _members.Length));
        }

        int[] readers = FindReaders();
        foreach (AssignmentTable.Topic topic in topics)
        {
            int[] shares = _shares[topic.PartitionCount];
            for (int partition = 0; partition < shares.Length; partition++)
            {
                table.Owners[topic.FirstPartition + partition] = readers[shares[partition]];
            }
        }
    }

    // The first shares get the remainder.
    private static int[] Cut(int partitionCount, int shareCount) =>
    [
        .. Enumerable.Range(0, shareCount).SelectMany(share => Enumerable.Repeat(share, (partitionCount / shareCount) + (share < partitionCount % shareCount ? 1 : 0))),
    ];

    // Static members come first and keep their order. A dynamic member may move ahead to a share in its rack.
    private int[] FindReaders()
    {
        if (CountNearReplicas() is not { } near)
        {
            return _members;
        }

        int[] readers = new int[_members.Length];
        List<int> left = [.. _members];
        for (int share = 0; share < readers.Length; share++)
        {
            readers[share] = table.Members[left[0]].InstanceId is null ? left.MaxBy(member => Near(near, member, share)) : left[0];
            left.Remove(readers[share]);
        }

        return readers;
    }

    private int Near(int[,] near, int member, int share) => racks!.RackOf(member) == racks.Count ? 0 : near[racks.RackOf(member), share];

    // For each rack and share, the partitions that have a replica there.
    private int[,]? CountNearReplicas()
    {
        if (racks is null)
        {
            return null;
        }

        int[,] near = new int[racks.Count, _members.Length];
        foreach ((int partition, int share) in Partitions())
        {
            for (int rack = 0; rack < racks.Count; rack++)
            {
                near[rack, share] += racks.IsIn(partition, rack) ? 1 : 0;
            }
        }

        return near;
    }

    private IEnumerable<(int Partition, int Share)> Partitions() =>
        topics.SelectMany(topic => _shares[topic.PartitionCount].Select((share, partition) => (topic.FirstPartition + partition, share)));
}
