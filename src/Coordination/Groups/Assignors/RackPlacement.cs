using System.Numerics;

namespace Compat.Coordination.Groups.Assignors;

/// <summary>
/// Exchanges partitions between members so that as many as possible are read rack-locally. Members keep their partition counts, except that two members whose counts
/// differ by one may swap them. Each exchange makes at least one more partition rack-local.
/// </summary>
/// <remarks>This is a maximum matching by augmenting paths. Members in one rack are interchangeable, so the paths run over racks, which are few.</remarks>
/// <param name="table">The table.</param>
/// <param name="racks">Its racks.</param>
/// <param name="loads">The partition count of each member, over all topics.</param>
/// <param name="topics">Topics with the same subscribers.</param>
/// <param name="mayChangeLoads">Whether a member may pass a partition to one that has fewer. False if they also read other topics, where that could break the balance.</param>
internal sealed class RackPlacement(AssignmentTable table, RackMap racks, int[] loads, AssignmentTable.Topic[] topics, bool mayChangeLoads)
{
    private const int None = -1;

    private readonly int[][] _membersOfRack =
        [.. Enumerable.Range(0, racks.Count).Select(rack => topics[0].Subscribers.Where(member => racks.RackOf(member) == rack).ToArray())];

    // Candidates by rack: local partitions that also have a replica in another rack, and remote partitions. Stale entries are dropped lazily.
    private readonly Stack<int>?[,] _localElsewhere = new Stack<int>?[racks.Count, racks.Count];
    private readonly Stack<int>[] _remote = [.. Enumerable.Range(0, racks.Count).Select(_ => new Stack<int>())];

    // The highest member load for which no path through the rack was found.
    private readonly int[] _closedUpTo = new int[racks.Count];

    /// <summary>Makes all exchanges that improve rack locality.</summary>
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
            Array.Fill(_closedUpTo, None);
            foreach (int partition in Partitions())
            {
                if (racks.RacksOf(partition) != 0 && !racks.IsIn(partition, racks.RackOf(table.Owners[partition])))
                {
                    hasImproved |= TryMakeLocal(partition);
                }
            }
        }
        while (hasImproved);
    }

    private IEnumerable<int> Partitions() => topics.SelectMany(topic => Enumerable.Range(topic.FirstPartition, topic.PartitionCount));

    private bool TryMakeLocal(int partition)
    {
        int load = mayChangeLoads ? loads[table.Owners[partition]] : 0;
        int[] entering = new int[racks.Count];
        Array.Fill(entering, None);
        var open = new Queue<int>();
        Enter(racks.RacksOf(partition));
        while (open.TryDequeue(out int rack))
        {
            int lightest = _membersOfRack[rack].MinBy(member => loads[member]);
            if (loads[lightest] < load)
            {
                Exchange(partition, entering, lightest, None);
                return true;
            }

            if (Top(_remote[rack], rack) is var remote && remote != None)
            {
                // If the path led back to the partition's own rack, the partition itself vacates the slot.
                Exchange(partition, entering, table.Owners[remote], remote == partition ? None : remote);
                return true;
            }

            for (int next = 0; next < racks.Count; next++)
            {
                if (IsOpen(next) && _localElsewhere[rack, next] is { } candidates && Top(candidates, rack) is var passing && passing != None)
                {
                    entering[next] = passing;
                    open.Enqueue(next);
                }
            }
        }

        for (int rack = 0; rack < entering.Length; rack++)
        {
            _closedUpTo[rack] = entering[rack] == None ? _closedUpTo[rack] : Math.Max(_closedUpTo[rack], load);
        }

        return false;

        bool IsOpen(int rack) => entering[rack] == None && _closedUpTo[rack] < load && _membersOfRack[rack].Length > 0;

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

    // Walks back from the last rack. Each partition takes the slot of the one that moved on.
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

        if (displaced != None)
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
            _remote[rack].Push(partition);
            return;
        }

        for (ulong others = racks.RacksOf(partition) & ~(1UL << rack); others != 0; others &= others - 1)
        {
            (_localElsewhere[rack, BitOperations.TrailingZeroCount(others)] ??= new Stack<int>()).Push(partition);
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

        return None;
    }
}
