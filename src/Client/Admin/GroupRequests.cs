using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Admin;

/// <summary>Reads the members and offsets of groups of every type. An error of one group is in its <see cref="GroupView.Error"/>, and other failures are thrown.</summary>
public static class GroupRequests
{
    private const int MaxGroupsPerRequest = 500;

    private delegate Task<List<GroupView>> Ask(Destination to, string type, List<string> ids);

    /// <summary>All groups, ordered by id, without members and offsets.</summary>
    /// <param name="client">The client.</param>
    /// <param name="onFailure">Receives each broker that fails, whose groups are then left out. With null, the failure is thrown.</param>
    public static async Task<List<GroupView>> ListGroupViewsAsync(this KafkaClient client, Action<int, KafkaException>? onFailure = null)
    {
        List<ListGroupsResponse.ListedGroup> listed = await AdminRequests.ListGroupsAsync(client, onFailure, default);
        IEnumerable<GroupView> groups = listed.Select(group => WithCoordinator(client, GroupResponses.ToView(group)));
        return [.. groups.OrderBy(group => group.Id, StringComparer.Ordinal)];
    }

    /// <summary>Reads the state and the members of each group, in the given order. A group that is expected to be a consumer group may turn out to be classic.</summary>
    public static async Task<List<GroupView>> DescribeGroupsAsync(this KafkaClient client, List<GroupView> groups)
    {
        Dictionary<string, GroupView> described = await AskCoordinatorsAsync(client, groups, DescribeAsync);
        List<GroupView> others =
        [
            .. described.Values.Where(group => group is { Type: GroupView.Consumer, Error: ErrorCode.GroupIdNotFound or ErrorCode.UnsupportedVersion })
                .Select(group => GroupView.Named(group.Id, GroupView.Classic)),
        ];
        foreach (GroupView classic in (await AskCoordinatorsAsync(client, others, DescribeAsync)).Values)
        {
            // The first error is more specific: "is not a consumer group".
            described[classic.Id] = classic.Error == described[classic.Id].Error ? described[classic.Id] : classic;
        }

        return groups.ConvertAll(group => WithCoordinator(client, described[group.Id]));

        async Task<List<GroupView>> DescribeAsync(Destination to, string type, List<string> ids) => type switch
        {
            GroupView.Consumer => (await client.SendAsync(to, new ConsumerGroupDescribeRequest { GroupIds = ids })).Groups.ConvertAll(GroupResponses.ToView),
            GroupView.Share => (await client.SendAsync(to, new ShareGroupDescribeRequest { GroupIds = ids })).Groups.ConvertAll(GroupResponses.ToView),
            GroupView.Streams => (await client.SendAsync(to, new StreamsGroupDescribeRequest { GroupIds = ids })).Groups.ConvertAll(GroupResponses.ToView),
            _ => (await client.SendAsync(to, new DescribeGroupsRequest { Groups = ids })).Groups.ConvertAll(GroupResponses.ToView),
        };
    }

    /// <summary>Adds the offsets to each group. Only those of share groups have a lag; <see cref="FindOffsetsAsync"/> gives the ends for the others.</summary>
    public static async Task<List<GroupView>> WithOffsetsAsync(this KafkaClient client, List<GroupView> groups)
    {
        Dictionary<string, GroupView> fetched = await AskCoordinatorsAsync(client, groups, FetchAsync);
        return groups.ConvertAll(group => Merge(group, fetched[group.Id]));

        static GroupView Merge(GroupView group, GroupView part) => part.Error == ErrorCode.None
            ? group with { Offsets = part.Offsets }
            : group with { Offsets = part.Offsets, Error = part.Error, ErrorMessage = part.ErrorMessage };

        async Task<List<GroupView>> FetchAsync(Destination to, string type, List<string> ids)
        {
            if (type == GroupView.Share)
            {
                var shares = new DescribeShareGroupOffsetsRequest();
                ids.ForEach(id => shares.Groups.Add(new() { GroupId = id, Topics = null }));
                return (await client.SendAsync(to, shares)).Groups.ConvertAll(GroupResponses.ToView);
            }

            // The groups that an old broker leaves out are asked again.
            return await OffsetRequests.FetchCommitsAsync(client, to, ids, default);
        }
    }

    /// <summary>The offsets for a timestamp. It leaves out a partition that fails or has no such offset, and does not wait for one without a leader.</summary>
    public static async Task<Dictionary<TopicPartition, long>> FindOffsetsAsync(this KafkaClient client, IReadOnlyCollection<TopicPartition> partitions, long timestamp)
    {
        Dictionary<string, TopicMetadata> topics = await client.RetryAsync(() => client.TopicsOnceAsync(partitions, default));
        Dictionary<TopicPartition, long> offsets = [];
        foreach (PartitionResult<ListOffsetsResponse.ListOffsetsPartitionResponse> result in
            (await client.ListOffsetsAsync(partitions.Where(each => topics[each.Topic].LeaderOf(each.Partition) is not null), timestamp)).Values)
        {
            if (result is { Error: ErrorCode.None, Value.Offset: >= 0 })
            {
                offsets[result.Partition] = result.Value.Offset;
            }
        }

        return offsets;
    }

    private static GroupView WithCoordinator(KafkaClient client, GroupView group) => group with { Coordinator = client.Metadata.BrokerOf(Destination.Group(group.Id)) ?? group.Coordinator };

    /// <summary>Groups with a known coordinator share requests. The others, and those whose coordinator has moved, are asked one by one.</summary>
    private static async Task<Dictionary<string, GroupView>> AskCoordinatorsAsync(KafkaClient client, List<GroupView> groups, Ask ask)
    {
        Dictionary<string, GroupView> results = [];
        foreach (IGrouping<string, GroupView> batch in groups.Where(group => group.Coordinator >= 0).GroupBy(group => $"{group.Coordinator} {group.Type}"))
        {
            foreach (GroupView[] chunk in batch.Chunk(MaxGroupsPerRequest).Where(chunk => chunk.Length > 1))
            {
                await AskAsync(new Destination.Broker(chunk[0].Coordinator), chunk);
            }
        }

        foreach (GroupView group in groups.Where(group => results.GetValueOrDefault(group.Id)?.Error.IsRetriable() != false))
        {
            results[group.Id] = group with { Error = ErrorCode.GroupIdNotFound };
            await AskAsync(Destination.Group(group.Id), [group]);
        }

        return results;

        async Task AskAsync(Destination to, GroupView[] asked)
        {
            try
            {
                (await ask(to, asked[0].Type, [.. asked.Select(group => group.Id)])).ForEach(group => results[group.Id] = group);
            }
            catch (KafkaException e) when (e.Error is ErrorCode.GroupAuthorizationFailed or ErrorCode.UnsupportedVersion)
            {
                Array.ForEach(asked, group => results[group.Id] = group with { Error = e.Error, ErrorMessage = e.Message });
            }
        }
    }
}
