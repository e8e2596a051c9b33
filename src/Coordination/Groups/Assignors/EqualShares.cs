using System.Numerics;

namespace Compat.Coordination.Groups.Assignors;

/// <summary>Balances members with equal subscriptions, so that their partition counts differ by at most one. A member loses only its surplus.</summary>
internal sealed class EqualShares(AssignmentTable table, RackMap? racks, int[] loads)
{
    private readonly int[] _missing = new int[loads.Length];

    /// <summary>Balances the table.</summary>
    public void Balance()
    {
        int least = table.Owners.Length / loads.Length;
        int oneMore = table.Owners.Length % loads.Length;

        // The members that own the most get the larger shares, so that fewer partitions are revoked.
        int[] byLoad = [.. Enumerable.Range(0, loads.Length).OrderByDescending(member => loads[member])];
        for (int place = 0; place < byLoad.Length; place++)
        {
            _missing[byLoad[place]] = least + (place < oneMore ? 1 : 0) - loads[byLoad[place]];
        }

        TakeSurplus();
        List<int> free = [];
        for (int partition = 0; partition < table.Owners.Length; partition++)
        {
            if (table.Owners[partition] == AssignmentTable.NoOwner)
            {
                free.Add(partition);
            }
        }

        if (free.Count > 0)
        {
            Share(racks is null ? free : GiveWithinRacks(free, racks));
        }
    }

    private void TakeSurplus()
    {
        var held = new List<int>?[loads.Length];
        for (int partition = 0; partition < table.Owners.Length; partition++)
        {
            int owner = table.Owners[partition];
            if (owner != AssignmentTable.NoOwner && _missing[owner] < 0)
            {
                (held[owner] ??= []).Add(partition);
            }
        }

        for (int member = 0; member < held.Length; member++)
        {
            if (held[member] is not { } partitions)
            {
                continue;
            }

            if (racks is null)
            {
                Take(partitions, member);
                continue;
            }

            int rack = racks.RackOf(member);
            Take([.. partitions.Where(partition => !racks.IsIn(partition, rack))], member);
            Take([.. partitions.Where(partition => racks.IsIn(partition, rack))], member);
        }
    }

    // Each topic loses its part of the surplus, so that a new member gets some of every topic. The highest partitions move, as in Apache Kafka.
    private void Take(List<int> partitions, int member)
    {
        int count = Math.Min(-_missing[member], partitions.Count);
        int seen = 0;
        int taken = 0;
        foreach (int[] ofTopic in ByTopic(partitions))
        {
            seen += ofTopic.Length;
            int due = (int)((long)seen * count / partitions.Count) - taken;
            foreach (int partition in ofTopic.AsSpan(ofTopic.Length - due))
            {
                table.Owners[partition] = AssignmentTable.NoOwner;
            }

            taken += due;
        }

        loads[member] -= count;
        _missing[member] += count;
    }

    private List<int> GiveWithinRacks(List<int> free, RackMap map)
    {
        var takers = new Queue<int>[map.Count];
        for (int rack = 0; rack < takers.Length; rack++)
        {
            takers[rack] = new Queue<int>(Enumerable.Range(0, loads.Length).Where(member => _missing[member] > 0 && map.RackOf(member) == rack));
        }

        var rest = new List<int>();
        foreach (int partition in free)
        {
            int best = -1;
            for (ulong left = map.RacksOf(partition); left != 0; left &= left - 1)
            {
                int rack = BitOperations.TrailingZeroCount(left);
                best = takers[rack].Count > 0 && (best < 0 || takers[rack].Count > takers[best].Count) ? rack : best;
            }

            if (best < 0)
            {
                rest.Add(partition);
            }
            else
            {
                table.Owners[partition] = NextTaker(takers[best]);
            }
        }

        return rest;
    }

    private void Share(List<int> free)
    {
        var takers = new Queue<int>(Enumerable.Range(0, loads.Length).Where(member => _missing[member] > 0));
        foreach (int[] ofTopic in ByTopic(free))
        {
            // Members take turns, which spreads each topic. Sorting the turns gives each member adjacent partitions.
            int[] owners = [.. ofTopic.Select(_ => NextTaker(takers))];
            Array.Sort(owners);
            for (int index = 0; index < owners.Length; index++)
            {
                table.Owners[ofTopic[index]] = owners[index];
            }
        }
    }

    private int NextTaker(Queue<int> takers)
    {
        int member = takers.Dequeue();
        loads[member]++;
        if (--_missing[member] > 0)
        {
            takers.Enqueue(member);
        }

        return member;
    }

    /// <summary>Splits an ascending list of partitions at the boundaries of topics.</summary>
    private IEnumerable<int[]> ByTopic(List<int> partitions)
    {
        int topic = 0;
        for (int start = 0, end = 0; start < partitions.Count; start = end)
        {
            while (EndOf(topic) <= partitions[start])
            {
                topic++;
            }

            while (end < partitions.Count && partitions[end] < EndOf(topic))
            {
                end++;
            }

            yield return [.. partitions.GetRange(start, end - start)];
        }

        int EndOf(int place) => table.Topics[place].FirstPartition + table.Topics[place].PartitionCount;
    }
}
