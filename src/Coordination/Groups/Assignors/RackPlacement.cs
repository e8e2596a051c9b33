using System.Numerics;

namespace Compat.Coordination.Groups.Assignors;

/// <summary>
/// Exchanges partitions between members so that as many as possible are read within their rack. Members keep their numbers of partitions, or two that differ
/// by one change them. Each exchange brings at least one partition home; without such a gain nothing moves.
/// </summary>
/// <remarks>A maximum matching by augmenting paths. Members in one rack are interchangeable, so a path leads over racks, and those are few.</remarks>
/// <param name="table">The table.</param>
/// <param name="racks">Its racks.</param>
/// <param name="loads">The partitions that each member has, of these topics and all others.</param>
/// <param name="topics">Topics that have the same readers.</param>
/// <param name="mayChangeLoads">Whether a member may pass a partition to one that has fewer. Not when they read other topics, too: that changes what can be balanced.</param>
internal sealed class RackPlacement(AssignmentTable table, RackMap racks, int[] loads, AssignmentTable.Topic[] topics, bool mayChangeLoads)
{
    private const int Nothing = -1;

    private readonly int[][] _membersOfRack =
        [.. Enumerable.Range(0, racks.Count).Select(rack => topics[0].Subscribers.Where(member => racks.RackOf(member) == rack).ToArray())];

    // Candidates by rack: those with a replica in another rack, too, and those without one here. Stale entries are dropped lazily.
    private readonly Stack<int>?[,] _atHomeElsewhere = new Stack<int>?[racks.Count, racks.Count];
    private readonly Stack<int>[] _strangers = [.. Enumerable.Range(0, racks.Count).Select(_ => new Stack<int>())];

    // The load of the heaviest member for which no way was found that leads through the rack.
    private readonly int[] _closedUpTo = new int[racks.Count];

    /// <summary>Makes all exchanges that bring a gain.</summary>
    public void Improve()
    {
        foreach (int partition in Partitions())
        {
            Register(partition);
        }

        bool hasImproved;
        do
        {
            hasImproved = false;
            Array.Fill(_closedUpTo, Nothing);
            foreach (int partition in Partitions())
            {
                if (racks.RacksOf(partition) != 0 && !racks.IsIn(partition, racks.RackOf(table.Owners[partition])))
                {
                    hasImproved |= TryBringHome(partition);
                }
            }
        }
        while (hasImproved);
    }

    private IEnumerable<int> Partitions() => topics.SelectMany(topic => Enumerable.Range(topic.FirstPartition, topic.PartitionCount));

    private bool TryBringHome(int partition)
    {
        int load = mayChangeLoads ? loads[table.Owners[partition]] : 0;
        int[] entering = new int[racks.Count];
        Array.Fill(entering, Nothing);
        var open = new Queue<int>();
        Enter(racks.RacksOf(partition));
        while (open.TryDequeue(out int rack))
        {
            int lightest = _membersOfRack[rack].MinBy(member => loads[member]);
            if (loads[lightest] < load)
            {
                Exchange(partition, entering, lightest, Nothing);
                return true;
            }

            if (Top(_strangers[rack], rack) is var stranger && stranger != Nothing)
            {
                // The way may have led back to the partition's own rack: then its place is the free one.
                Exchange(partition, entering, table.Owners[stranger], stranger == partition ? Nothing : stranger);
                return true;
            }

            for (int next = 0; next < racks.Count; next++)
            {
                if (IsOpen(next) && _atHomeElsewhere[rack, next] is { } candidates && Top(candidates, rack) is var passing && passing != Nothing)
                {
                    entering[next] = passing;
                    open.Enqueue(next);
                }
            }
        }

        for (int rack = 0; rack < entering.Length; rack++)
        {
            _closedUpTo[rack] = entering[rack] == Nothing ? _closedUpTo[rack] : Math.Max(_closedUpTo[rack], load);
        }

        return false;

        bool IsOpen(int rack) => entering[rack] == Nothing && _closedUpTo[rack] < load && _membersOfRack[rack].Length > 0;

        void Enter(ulong replicas)
        {
            for (; replicas != 0; replicas &= replicas - 1)
            {
                int rack = BitOperations.TrailingZeroCount(replicas);
                if (IsOpen(rack))
                {
                    entering[rack] = partition;
                    open.Enqueue(rack);
                }
            }
        }
    }

    // Backwards from the last rack: each partition takes the place of the one that moved on.
    private void Exchange(int partition, int[] entering, int taker, int displaced)
    {
        int first = table.Owners[partition];
        while (true)
        {
            int moving = entering[racks.RackOf(taker)];
            int giver = table.Owners[moving];
            Move(moving, taker);
            if (moving == partition)
            {
                break;
            }

            taker = giver;
        }

        if (displaced != Nothing)
        {
            Move(displaced, first);
        }
    }

    private void Move(int partition, int member)
    {
        loads[table.Owners[partition]]--;
        loads[member]++;
        table.Owners[partition] = member;
        Register(partition);
    }

    private void Register(int partition)
    {
        int rack = racks.RackOf(table.Owners[partition]);
        if (rack == racks.Count)
        {
            return;
        }

        if (!racks.IsIn(partition, rack))
        {
            _strangers[rack].Push(partition);
            return;
        }

        for (ulong others = racks.RacksOf(partition) & ~(1UL << rack); others != 0; others &= others - 1)
        {
            (_atHomeElsewhere[rack, BitOperations.TrailingZeroCount(others)] ??= new Stack<int>()).Push(partition);
        }
    }

    private int Top(Stack<int> candidates, int rack)
    {
        while (candidates.TryPeek(out int partition))
        {
            if (racks.RackOf(table.Owners[partition]) == rack)
            {
                return partition;
            }

            candidates.Pop();
        }

        return Nothing;
    }
}
