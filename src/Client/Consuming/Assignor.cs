using Compat.Wire;

namespace Compat.Client.Consuming;

/// <summary>A member of a classic group, as its leader sees it.</summary>
internal sealed record Assignee(string Id, string? InstanceId, HashSet<string> Topics, HashSet<TopicPartition> Owned)
{
    public List<TopicPartition> Assigned { get; } = [];
}

/// <summary>The assignors that Java's and librdkafka's consumers know, by their names in JoinGroup.</summary>
internal static class Assignor
{
    private const string Range = "range";
    private const string RoundRobin = "roundrobin";
    private const string Sticky = "sticky";
    private const string CooperativeSticky = "cooperative-sticky";

    /// <summary>The names for <c>partition.assignment.strategy</c>, which lists Java classes.</summary>
    public static string[] NamesOf(string? classes)
    {
        if (string.IsNullOrEmpty(classes))
        {
            return [Range, CooperativeSticky];
        }

        return [.. classes.Split(',', StringSplitOptions.TrimEntries).Select(NameOf).Distinct()];
    }

    /// <summary>Fills <see cref="Assignee.Assigned"/>. The partitions are sorted, and each has a subscriber.</summary>
    public static void Assign(string name, List<Assignee> members, List<TopicPartition> partitions)
    {
        // Static members come first, so that a restart with a new member id moves nothing.
        members = [.. members.OrderBy(each => each.InstanceId is null).ThenBy(each => each.InstanceId ?? each.Id, StringComparer.Ordinal)];
        switch (name)
        {
            case Range:
                AssignRanges(members, partitions);
                break;
            case RoundRobin:
                AssignInTurn(members, partitions);
                break;
            default:
                AssignSticky(members, partitions, isCooperative: name == CooperativeSticky);
                break;
        }
    }

    private static string NameOf(string name) => name.Replace("org.apache.kafka.clients.consumer.", "", StringComparison.Ordinal) switch
    {
        "RangeAssignor" or Range => Range,
        "RoundRobinAssignor" or RoundRobin => RoundRobin,
        "StickyAssignor" or Sticky => Sticky,
        "CooperativeStickyAssignor" or CooperativeSticky => CooperativeSticky,
        _ => throw new FormatException($"Invalid value {name} for configuration partition.assignment.strategy: "
            + "use RangeAssignor, RoundRobinAssignor, StickyAssignor or CooperativeStickyAssignor"),
    };

    private static void AssignRanges(List<Assignee> members, List<TopicPartition> partitions)
    {
        foreach (IGrouping<string, TopicPartition> topic in partitions.GroupBy(partition => partition.Topic))
        {
            List<Assignee> subscribers = members.FindAll(member => member.Topics.Contains(topic.Key));
            (int share, int extra) = Math.DivRem(topic.Count(), subscribers.Count);
            for (int i = 0; i < subscribers.Count; i++)
            {
                subscribers[i].Assigned.AddRange(topic.Skip((i * share) + Math.Min(i, extra)).Take(i < extra ? share + 1 : share));
            }
        }
    }

    private static void AssignInTurn(List<Assignee> members, List<TopicPartition> partitions)
    {
        int turn = 0;
        foreach (TopicPartition partition in partitions)
        {
            while (!members[turn % members.Count].Topics.Contains(partition.Topic))
            {
                turn++;
            }

            members[turn % members.Count].Assigned.Add(partition);
            turn++;
        }
    }

    private static void AssignSticky(List<Assignee> members, List<TopicPartition> partitions, bool isCooperative)
    {
        List<TopicPartition> free = [];
        foreach (TopicPartition partition in partitions)
        {
            Assignee? owner = members.Find(member => member.Owned.Contains(partition) && member.Topics.Contains(partition.Topic));
            List<TopicPartition> target = owner?.Assigned ?? free;
            target.Add(partition);
        }

        free.ForEach(partition => LeastLoaded(partition).Assigned.Add(partition));
        foreach (Assignee member in members)
        {
            for (int i = member.Assigned.Count - 1; i >= 0; i--)
            {
                Assignee other = LeastLoaded(member.Assigned[i]);
                if (other.Assigned.Count + 1 < member.Assigned.Count)
                {
                    other.Assigned.Add(member.Assigned[i]);
                    member.Assigned.RemoveAt(i);
                }
            }
        }

        if (!isCooperative)
        {
            return;
        }

        // A partition that moves has no owner for one generation. Its previous owner gives it up and starts the next rebalance.
        foreach (Assignee member in members)
        {
            member.Assigned.RemoveAll(partition =>
                !member.Owned.Contains(partition) && members.Exists(other => other.Owned.Contains(partition)));
        }

        Assignee LeastLoaded(TopicPartition partition) =>
            members.Where(member => member.Topics.Contains(partition.Topic)).MinBy(member => member.Assigned.Count)!;
    }
}
