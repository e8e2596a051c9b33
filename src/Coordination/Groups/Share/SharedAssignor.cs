using Compat.Coordination.Groups.Assignors;
using Compat.Coordination.Groups.Common;
using Compat.Wire;

namespace Compat.Coordination.Groups.Share;

/// <summary>
/// Assigns each partition to one member, as evenly as possible. A member that is left without a partition shares one with the fewest readers. Members keep their
/// partitions where the balance allows it.
/// </summary>
internal static class SharedAssignor
{
    /// <summary>The assignor's name in Kafka.</summary>
    public const string Name = "simple";

    /// <summary>Assigns partitions to members.</summary>
    public static IReadOnlyDictionary<string, PartitionSet<Uuid>> Assign(IReadOnlyCollection<MemberSpec> group, ITopicDescriptions topics)
    {
        Dictionary<string, PartitionSet<Uuid>> assignment = new UniformAssignor().Assign(group, topics);
        MemberSpec[] idle = [.. group.Where(member => assignment[member.MemberId].IsEmpty).OrderBy(member => member.MemberId, StringComparer.Ordinal)];
        if (idle.Length == 0)
        {
            return assignment;
        }

        var loads = new PartitionLoads(assignment.Values);
        foreach (MemberSpec member in idle)
        {
            if (loads.TryTakeLeast(member, topics) is { } partition)
            {
                assignment[member.MemberId] = PartitionSet<Uuid>.From([partition]);
            }
        }

        return assignment;
    }

    /// <summary>How many members have each partition.</summary>
    private sealed class PartitionLoads
    {
        private readonly Dictionary<(Uuid TopicId, int Partition), int> _loads = [];
        private readonly Dictionary<IReadOnlyCollection<Uuid>, PriorityQueue<(Uuid TopicId, int Partition), (int Load, int Order)>> _queues = new(ReferenceEqualityComparer.Instance);

        public PartitionLoads(IEnumerable<PartitionSet<Uuid>> assigned)
        {
            foreach ((Uuid, int) partition in assigned.SelectMany(partitions => partitions.Pairs))
            {
                _loads[partition] = LoadOf(partition) + 1;
            }
        }

        /// <summary>Picks the partition with the fewest members. The member's previous partition wins a tie.</summary>
        public (Uuid TopicId, int Partition)? TryTakeLeast(MemberSpec member, ITopicDescriptions topics)
        {
            // Members with the same topics share a queue. A stale priority is corrected when its entry is dequeued.
            if (!_queues.TryGetValue(member.SubscribedTopicIds, out var queue))
            {
                _queues.Add(member.SubscribedTopicIds, queue = new());
                foreach (Uuid topicId in member.SubscribedTopicIds.Order())
                {
                    for (int partition = 0; partition < topics.PartitionCount(topicId); partition++)
                    {
                        queue.Enqueue((topicId, partition), (LoadOf((topicId, partition)), queue.Count));
                    }
                }
            }

            while (queue.TryDequeue(out (Uuid TopicId, int Partition) least, out (int Load, int Order) priority))
            {
                int load = LoadOf(least);
                if (load != priority.Load)
                {
                    queue.Enqueue(least, (load, priority.Order));
                    continue;
                }

                queue.Enqueue(least, priority);
                (Uuid TopicId, int Partition) taken = KeptBy(member, load) ?? least;
                _loads[taken] = LoadOf(taken) + 1;
                return taken;
            }

            return null;
        }

        private (Uuid TopicId, int Partition)? KeptBy(MemberSpec member, int load)
        {
            foreach ((Uuid TopicId, int) partition in member.Assigned.Pairs)
            {
                if (member.SubscribedTopicIds.Contains(partition.TopicId) && _loads.TryGetValue(partition, out int known) && known <= load)
                {
                    return partition;
                }
            }

            return null;
        }

        private int LoadOf((Uuid TopicId, int Partition) partition) => _loads.GetValueOrDefault(partition);
    }
}
