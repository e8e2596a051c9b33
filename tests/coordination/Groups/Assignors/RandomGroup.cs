using Compat.Coordination.Groups.Assignors;
using Compat.Coordination.Groups.Common;
using Compat.Wire;

namespace Compat.Coordination.Tests.Groups.Assignors;

/// <summary>A group whose members, topics and replicas change at random, and what its assignor makes of it.</summary>
internal sealed class RandomGroup(Random random, IPartitionAssignor assignor, bool hasEqualSubscriptions, bool hasRacks)
{
    private static readonly string[] Racks = ["a", "b", "c", "d"];

    private readonly Dictionary<string, MemberSpec> _members = [];
    private int _nextMember;

    public TestTopics Topics { get; } = new();

    public IReadOnlyCollection<MemberSpec> Members => _members.Values;

    public void Change()
    {
        int topicChanges = random.Next(0, 2) + (Topics.Ids.Count == 0 ? 3 : 0);
        for (int change = 0; change < topicChanges; change++)
        {
            ChangeTopics();
        }

        int memberChanges = random.Next(1, 4);
        for (int change = 0; change < memberChanges; change++)
        {
            if (_members.Count > 1 && random.Next(5) < 2)
            {
                _members.Remove(_members.Keys.ElementAt(random.Next(_members.Count)));
            }
            else
            {
                Join();
            }
        }

        Uuid[] all = [.. Topics.Ids];
        foreach (MemberSpec member in _members.Values.ToArray())
        {
            if (hasEqualSubscriptions)
            {
                _members[member.MemberId] = member with { SubscribedTopicIds = all };
            }
        }
    }

    /// <summary>Has the group assigned, with its members in any order, and takes the result over.</summary>
    public Dictionary<string, PartitionSet<Uuid>> Assign()
    {
        MemberSpec[] shuffled = [.. _members.Values];
        random.Shuffle(shuffled);
        Dictionary<string, PartitionSet<Uuid>> assignment = assignor.Assign(shuffled, Topics);
        foreach (MemberSpec member in shuffled)
        {
            _members[member.MemberId] = member with { Assigned = assignment[member.MemberId] };
        }

        return assignment;
    }

    private void ChangeTopics()
    {
        string[] ReplicaRacks(int partition) => hasRacks ? random.GetItems(Racks, random.Next(1, 3)) : [];
        if (Topics.Ids.Count > 2 && random.Next(4) == 0)
        {
            Topics.Remove(Topics.Ids.ElementAt(random.Next(Topics.Ids.Count)));
        }
        else if (Topics.Ids.Count > 2 && random.Next(2) == 0)
        {
            Uuid topic = Topics.Ids.ElementAt(random.Next(Topics.Ids.Count));
            Topics.Set(topic, Topics.PartitionCount(topic) + random.Next(3), ReplicaRacks);
        }
        else
        {
            Topics.Set(Uuid.Create(random), random.Next(1, 12), ReplicaRacks);
        }
    }

    private void Join()
    {
        string id = $"{random.Next(1000)}-{_nextMember++}";
        Uuid[] topics = [.. Topics.Ids.Where(_ => random.Next(2) == 0)];
        _members.Add(id, new MemberSpec(
            id,
            random.Next(4) == 0 ? $"i{id}" : null,
            hasRacks && random.Next(10) > 0 ? Racks[random.Next(Racks.Length)] : null,
            topics,
            PartitionSet<Uuid>.Empty));
    }
}
