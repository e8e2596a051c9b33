using Compat.Brokers.Requests;
using Compat.Brokers.Sharing;
using Compat.Coordination.Groups;
using Compat.Coordination.Shares;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using GroupRequest = Compat.Wire.Messages.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
using GroupResponse = Compat.Wire.Messages.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup;
using PartitionResponse = Compat.Wire.Messages.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition;
using TopicResponse = Compat.Wire.Messages.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseTopic;

namespace Compat.Brokers.Handlers;

/// <summary>DescribeShareGroupOffsets: returns the start offsets of share groups. v1 adds the lag.</summary>
internal sealed class DescribeShareGroupOffsetsHandler(GroupCoordinator groups, Func<MetadataImage> image, LogEnds logEnds)
    : ApiHandler<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse>(DescribeShareGroupOffsetsRequest.UpToV1)
{
    private const short LagVersion = 1;

    public override async ValueTask<DescribeShareGroupOffsetsResponse?> HandleAsync(DescribeShareGroupOffsetsRequest request, RequestContext context) =>
        new() { Groups = [.. await Task.WhenAll(request.Groups.Select(group => DescribeAsync(group, context.ApiVersion >= LagVersion)))] };

    internal async Task<GroupResponse> DescribeAsync(GroupRequest group, bool withLag)
    {
        if (!ShareSupport.IsEnabled(image()))
        {
            return new GroupResponse { GroupId = group.GroupId, ErrorCode = ErrorCode.UnsupportedVersion, ErrorMessage = ShareSupport.DisabledMessage };
        }

        TopicsImage topics = image().Topics;
        var wanted = new List<(Uuid TopicId, int Partition)>();
        var answer = new GroupResponse { GroupId = group.GroupId };
        foreach (DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic topic in group.Topics ?? [])
        {
            if (topics.TryGet(topic.TopicName, out TopicImage? known))
            {
                wanted.AddRange(topic.Partitions.Select(partition => (known.Id, partition)));
            }
            else
            {
                answer.AddError(topic, ErrorCode.UnknownTopicOrPartition, ErrorCode.UnknownTopicOrPartition.Message());
            }
        }

        (ApiError error, List<(SharePartitionId Id, ShareStateResult State)> partitions) =
            await groups.DescribeShareOffsetsAsync(group.GroupId, group.Topics is null ? null : wanted);
        answer.ErrorCode = error.Code;
        answer.ErrorMessage = error.Message;
        IReadOnlyDictionary<TopicPartition, long> ends = withLag ? await logEnds.FindAsync(partitions.Select(each => (each.Id.TopicId, each.Id.Partition))) : new Dictionary<TopicPartition, long>();
        foreach (IGrouping<Uuid, (SharePartitionId Id, ShareStateResult State)> topic in partitions.GroupBy(each => each.Id.TopicId))
        {
            if (topics.TryGet(topic.Key, out TopicImage? known))
            {
                answer.Topics.Add(new TopicResponse
                {
                    TopicName = known.Name,
                    TopicId = topic.Key,
                    Partitions = [.. topic.Select(each => Describe(each.Id.Partition, each.State, ends.GetValueOrDefault(new TopicPartition(known.Name, each.Id.Partition), -1)))],
                });
            }
        }

        return answer;
    }

    private static PartitionResponse Describe(int partition, ShareStateResult state, long end) => state.ErrorCode != ErrorCode.None
        ? new PartitionResponse { PartitionIndex = partition, StartOffset = -1, ErrorCode = state.ErrorCode, ErrorMessage = state.ErrorCode.Message() }
        : new PartitionResponse
        {
            PartitionIndex = partition,
            StartOffset = state.StartOffset,
            LeaderEpoch = state.LeaderEpoch,

            // The lag is unknown before the group's first read, and if its start offset is after the log end.
            Lag = state.StartOffset < 0 || end < state.StartOffset || state.DeliveryCompleteCount < 0 ? -1 : end - state.StartOffset - state.DeliveryCompleteCount,
        };
}
