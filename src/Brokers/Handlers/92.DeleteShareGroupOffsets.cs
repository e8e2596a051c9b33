using Compat.Brokers.Requests;
using Compat.Brokers.Sharing;
using Compat.Coordination.Groups;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>DeleteShareGroupOffsets: deletes an empty share group's state for the named topics.</summary>
internal sealed class DeleteShareGroupOffsetsHandler(GroupCoordinator groups, Func<MetadataImage> image)
    : ApiHandler<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>(DeleteShareGroupOffsetsRequest.UpToV0)
{
    public override async ValueTask<DeleteShareGroupOffsetsResponse?> HandleAsync(DeleteShareGroupOffsetsRequest request, RequestContext context)
    {
        if (!ShareSupport.IsEnabled(image()))
        {
            return request.ErrorResponse(context.ApiVersion, ErrorCode.UnsupportedVersion, ShareSupport.DisabledMessage);
        }

        TopicsImage topics = image().Topics;
        TopicImage?[] known = [.. request.Topics.Select(topic => topics.TryGet(topic.TopicName, out TopicImage? found) ? found : null)];
        ApiError error = await groups.DeleteShareOffsetsAsync(request.GroupId, [.. known.OfType<TopicImage>().DistinctBy(topic => topic.Id)]);
        return error.IsError ? request.ErrorResponse(context.ApiVersion, error.Code, error.Message) : new DeleteShareGroupOffsetsResponse
        {
            Responses =
            [
                .. request.Topics.Zip(known, (topic, found) => new DeleteShareGroupOffsetsResponse.DeleteShareGroupOffsetsResponseTopic
                {
                    TopicName = topic.TopicName,
                    TopicId = found?.Id ?? Uuid.Zero,
                    ErrorCode = found is null ? ErrorCode.UnknownTopicOrPartition : ErrorCode.None,
                    ErrorMessage = found is null ? ErrorCode.UnknownTopicOrPartition.Message() : null,
                }),
            ],
        };
    }
}
