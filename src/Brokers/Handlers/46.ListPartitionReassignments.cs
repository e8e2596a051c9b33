using Compat.Brokers.Cluster;
using Compat.Brokers.Requests;
using Compat.Replication.Metadata;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// ListPartitionReassignments: lists the ongoing reassignments of some or all topics. Unknown topics and other partitions are
/// omitted. The active controller serves it, because a broker's image may not yet have a reassignment that the client has just
/// started.
/// </summary>
internal sealed class ListPartitionReassignmentsHandler(ClusterView cluster)
    : ApiHandler<ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse>(ListPartitionReassignmentsRequest.UpToV0)
{
    public override ValueTask<ListPartitionReassignmentsResponse?> HandleAsync(
        ListPartitionReassignmentsRequest request, RequestContext context)
    {
        TopicsImage topics = cluster.Image.Topics;
        var response = new ListPartitionReassignmentsResponse { ErrorMessage = null };
        if (request.Topics is null)
        {
            foreach (TopicImage topic in topics.ByName.Values)
            {
                Add(response, topic, Enumerable.Range(0, topic.Partitions.Length));
            }
        }
        else
        {
            foreach (ListPartitionReassignmentsRequest.ListPartitionReassignmentsTopics wanted in request.Topics)
            {
                if (topics.TryGet(wanted.Name, out TopicImage? topic))
                {
                    Add(response, topic, wanted.PartitionIndexes);
                }
            }
        }

        return new(response);
    }

    private static void Add(ListPartitionReassignmentsResponse response, TopicImage topic, IEnumerable<int> partitions)
    {
        var described = new ListPartitionReassignmentsResponse.OngoingTopicReassignment { Name = topic.Name };
        foreach (int index in partitions)
        {
            if (topic.Partition(index) is { IsReassigning: true } partition)
            {
                described.Partitions.Add(new ListPartitionReassignmentsResponse.OngoingPartitionReassignment
                {
                    PartitionIndex = index,
                    Replicas = [.. partition.Replicas],
                    AddingReplicas = [.. partition.AddingReplicas],
                    RemovingReplicas = [.. partition.RemovingReplicas],
                });
            }
        }

        if (described.Partitions.Count > 0)
        {
            response.Topics.Add(described);
        }
    }
}
