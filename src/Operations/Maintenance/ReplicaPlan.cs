using Compat.Client.Admin;
using Compat.Wire;

namespace Compat.Operations.Maintenance;

/// <summary>A partition and the replicas that it should have. The first one is its preferred leader.</summary>
internal sealed class Placement(PartitionLayout present)
{
    public PartitionLayout Present => present;

    public TopicPartition Partition => present.Partition;

    public List<int> Replicas { get; } = [.. present.Target];

    public bool IsChanged => !Replicas.SequenceEqual(present.Target);

    /// <summary>The brokers that have to copy the partition.</summary>
    public IEnumerable<int> Added => Replicas.Except(present.Replicas.Except(present.Adding));
}

/// <summary>Chooses brokers for replicas. It sends nothing, and the same layout always gives the same plan.</summary>
/// <param name="layout">The cluster. A reassignment in progress counts as finished.</param>
/// <param name="receivers">The brokers that may get replicas.</param>
internal sealed class ReplicaPlan(ClusterLayout layout, IReadOnlyList<BrokerLayout> receivers)
{
    private readonly List<Placement> _placements = [.. layout.Partitions.Select(partition => new Placement(partition))];
    private readonly Dictionary<int, string?> _racks = layout.Brokers.ToDictionary(broker => broker.Id, broker => broker.Rack);

    public IReadOnlyList<Placement> Placements => _placements;

    public List<Placement> Changes => _placements.FindAll(placement => placement.IsChanged);

    /// <summary>Evens out the replicas and then the preferred leaders, within each topic and in total. Each move reduces a difference of two or more.</summary>
    public void Balance()
    {
        int[] brokers = [.. receivers.Select(broker => broker.Id)];
        new Levelling(_placements, brokers, placement => placement.Replicas, TryMoveReplica).Run();
        new Levelling(_placements, brokers, placement => placement.Replicas.Take(1), TryMoveLeader).Run();
    }

    /// <summary>Replaces the replicas of some brokers.</summary>
    /// <exception cref="MaintenanceException">Too few brokers remain.</exception>
    public void Empty(IReadOnlyCollection<int> brokers)
    {
        var load = new BrokerLoad(_placements, placement => placement.Replicas);
        foreach (Placement placement in _placements)
        {
            foreach (int leaving in placement.Replicas.FindAll(brokers.Contains))
            {
                int index = placement.Replicas.IndexOf(leaving);
                placement.Replicas.RemoveAt(index);
                int chosen = Choose(placement, load, brokers) ?? throw new MaintenanceException(
                    $"{placement.Partition} has {placement.Replicas.Count + 1} replicas, and too few brokers remain for them. "
                    + "Start another broker first, or give the topic fewer replicas.");
                placement.Replicas.Insert(index, chosen);
            }
        }
    }

    /// <summary>Gives topics other numbers of replicas.</summary>
    /// <exception cref="MaintenanceException">Too few brokers run.</exception>
    public void Resize(IReadOnlyDictionary<string, int> factors)
    {
        var load = new BrokerLoad(_placements, placement => placement.Replicas);
        foreach (Placement placement in _placements.Where(placement => factors.ContainsKey(placement.Partition.Topic)))
        {
            string topic = placement.Partition.Topic;
            while (placement.Replicas.Count < factors[topic])
            {
                placement.Replicas.Add(Choose(placement, load, excluded: [])
                    ?? throw new MaintenanceException($"{topic} needs {factors[topic]} replicas, and fewer brokers can take one. Start the others first."));
            }

            while (placement.Replicas.Count > factors[topic])
            {
                int dropped = placement.Replicas
                    .OrderBy(placement.Present.Isr.Contains)
                    .ThenBy(broker => broker == placement.Replicas[0])
                    .ThenByDescending(broker => CountRacks(placement.Replicas.Except([broker])))
                    .ThenByDescending(load.InTotal)
                    .First();
                placement.Replicas.Remove(dropped);
                load.Add(topic, dropped, -1);
            }
        }
    }

    private static bool TryMoveLeader(Placement placement, int from, int to)
    {
        if (placement.Replicas[0] != from || !placement.Replicas.Contains(to))
        {
            return false;
        }

        placement.Replicas[placement.Replicas.IndexOf(to)] = from;
        placement.Replicas[0] = to;
        return true;
    }

    private bool TryMoveReplica(Placement placement, int from, int to)
    {
        List<int> replicas = placement.Replicas;
        if (!replicas.Contains(from) || replicas.Contains(to) || CountRacks(replicas.Except([from]).Append(to)) < CountRacks(replicas))
        {
            return false;
        }

        replicas[replicas.IndexOf(from)] = to;
        return true;
    }

    /// <summary>Prefers a new rack, then the broker with the least of the topic, then the one with the least in total.</summary>
    private int? Choose(Placement placement, BrokerLoad load, IReadOnlyCollection<int> excluded)
    {
        string topic = placement.Partition.Topic;
        int? chosen = receivers.Select(broker => broker.Id)
            .Where(broker => !placement.Replicas.Contains(broker) && !excluded.Contains(broker))
            .OrderByDescending(broker => CountRacks(placement.Replicas.Append(broker)))
            .ThenBy(broker => load.InTopic(topic, broker))
            .ThenBy(load.InTotal)
            .Cast<int?>()
            .FirstOrDefault();
        if (chosen is { } id)
        {
            load.Add(topic, id, 1);
        }

        return chosen;
    }

    private int CountRacks(IEnumerable<int> brokers) => brokers.Select(broker => _racks.GetValueOrDefault(broker)).Distinct().Count();
}
