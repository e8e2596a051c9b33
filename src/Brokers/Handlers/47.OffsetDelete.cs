using Compat.Brokers.Requests;
using Compat.Coordination.Groups;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using PartitionResult = Compat.Wire.Messages.OffsetDeleteResponse.OffsetDeleteResponsePartition;

namespace Compat.Brokers.Handlers;

/// <summary>OffsetDelete: deletes a group's offsets for topics that it does not subscribe to (KIP-496).</summary>
internal sealed class OffsetDeleteHandler(GroupCoordinator groups, Func<MetadataImage> image)
    : ApiHandler<OffsetDeleteRequest, OffsetDeleteResponse>(OffsetDeleteRequest.UpToV0)
{
    public override async ValueTask<OffsetDeleteResponse?> HandleAsync(OffsetDeleteRequest request, RequestContext context)
    {
        var response = new OffsetDeleteResponse();
        List<PartitionResult> pending = Sort(request, response);

        // The coordinator is called even if no partition remains, because the error for a missing group takes precedence.
        OffsetDeleteResponse deleted = await groups.DeleteOffsetsAsync(request).ConfigureAwait(false);
        if (deleted.ErrorCode != ErrorCode.None)
        {
            return deleted;
        }

        int next = 0;
        foreach (OffsetDeleteResponse.OffsetDeleteResponseTopic topic in deleted.Topics)
        {
            foreach (PartitionResult partition in topic.Partitions)
            {
                pending[next++].ErrorCode = partition.ErrorCode;
            }
        }

        return response;
    }

    /// <summary>Fails the partitions that do not exist and removes them from the request. Returns the results of the others.</summary>
    private List<PartitionResult> Sort(OffsetDeleteRequest request, OffsetDeleteResponse response)
    {
        TopicsImage topics = image().Topics;
        var pending = new List<PartitionResult>();
        foreach (OffsetDeleteRequest.OffsetDeleteRequestTopic topic in request.Topics)
        {
            topics.TryGet(topic.Name, out TopicImage? found);
            response.AddError(topic, ErrorCode.UnknownTopicOrPartition);
            pending.AddRange(response.Topics[^1].Partitions.Where(partition => found?.Partition(partition.PartitionIndex) is not null));
            topic.Partitions.RemoveAll(partition => found?.Partition(partition.PartitionIndex) is null);
        }

        return pending;
    }
}
