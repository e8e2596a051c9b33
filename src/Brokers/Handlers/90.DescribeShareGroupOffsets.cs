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

/// <summary>DescribeShareGroupOffsets, v0-1: from which offset share groups read. v1 tells how many records they still have before them.</summary>
public sealed class DescribeShareGroupOffsetsHandler : ApiHandler<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse>
{
    private const short LagVersion = 1;

    private readonly GroupCoordinator _groups;
    private readonly Func<MetadataImage> _image;
    private readonly LogEnds _ends;

    internal DescribeShareGroupOffsetsHandler(GroupCoordinator groups, Func<MetadataImage> image, LogEnds ends)
    {
        _groups = groups;
        _image = image;
        _ends = ends;
    }

    /// <inheritdoc/>
    public override async ValueTask<DescribeShareGroupOffsetsResponse?> HandleAsync(DescribeShareGroupOffsetsRequest request, RequestContext context) =>
        new() { Groups = [.. await Task.WhenAll(request.Groups.Select(group => DescribeAsync(group, context.ApiVersion >= LagVersion)))] };

    private async Task<GroupResponse> DescribeAsync(GroupRequest group, bool withLag)
    {
        if (!ShareSupport.IsEnabled(_image()))
        {
            return new GroupResponse { GroupId = group.GroupId, ErrorCode = ErrorCode.UnsupportedVersion, ErrorMessage = ShareSupport.DisabledMessage };
        }

        TopicsImage topics = _image().Topics;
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
                answer.Topics.Add(new TopicResponse
                {
                    TopicName = topic.TopicName,
                    Partitions = topic.Partitions.ConvertAll(partition => Failed(partition, ErrorCode.UnknownTopicOrPartition)),
                });
            }
        }

        (ApiError error, List<(SharePartitionId Id, ShareStateAnswer State)> partitions) =
            await _groups.DescribeShareOffsetsAsync(group.GroupId, group.Topics is null ? null : wanted);
        answer.ErrorCode = error.Code;
        answer.ErrorMessage = error.Message;
        IReadOnlyDictionary<TopicPartition, long> ends = withLag ? await _ends.FindAsync(partitions.Select(each => (each.Id.TopicId, each.Id.Partition))) : new Dictionary<TopicPartition, long>();
        foreach (IGrouping<Uuid, (SharePartitionId Id, ShareStateAnswer State)> topic in partitions.GroupBy(each => each.Id.TopicId))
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

    private static PartitionResponse Failed(int partition, ErrorCode error) =>
        new() { PartitionIndex = partition, StartOffset = -1, ErrorCode = error, ErrorMessage = error.Message() };

    private static PartitionResponse Describe(int partition, ShareStateAnswer state, long end) => state.ErrorCode != ErrorCode.None
        ? Failed(partition, state.ErrorCode)
        : new PartitionResponse
        {
            PartitionIndex = partition,
            StartOffset = state.StartOffset,
            LeaderEpoch = state.LeaderEpoch,

            // Unknown before the group has read, and when it begins behind the end.
            Lag = state.StartOffset < 0 || end < state.StartOffset || state.DeliveryCompleteCount < 0 ? -1 : end - state.StartOffset - state.DeliveryCompleteCount,
        };
}
