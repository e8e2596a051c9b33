using Compat.Coordination.Runtime;

namespace Compat.Coordination.Groups.Assignors;

/// <summary>
/// Balances members with different subscriptions as far as their topics allow. No member has two partitions more than a member that could take one of them, directly or
/// through a chain of moves.
/// </summary>
internal sealed class MixedShares(AssignmentTable table, int[] loads)
{
    // The partitions of each member by topic. Empty lists are kept.
    private readonly Dictionary<int, List<int>>[] _held = [.. loads.Select(_ => new Dictionary<int, List<int>>())];
    private readonly bool[] _isSettled = new bool[loads.Length];

    /// <summary>Balances the table.</summary>
    public void Balance()
    {
        // Topics with few subscribers come first, because the other topics can then even out the load.
        foreach (int topic in Enumerable.Range(0, table.Topics.Length).OrderBy(topic => table.Topics[topic].Subscribers.Length))
        {
            AssignUnowned(topic);
        }

        var heaviest = new PriorityQueue<int, (int Lightness, int Member)>();
        for (int member = 0; member < loads.Length; member++)
        {
            heaviest.Enqueue(member, (-loads[member], member));
        }

        while (heaviest.TryDequeue(out int member, out (int Lightness, int Member) order))
        {
            if (_isSettled[member] || loads[member] != -order.Lightness)
            {
                continue;
            }

            int taker = Relieve(member);
            if (taker != AssignmentTable.NoOwner)
            {
                heaviest.Enqueue(member, (-loads[member], member));
                heaviest.Enqueue(taker, (-loads[taker], taker));
            }
        }
    }

    private void AssignUnowned(int topic)
    {
        var lightest = new PriorityQueue<int, (int Load, int Member)>(
            table.Topics[topic].Subscribers.Select(member => (member, (loads[member], member))));
        int first = table.Topics[topic].FirstPartition;
        for (int partition = first; partition < first + table.Topics[topic].PartitionCount; partition++)
        {
            int member = table.Owners[partition];
            if (member == AssignmentTable.NoOwner)
            {
                member = lightest.Dequeue();
                table.Owners[partition] = member;
                loads[member]++;
                lightest.Enqueue(member, (loads[member], member));
            }

            _held[member].GetOrAdd(topic).Add(partition);
        }
    }

    /// <summary>
    /// Finds the shortest chain of moves that shifts a partition from the member to one with at least two fewer. If there is none, all reachable members are final,
    /// because all heavier members are already settled.
    /// </summary>
    /// <returns>The member that gained a partition.</returns>
    private int Relieve(int heavy)
    {
        var steps = new Dictionary<int, Step> { [heavy] = default };
        var members = new Queue<int>([heavy]);
        var seenTopics = new HashSet<int>();
        while (members.TryDequeue(out int giver))
        {
            foreach ((int topic, List<int> partitions) in _held[giver])
            {
                if (partitions.Count == 0 || !seenTopics.Add(topic))
                {
                    continue;
                }

                int lightest = heavy;
                foreach (int taker in table.Topics[topic].Subscribers)
                {
                    if (!_isSettled[taker] && steps.TryAdd(taker, new Step(giver, topic)))
                    {
                        members.Enqueue(taker);
                        lightest = loads[taker] < loads[lightest] ? taker : lightest;
                    }
                }

                if (loads[lightest] <= loads[heavy] - 2)
                {
                    PassOn(heavy, lightest, steps);
                    return lightest;
                }
            }
        }

        foreach (int member in steps.Keys)
        {
            _isSettled[member] = true;
        }

        return AssignmentTable.NoOwner;
    }

    private void PassOn(int from, int to, Dictionary<int, Step> steps)
    {
        loads[from]--;
        loads[to]++;
        for (int taker = to; taker != from; taker = steps[taker].Giver)
        {
            Step step = steps[taker];
            List<int> partitions = _held[step.Giver][step.Topic];
            int partition = partitions[^1];
            partitions.RemoveAt(partitions.Count - 1);
            table.Owners[partition] = taker;
            _held[taker].GetOrAdd(step.Topic).Add(partition);
        }
    }

    /// <summary>How a member can get a partition.</summary>
    private readonly record struct Step(int Giver, int Topic);
}
