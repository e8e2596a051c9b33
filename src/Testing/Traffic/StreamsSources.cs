using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Testing.Traffic;

/// <summary>Translates the tasks of up to 10,000 streams groups to partitions. Only a member's first heartbeat names the topics.</summary>
internal sealed class StreamsSources
{
    private const int MaxGroups = 10_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, ILookup<string, string>> _topicsBySubtopology = [];

    /// <summary>Notes the topology of an accepted heartbeat, and returns the partitions of the response's active tasks.</summary>
    public HashSet<TopicPartition> Observe(StreamsGroupHeartbeatRequest request, StreamsGroupHeartbeatResponse response)
    {
        lock (_lock)
        {
            if (request.Topology is { } topology && _topicsBySubtopology.Count < MaxGroups)
            {
                var sources =
                    from part in topology.Subtopologies
                    from topic in part.SourceTopics.Concat(part.RepartitionSourceTopics.Select(each => each.Name))
                    select (part.SubtopologyId, Topic: topic);
                _topicsBySubtopology[request.GroupId] = sources.ToLookup(each => each.SubtopologyId, each => each.Topic);
            }

            ILookup<string, string>? topics = _topicsBySubtopology.GetValueOrDefault(request.GroupId);
            return
            [
                .. from tasks in response.ActiveTasks ?? []
                   from topic in topics?[tasks.SubtopologyId] ?? []
                   from partition in tasks.Partitions
                   select new TopicPartition(topic, partition),
            ];
        }
    }
}
