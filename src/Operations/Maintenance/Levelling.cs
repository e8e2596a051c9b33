namespace Compat.Operations.Maintenance;

/// <summary>How many replicas or leaderships each broker has.</summary>
internal sealed class BrokerLoad
{
    private readonly Dictionary<int, int> _inTotal = [];
    private readonly Dictionary<string, Dictionary<int, int>> _byTopic = [];

    public BrokerLoad(IEnumerable<Placement> placements, Func<Placement, IEnumerable<int>> holdersOf)
    {
        foreach (Placement placement in placements)
        {
            _byTopic.TryAdd(placement.Partition.Topic, []);
            foreach (int broker in holdersOf(placement))
            {
                Add(placement.Partition.Topic, broker, 1);
            }
        }
    }

    public int InTotal(int broker) => _inTotal.GetValueOrDefault(broker);

    public int InTopic(string topic, int broker) => _byTopic[topic].GetValueOrDefault(broker);

    public void Add(string topic, int broker, int count)
    {
        _inTotal[broker] = InTotal(broker) + count;
        _byTopic[topic][broker] = InTopic(topic, broker) + count;
    }
}

/// <summary>
/// Moves replicas or leaderships from the brokers with the most to those with the least. Each topic comes first, because the total alone
/// would be met by moving the many empty partitions of an internal topic.
/// </summary>
/// <param name="placements">The partitions.</param>
/// <param name="brokers">The brokers that give and take.</param>
/// <param name="holdersOf">The brokers that have the thing for a partition.</param>
/// <param name="tryMove">Moves it from one broker to another, if the partition allows that.</param>
internal sealed class Levelling(List<Placement> placements, int[] brokers, Func<Placement, IEnumerable<int>> holdersOf, Func<Placement, int, int, bool> tryMove)
{
    private readonly BrokerLoad _load = new(placements, holdersOf);

    /// <summary>Ends when no single move evens out a topic, or the total without harm to a topic.</summary>
    public void Run()
    {
        List<List<Placement>> topics = [.. placements.GroupBy(placement => placement.Partition.Topic).Select(topic => topic.ToList())];
        int moves;
        do
        {
            moves = topics.Sum(topic => Level(topic, broker => _load.InTopic(topic[0].Partition.Topic, broker)));
            moves += Level(placements, _load.InTotal);
        }
        while (moves > 0);
    }

    private int Level(List<Placement> group, Func<int, int> countOf)
    {
        // How far each pair of brokers has searched the group. Starting again for each move would take quadratic time.
        Dictionary<(int From, int To), int> searched = [];
        int moves = 0;
        while (FindUnevenPairs(countOf).Any(pair => TryMove(group, pair, searched)))
        {
            moves++;
        }

        return moves;
    }

    private IEnumerable<(int From, int To)> FindUnevenPairs(Func<int, int> countOf)
    {
        int[] byCount = [.. brokers.OrderBy(countOf).ThenBy(_load.InTotal)];
        return
            from giver in Enumerable.Reverse(byCount)
            from taker in byCount.TakeWhile(taker => countOf(giver) - countOf(taker) > 1)
            select (giver, taker);
    }

    private bool TryMove(List<Placement> group, (int From, int To) pair, Dictionary<(int From, int To), int> searched)
    {
        for (int index = searched.GetValueOrDefault(pair); index < group.Count; index++)
        {
            string topic = group[index].Partition.Topic;
            if (_load.InTopic(topic, pair.From) > _load.InTopic(topic, pair.To) && tryMove(group[index], pair.From, pair.To))
            {
                _load.Add(topic, pair.From, -1);
                _load.Add(topic, pair.To, 1);
                searched[pair] = index + 1;
                return true;
            }
        }

        searched[pair] = group.Count;
        return false;
    }
}
