using Compat.Brokers.Requests;
using Compat.Brokers.Sharing;
using Compat.Coordination.Groups;
using Compat.Coordination.Shares;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// AlterShareGroupOffsets: sets the start offsets of an empty share group. An offset after the log end is reduced to the end,
/// because a group that is ahead of the log looks like one that has lost records.
/// </summary>
internal sealed class AlterShareGroupOffsetsHandler(GroupCoordinator groups, Func<MetadataImage> image, LogEnds logEnds)
    : ApiHandler<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>(AlterShareGroupOffsetsRequest.UpToV0)
{
    public override async ValueTask<AlterShareGroupOffsetsResponse?> HandleAsync(AlterShareGroupOffsetsRequest request, RequestContext context)
    {
        if (!ShareSupport.IsEnabled(image()))
        {
            return request.ErrorResponse(context.ApiVersion, ErrorCode.UnsupportedVersion, ShareSupport.DisabledMessage);
        }

        if (request.GroupId.Length == 0)
        {
            return request.ErrorResponse(context.ApiVersion, ErrorCode.InvalidGroupId, ErrorCode.InvalidGroupId.Message());
        }

        TopicsImage topics = image().Topics;
        var offsets = new List<(Uuid TopicId, int Partition, long StartOffset)>();
        foreach (AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic topic in request.Topics)
        {
            if (topics.TryGet(topic.TopicName, out TopicImage? known))
            {
                offsets.AddRange(topic.Partitions
                    .Where(partition => partition.StartOffset >= 0 && known.Partition(partition.PartitionIndex) is not null)
                    .DistinctBy(partition => partition.PartitionIndex)
                    .Select(partition => (known.Id, partition.PartitionIndex, partition.StartOffset)));
            }
        }

        IReadOnlyDictionary<TopicPartition, long> ends = await logEnds.FindAsync(offsets.Select(each => (each.TopicId, each.Partition)));
        offsets = offsets.ConvertAll(each => each with
        {
            StartOffset = Math.Min(each.StartOffset, topics.TryGet(each.TopicId, out TopicImage? topic) ? ends.GetValueOrDefault(new TopicPartition(topic.Name, each.Partition), long.MaxValue) : long.MaxValue),
        });
        (ApiError error, List<(SharePartitionId Id, ShareStateResult State)> partitions) = await groups.AlterShareOffsetsAsync(request.GroupId, offsets);
        return error.IsError
            ? request.ErrorResponse(context.ApiVersion, error.Code, error.Message)
            : Answer(request, topics, partitions.ToDictionary(each => (each.Id.TopicId, each.Id.Partition), each => each.State));
    }

    private static AlterShareGroupOffsetsResponse Answer(
        AlterShareGroupOffsetsRequest request, TopicsImage topics, Dictionary<(Uuid TopicId, int Partition), ShareStateResult> altered)
    {
        var response = new AlterShareGroupOffsetsResponse();
        foreach (AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic topic in request.Topics)
        {
            Uuid topicId = topics.TryGet(topic.TopicName, out TopicImage? known) ? known.Id : Uuid.Zero;
            response.Responses.Add(new() { TopicName = topic.TopicName, TopicId = topicId });
            foreach (AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition partition in topic.Partitions)
            {
                ErrorCode missing = partition.StartOffset < 0 ? ErrorCode.InvalidRequest : ErrorCode.UnknownTopicOrPartition;
                ErrorCode error = altered.TryGetValue((topicId, partition.PartitionIndex), out ShareStateResult? state) ? state.ErrorCode : missing;
                response.Responses[^1].AddError(partition, error, error == ErrorCode.None ? null : error.Message());
            }
        }

        return response;
    }
}
