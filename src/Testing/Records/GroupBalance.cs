using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Coordination.Groups;
using Compat.Replication.Metadata;
using Compat.Testing.Traffic;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Testing.Records;

/// <summary>Checks for one assertion that a stable group has assigned its partitions, and that the members know where to read.</summary>
internal sealed class GroupBalance(TestKafka kafka)
{
    private const int MaxListed = 5;

    /// <summary>A sentence about a subscribed topic that did not exist at the last check; null if all did.</summary>
    public string? MissingTopic { get; private set; }

    /// <summary>The first partitions without a position at the last successful check.</summary>
    public IReadOnlyList<TopicPartition> Unread { get; private set; } = [];

    /// <summary>Whether every subscribed partition is assigned. A cooperative group is briefly stable while revoked ones have no owner.</summary>
    public async Task<bool> IsCompleteAsync(GroupSummary summary, int coordinator)
    {
        // Connect's workers read no partitions.
        if (summary is { GroupType: GroupView.Classic, ProtocolType: not GroupView.Consumer })
        {
            return true;
        }

        // During a rebalance the members are described without subscriptions, which would look complete.
        if (await DescribeAsync(summary, coordinator) is not ({ State: "Stable" } group, var subscribed)
            || group.Members.Count != summary.MemberCount
            || kafka.Client.LatestImage?.Topics is not { } topics)
        {
            return false;
        }

        HashSet<TopicPartition> assigned = [.. group.Members.SelectMany(member => member.Assignment)];
        string? missing = subscribed.FirstOrDefault(topic => !topics.TryGet(topic, out TopicImage? _));
        MissingTopic = missing is null ? null : $"A member subscribes to {missing}. {Report.NoPartition(topics, missing, 0)}";
        if (assigned.Count == 0 && subscribed.Length == 0)
        {
            MissingTopic = "The subscription matches no existing topic.";
        }

        if (assigned.Count == 0 || !subscribed.SelectMany(topic => PartitionsOf(topics, topic)).All(assigned.Contains))
        {
            return false;
        }

        IEnumerable<TopicPartition> unread = group.Type == GroupView.Share
            ? assigned.Except(await FindStartedAsync(group.Id, coordinator) ?? [])
            : group.Members.SelectMany(member => member.Assignment.Where(each => !kafka.Consumers.HasPosition(new MemberKey(group.Id, member.MemberId), each)));
        Unread = [.. unread.Take(MaxListed)];
        return true;
    }

    private static IEnumerable<TopicPartition> PartitionsOf(TopicsImage topics, string topic) =>
        Enumerable.Range(0, topics.TryGet(topic, out TopicImage? image) ? image.Partitions.Length : 0).Select(index => new TopicPartition(topic, index));

    private Task<Description?> DescribeAsync(GroupSummary summary, int coordinator) => summary.GroupType switch
    {
        GroupView.Consumer => AskAsync(coordinator, new ConsumerGroupDescribeRequest { GroupIds = [summary.GroupId] }, response => new Description(
            GroupResponses.ToView(response.Groups[0]), [.. response.Groups[0].Members.SelectMany(member => member.SubscribedTopicNames)])),
        GroupView.Share => AskAsync(coordinator, new ShareGroupDescribeRequest { GroupIds = [summary.GroupId] }, response => new Description(
            GroupResponses.ToView(response.Groups[0]), [.. response.Groups[0].Members.SelectMany(member => member.SubscribedTopicNames)])),
        GroupView.Streams => AskAsync(coordinator, new StreamsGroupDescribeRequest { GroupIds = [summary.GroupId] }, response => new Description(
            GroupResponses.ToView(response.Groups[0]), Subscribed: [])),
        _ => AskAsync(coordinator, new DescribeGroupsRequest { Groups = [summary.GroupId] }, response => new Description(
            GroupResponses.ToView(response.Groups[0]), [.. response.Groups[0].Members.SelectMany(member => ConsumerProtocolBytes.Subscribed(member.MemberMetadata) ?? [])])),
    };

    /// <summary>The partitions in which a share group has a start offset. The broker sets it at the first fetch.</summary>
    private Task<TopicPartition[]?> FindStartedAsync(string group, int coordinator) => AskAsync(
        coordinator,
        new DescribeShareGroupOffsetsRequest { Groups = [new() { GroupId = group, Topics = null }] },
        response => GroupResponses.ToView(response.Groups[0]).Offsets.Where(each => each.Offset >= 0).Select(each => each.Partition).ToArray());

    private async Task<TResult?> AskAsync<TResponse, TResult>(int broker, IRequest<TResponse> request, Func<TResponse, TResult> read)
        where TResponse : class, IWireMessage<TResponse>, IResponse
        where TResult : class
    {
        KafkaClient client = kafka.Client.Requests;
        using PeerResult<TResponse> answer = await client.TrySendAsync(broker, client.Request(request));
        return answer.IsAnswered ? read(answer.Response) : null;
    }

    private sealed record Description(GroupView Group, string[] Subscribed);
}
