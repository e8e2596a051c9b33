using Compat.Simulation.Time;

namespace Compat.Simulation.Clients;

/// <summary>The partitions that the members of a group share: each has one owner in a generation, and goes on where the owner before has committed.</summary>
internal sealed class SharedWork(SimulationContext context)
{
    private readonly Dictionary<(int Generation, int Partition), string> _owners = [];
    private readonly Dictionary<int, (int Generation, byte[] Partitions)> _current = [];
    private readonly HashSet<int> _confirmed = [];

    public const string Group = "workers";

    public IReadOnlyList<CommittedOffset> Offsets { get; } = [.. Enumerable.Range(0, SimulationContext.Partitions).Select(partition => new CommittedOffset(Group, partition))];

    /// <summary>How many generations somebody has worked in.</summary>
    public int Generations => _owners.Keys.Select(key => key.Generation).Distinct().Count();

    /// <summary>Whether members may end: since all is well again, the coordinator has told each that the generation stands in which they share the partitions.</summary>
    public bool IsOver { get; private set; }

    /// <summary>A member begins to work on what it was assigned.</summary>
    /// <exception cref="SimulationException">Another does so in the same generation.</exception>
    public void Begin(int member, string memberId, int generation, byte[] partitions)
    {
        _current[member] = (generation, partitions);

        // The generations of a removed group begin again.
        if (CommittedOffset.MayLoseGroup(context.Plan, Offsets))
        {
            return;
        }

        foreach (byte partition in partitions)
        {
            if (!_owners.TryAdd((generation, partition), memberId) && _owners[(generation, partition)] != memberId)
            {
                throw new SimulationException($"in generation {generation} partition {partition} belongs to {_owners[(generation, partition)]} and to {memberId}");
            }
        }
    }

    /// <summary>The coordinator has told a member that its generation stands.</summary>
    public void Confirm(int member)
    {
        if (context.IsEnding)
        {
            _confirmed.Add(member);
            IsOver |= _confirmed.Count == GroupMember.Members && Missing() is null;
        }
    }

    /// <summary>A member has left, or has to join again.</summary>
    public void End(int member)
    {
        _current.Remove(member);
        _confirmed.Clear();
    }

    /// <summary>What is missing until all members work in one generation on all partitions; null if nothing is.</summary>
    public string? Missing() =>
        _current.Count == GroupMember.Members
        && _current.Values.Select(each => each.Generation).Distinct().Count() == 1
        && _current.Values.Sum(each => each.Partitions.Length) == SimulationContext.Partitions
            ? null
            : $"members work on {string.Join(", ", _current.Select(each => $"{each.Key}: {string.Join('+', each.Value.Partitions)} in generation {each.Value.Generation}"))}";
}
