namespace Compat.Coordination.Groups.Streams;

/// <summary>
/// Decides how many active tasks of each subtopology a member gets. Members differ by at most one task, in each subtopology and in total.
/// Only the remainder of each division leaves a choice. These extra tasks are placed as a minimum-cost flow, so that the fewest tasks move.
/// </summary>
internal sealed class TaskQuotas
{
    private const long Unreachable = long.MaxValue;

    private readonly long[][] _costs;

    // For each member, the subtopologies of which it has an extra task.
    private readonly HashSet<int>[] _extras;

    private TaskQuotas(int memberCount, long[][] costs)
    {
        _costs = costs;
        _extras = [.. Enumerable.Range(0, memberCount).Select(_ => new HashSet<int>())];
    }

    /// <summary>The number of tasks, by subtopology and member.</summary>
    /// <param name="taskCounts">The number of tasks of each subtopology.</param>
    /// <param name="memberCount">The number of members, at least 1.</param>
    /// <param name="costs">The cost of an extra task, by subtopology and member.</param>
    public static int[][] Divide(int[] taskCounts, int memberCount, long[][] costs)
    {
        var quotas = new TaskQuotas(memberCount, costs);
        for (int subtopology = 0; subtopology < taskCounts.Length; subtopology++)
        {
            for (int extra = 0; extra < taskCounts[subtopology] % memberCount; extra++)
            {
                quotas.AddExtra(subtopology);
            }
        }

        return [.. taskCounts.Select((count, subtopology) => Array.ConvertAll(quotas._extras, extras => (count / memberCount) + (extras.Contains(subtopology) ? 1 : 0)))];
    }

    /// <summary>Adds a task along the cheapest path to a member with the fewest tasks. Each member on the way takes one task and passes on another.</summary>
    private void AddExtra(int subtopology)
    {
        Step?[] paths = FindCheapestPaths(subtopology);
        Step? step = paths.OfType<Step>().MinBy(path => (_extras[path.Member].Count, path.Cost));
        for (; step is not null; step = step.Previous)
        {
            _extras[step.Member].Add(step.Subtopology);
            if (step.Previous is { } giver)
            {
                _extras[giver.Member].Remove(step.Subtopology);
            }
        }
    }

    /// <summary>The last step of the cheapest path to each member (Bellman-Ford). No cycle is negative, because the placement so far is optimal.</summary>
    private Step?[] FindCheapestPaths(int source)
    {
        var paths = new Step?[_extras.Length];
        Dictionary<int, long> cheapestOffers = new() { [source] = 0 };
        Queue<(int Subtopology, long Cost, Step? Giver)> offers = new([(source, 0, null)]);
        while (offers.TryDequeue(out var offer))
        {
            for (int member = 0; member < paths.Length; member++)
            {
                long cost = offer.Cost + _costs[offer.Subtopology][member];
                if (cost < (paths[member]?.Cost ?? Unreachable) && !_extras[member].Contains(offer.Subtopology))
                {
                    var step = new Step(member, offer.Subtopology, cost, offer.Giver);
                    paths[member] = step;
                    OfferExtras(step);
                }
            }
        }

        return paths;

        void OfferExtras(Step giver)
        {
            foreach (int subtopology in _extras[giver.Member])
            {
                long cost = giver.Cost - _costs[subtopology][giver.Member];
                if (cost < cheapestOffers.GetValueOrDefault(subtopology, Unreachable))
                {
                    cheapestOffers[subtopology] = cost;
                    offers.Enqueue((subtopology, cost, giver));
                }
            }
        }
    }

    /// <summary>A member takes an extra task from the member of the previous step. The cost is that of the whole path.</summary>
    private sealed record Step(int Member, int Subtopology, long Cost, Step? Previous);
}
