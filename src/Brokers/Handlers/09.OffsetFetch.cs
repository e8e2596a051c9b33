using Compat.Brokers.Requests;
using Compat.Coordination.Groups;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using AskedGroup = Compat.Wire.Messages.OffsetFetchRequest.OffsetFetchRequestGroup;
using AskedTopic = Compat.Wire.Messages.OffsetFetchRequest.OffsetFetchRequestTopics;
using FetchedGroup = Compat.Wire.Messages.OffsetFetchResponse.OffsetFetchResponseGroup;
using FetchedTopic = Compat.Wire.Messages.OffsetFetchResponse.OffsetFetchResponseTopics;

namespace Compat.Brokers.Handlers;

/// <summary>
/// OffsetFetch: returns committed offsets. A missing offset or group gives -1 without an error. v2 can request all offsets and
/// has a top-level error. v7 can require stable offsets (KIP-447), v8 takes several groups (KIP-709), and v10 names topics by id.
/// </summary>
/// <remarks>
/// After NOT_COORDINATOR a consumer of librdkafka reads nothing until its next rebalance, so it is disconnected instead. Its consumers ask for
/// stable offsets by default. Its admin client does not, and gets the error.
/// </remarks>
internal sealed class OffsetFetchHandler(GroupCoordinator groups, Func<MetadataImage> image)
    : ApiHandler<OffsetFetchRequest, OffsetFetchResponse>(OffsetFetchRequest.UpToV10)
{
    private const short TopLevelErrorVersion = 2;
    private const short BatchedVersion = 8;
    private const short TopicIdVersion = 10;

    public override async ValueTask<OffsetFetchResponse?> HandleAsync(OffsetFetchRequest request, RequestContext context)
    {
        OffsetFetchResponse response = await FetchAllAsync(request, context).ConfigureAwait(false);
        if (request.RequireStable && context.ClientGets(Departures.DisconnectAtFormerCoordinator)
            && (response.ErrorCode == ErrorCode.NotCoordinator || response.Groups is [{ ErrorCode: ErrorCode.NotCoordinator }]))
        {
            context.CloseConnection("its group has another coordinator, and librdkafka repeats OffsetFetch only after a disconnect");
            return null;
        }

        return response;
    }

    private async ValueTask<OffsetFetchResponse> FetchAllAsync(OffsetFetchRequest request, RequestContext context)
    {
        if (context.ApiVersion < BatchedVersion)
        {
            FetchedGroup fetched = await FetchAsync(Single(request), request.RequireStable, context.ApiVersion).ConfigureAwait(false);
            return fetched.ErrorCode != ErrorCode.None && context.ApiVersion < TopLevelErrorVersion
                ? request.ErrorResponse(context.ApiVersion, fetched.ErrorCode)
                : Flatten(fetched);
        }

        var response = new OffsetFetchResponse();
        var fetching = request.Groups.ConvertAll(group => FetchAsync(group, request.RequireStable, context.ApiVersion));
        foreach (ValueTask<FetchedGroup> group in fetching)
        {
            response.Groups.Add(await group.ConfigureAwait(false));
        }

        return response;
    }

    private static AskedGroup Single(OffsetFetchRequest request) => new()
    {
        GroupId = request.GroupId,
        Topics = request.Topics?.ConvertAll(topic => new AskedTopic { Name = topic.Name, PartitionIndexes = topic.PartitionIndexes }),
    };

    private static OffsetFetchResponse Flatten(FetchedGroup group) => new()
    {
        ErrorCode = group.ErrorCode,
        Topics = group.Topics.ConvertAll(topic => new OffsetFetchResponse.OffsetFetchResponseTopic
        {
            Name = topic.Name,
            Partitions = topic.Partitions.ConvertAll(partition => new OffsetFetchResponse.OffsetFetchResponsePartition
            {
                PartitionIndex = partition.PartitionIndex,
                CommittedOffset = partition.CommittedOffset,
                CommittedLeaderEpoch = partition.CommittedLeaderEpoch,
                Metadata = partition.Metadata,
                ErrorCode = partition.ErrorCode,
            }),
        }),
    };

    private async ValueTask<FetchedGroup> FetchAsync(AskedGroup asked, bool requireStable, short version)
    {
        TopicsImage topics = image().Topics;
        var unknown = new FetchedGroup();
        if (version >= TopicIdVersion && asked.Topics is { } wanted)
        {
            asked.Topics = wanted.FindAll(topic => TryName(topic, topics, unknown));
        }
        else
        {
            // The topic id excludes offsets that were committed for a deleted topic of the same name.
            asked.Topics?.ForEach(topic => topic.TopicId = topics.TryGet(topic.Name, out TopicImage? found) ? found.Id : Uuid.Zero);
        }

        FetchedGroup fetched = await groups.FetchOffsetsAsync(asked, requireStable).ConfigureAwait(false);
        if (fetched.ErrorCode != ErrorCode.None)
        {
            return fetched;
        }

        if (version >= TopicIdVersion && asked.Topics is null)
        {
            // A topic that no longer exists has no id, so it is omitted.
            fetched.Topics.RemoveAll(topic => !TryIdentify(topic, topics));
        }

        fetched.Topics.AddRange(unknown.Topics);
        return fetched;
    }

    private static bool TryName(AskedTopic topic, TopicsImage topics, FetchedGroup unknown)
    {
        if (topics.TryGet(topic.TopicId, out TopicImage? found))
        {
            topic.Name = found.Name;
            return true;
        }

        unknown.AddError(topic, ErrorCode.UnknownTopicId);
        return false;
    }

    private static bool TryIdentify(FetchedTopic topic, TopicsImage topics)
    {
        topic.TopicId = topics.TryGet(topic.Name, out TopicImage? found) ? found.Id : Uuid.Zero;
        return topic.TopicId != Uuid.Zero;
    }
}
