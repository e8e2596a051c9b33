using Compat.Coordination.Groups.Common;
using Compat.Replication.Metadata;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Streams;

/// <summary>Endpoints for interactive queries: the partitions that each member's address serves.</summary>
internal sealed partial class StreamsGroup
{
    // Increases when an endpoint or its tasks change. Members send the last value that they know. Not logged.
    private int _endpointEpoch;

    private List<StreamsGroupHeartbeatResponse.EndpointToPartitions> PartitionsByEndpoint()
    {
        var endpoints = new List<StreamsGroupHeartbeatResponse.EndpointToPartitions>();
        foreach (StreamsMember member in Members)
        {
            if (member.Metadata.UserEndpoint is { } endpoint)
            {
                endpoints.Add(new StreamsGroupHeartbeatResponse.EndpointToPartitions
                {
                    UserEndpoint = new() { Host = endpoint.Host, Port = endpoint.Port },
                    ActivePartitions = PartitionsOf(member, isActive: true),
                    StandbyPartitions = PartitionsOf(member, isActive: false),
                });
            }
        }

        return endpoints;
    }

    private List<StreamsGroupHeartbeatResponse.TopicPartition> PartitionsOf(StreamsMember member, bool isActive)
    {
        var partitions = new List<StreamsGroupHeartbeatResponse.TopicPartition>();
        foreach (PartitionSet<TaskKey>.Entry tasks in member.Holding.Assigned)
        {
            if ((tasks.Key.Role == TaskRole.Active) != isActive || _configured?.Find(tasks.Key.Subtopology) is not { } subtopology)
            {
                continue;
            }

            foreach (string name in subtopology.Topics)
            {
                // The topics of a subtopology may have different partition counts.
                int count = _image!.Topics.TryGet(name, out TopicImage? topic) ? topic.Partitions.Length : 0;
                List<int> read = [.. tasks.Partitions.Where(partition => partition < count)];
                if (read.Count > 0)
                {
                    partitions.Add(new StreamsGroupHeartbeatResponse.TopicPartition { Topic = name, Partitions = read });
                }
            }
        }

        return partitions;
    }
}
