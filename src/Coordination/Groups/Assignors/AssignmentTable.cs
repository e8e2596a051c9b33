using System.Collections.Immutable;
using Compat.Coordination.Groups.Common;
using Compat.Wire;

namespace Compat.Coordination.Groups.Assignors;

/// <summary>
/// An assignment under construction. Members, topics and partitions are indexes, and each partition has an owner. It starts with the current assignments that are still
/// valid. Members and topics are sorted, so the result does not depend on the input order.
/// </summary>
internal sealed class AssignmentTable
{
    /// <summary>The owner of an unassigned partition.</summary>
    public const int NoOwner = -1;

    private readonly Dictionary<Uuid, int> _topicIndexes = [];

    public AssignmentTable(IReadOnlyCollection<MemberSpec> group, ITopicDescriptions topics)
    {
        Members = InOrder(group);
        var subscriptions = new Subscriptions(Members);
        HasEqualSubscriptions = subscriptions.AreEqual;
        Topics = [.. subscriptions.TopicIds.Select(id => new Topic(id, topics.PartitionCount(id))).Where(topic => topic.PartitionCount > 0)];
        int first = 0;
        for (int index = 0; index < Topics.Length; index++)
        {
            _topicIndexes.Add(Topics[index].Id, index);
            Topics[index].FirstPartition = first;
            Topics[index].Subscribers = subscriptions.SubscribersOf(Topics[index].Id);
            first += Topics[index].PartitionCount;
        }

        Owners = new int[first];
        Array.Fill(Owners, NoOwner);
        KeepCurrentOwners(subscriptions);
    }

    /// <summary>The members: static ones by instance id, then the others by member id.</summary>
    public MemberSpec[] Members { get; }

    /// <summary>The subscribed topics that have partitions, by id.</summary>
    public Topic[] Topics { get; }

    /// <summary>The member index of each partition's owner. The partitions of a topic are adjacent.</summary>
    public int[] Owners { get; }

    /// <summary>Whether all members read the same topics.</summary>
    public bool HasEqualSubscriptions { get; }

    /// <summary>The number of partitions of each member.</summary>
    public int[] Loads()
    {
        int[] loads = new int[Members.Length];
        foreach (int owner in Owners)
        {
            if (owner != NoOwner)
            {
                loads[owner]++;
            }
        }

        return loads;
    }

    /// <summary>Converts the table to an assignment. Every partition must have an owner.</summary>
    public Dictionary<string, PartitionSet<Uuid>> ToAssignment()
    {
        var entries = new ImmutableArray<PartitionSet<Uuid>.Entry>.Builder?[Members.Length];
        var ofTopic = new ImmutableArray<int>.Builder?[Members.Length];
        var owners = new List<int>();
        foreach (Topic topic in Topics)
        {
            for (int partition = 0; partition < topic.PartitionCount; partition++)
            {
                int owner = Owners[topic.FirstPartition + partition];
                ImmutableArray<int>.Builder partitions = ofTopic[owner] ??= ImmutableArray.CreateBuilder<int>();
                if (partitions.Count == 0)
                {
                    owners.Add(owner);
                }

                partitions.Add(partition);
            }

            foreach (int owner in owners)
            {
                (entries[owner] ??= ImmutableArray.CreateBuilder<PartitionSet<Uuid>.Entry>()).Add(new(topic.Id, ofTopic[owner]!.DrainToImmutable()));
            }

            owners.Clear();
        }

        var members = new Dictionary<string, PartitionSet<Uuid>>(Members.Length, StringComparer.Ordinal);
        for (int index = 0; index < Members.Length; index++)
        {
            PartitionSet<Uuid> assigned = PartitionSet<Uuid>.FromOrdered(entries[index]?.DrainToImmutable() ?? []);
            members.Add(Members[index].MemberId, assigned.Equals(Members[index].Assigned) ? Members[index].Assigned : assigned);
        }

        return members;
    }

    private static MemberSpec[] InOrder(IReadOnlyCollection<MemberSpec> members)
    {
        MemberSpec[] ordered = [.. members];
        Array.Sort(ordered, static (left, right) =>
        {
            int order = (left.InstanceId is null).CompareTo(right.InstanceId is null);
            order = order != 0 ? order : string.CompareOrdinal(left.InstanceId, right.InstanceId);
            return order != 0 ? order : string.CompareOrdinal(left.MemberId, right.MemberId);
        });
        return ordered;
    }

    private void KeepCurrentOwners(Subscriptions subscriptions)
    {
        for (int member = 0; member < Members.Length; member++)
        {
            foreach (PartitionSet<Uuid>.Entry entry in Members[member].Assigned)
            {
                if (!_topicIndexes.TryGetValue(entry.Key, out int place) || !subscriptions.Contains(member, entry.Key))
                {
                    continue;
                }

                foreach (int partition in entry.Partitions)
                {
                    if (partition < Topics[place].PartitionCount && Owners[Topics[place].FirstPartition + partition] == NoOwner)
                    {
                        Owners[Topics[place].FirstPartition + partition] = member;
                    }
                }
            }
        }
    }

    /// <summary>A topic of the table.</summary>
    /// <param name="id">Its id.</param>
    /// <param name="partitionCount">Its partitions.</param>
    internal sealed class Topic(Uuid id, int partitionCount)
    {
        /// <summary>The topic's id.</summary>
        public Uuid Id { get; } = id;

        /// <summary>Its partitions.</summary>
        public int PartitionCount { get; } = partitionCount;

        /// <summary>The index of partition 0 in the table.</summary>
        public int FirstPartition { get; set; }

        /// <summary>The indexes of its subscribers, in ascending order.</summary>
        public int[] Subscribers { get; set; } = [];
    }
}
