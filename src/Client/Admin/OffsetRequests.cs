using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Admin;

/// <summary>The offsets of partitions, and those that groups have committed.</summary>
public static class OffsetRequests
{
    /// <summary>The timestamp that asks for the end of a partition.</summary>
    public const long Latest = -1;

    /// <summary>The timestamp that asks for the start of a partition.</summary>
    public const long Earliest = -2;

    private const short FirstBatchedOffsetFetch = 8;
    private const short LastWithTopicNames = 9;

    /// <summary>Finds the first offset at or after a timestamp in each partition. Negative timestamps have Kafka's special meanings.</summary>
    /// <param name="client">The client.</param>
    /// <param name="partitions">The partitions.</param>
    /// <param name="timestamp">Milliseconds since 1970, <see cref="Latest"/> or <see cref="Earliest"/>.</param>
    /// <param name="readCommitted">Whether a partition ends at its first open transaction.</param>
    /// <param name="cancellation">Ends the operation.</param>
    public static Task<Dictionary<TopicPartition, PartitionResult<ListOffsetsResponse.ListOffsetsPartitionResponse>>> ListOffsetsAsync(
        this KafkaClient client, IEnumerable<TopicPartition> partitions, long timestamp, bool readCommitted = false, CancellationToken cancellation = default)
    {
        // An older broker would treat an unknown special value as a timestamp.
        short minVersion = timestamp switch { >= Earliest => 2, -3 => 7, -4 => 8, -5 => 9, _ => 11 };
        return client.SendToLeadersAsync(partitions, Build, Split, cancellation);

        PeerRequest<ListOffsetsResponse> Build(ILookup<string, TopicPartition> topics) => client.Request(
            new ListOffsetsRequest
            {
                ReplicaId = -1,
                IsolationLevel = (sbyte)(readCommitted ? 1 : 0),
                TimeoutMs = client.RequestTimeoutMs,
                Topics = ListOffsetsTopics(topics.SelectMany(topic => topic), timestamp, partition => partition),
            },
            minVersion);

        static IEnumerable<PartitionResult<ListOffsetsResponse.ListOffsetsPartitionResponse>> Split(ListOffsetsResponse response) =>
            from topic in response.Topics
            from partition in topic.Partitions
            select new PartitionResult<ListOffsetsResponse.ListOffsetsPartitionResponse>(new(topic.Name, partition.PartitionIndex), partition.ErrorCode, partition);
    }

    /// <summary>The topics of a ListOffsets request. Without <paramref name="epochOf"/>, a leader of any epoch may answer.</summary>
    public static List<ListOffsetsRequest.ListOffsetsTopic> ListOffsetsTopics<T>(
        IEnumerable<T> items, long timestamp, Func<T, TopicPartition> partitionOf, Func<T, int>? epochOf = null) =>
    [
        .. items.GroupBy(item => partitionOf(item).Topic).Select(topic => new ListOffsetsRequest.ListOffsetsTopic
        {
            Name = topic.Key,
            Partitions = [.. topic.Select(item => new ListOffsetsRequest.ListOffsetsPartition
            {
                PartitionIndex = partitionOf(item).Partition,
                CurrentLeaderEpoch = epochOf?.Invoke(item) ?? -1,
                Timestamp = timestamp,
            })],
        }),
    ];

    /// <summary><see cref="ListOffsetsAsync"/> for one partition; it throws that partition's error.</summary>
    public static async Task<long> ListOffsetAsync(
        this KafkaClient client, TopicPartition partition, long timestamp, bool readCommitted = false, CancellationToken cancellation = default) =>
        (await client.ListOffsetsAsync([partition], timestamp, readCommitted, cancellation))[partition].OrThrow().Offset;

    /// <summary><see cref="ListOffsetsAsync"/> that throws the error of any partition. The offset is -1 if no record is as new as the timestamp.</summary>
    public static async Task<Dictionary<TopicPartition, long>> RequireOffsetsAsync(
        this KafkaClient client, IEnumerable<TopicPartition> partitions, long timestamp, bool readCommitted = false, CancellationToken cancellation = default) =>
        (await client.ListOffsetsAsync(partitions, timestamp, readCommitted, cancellation)).Values.ToDictionary(result => result.Partition, result => result.OrThrow().Offset);

    /// <summary>All offsets that a group has committed.</summary>
    public static Task<Dictionary<TopicPartition, long>> CommittedOffsetsAsync(this KafkaClient client, string group, CancellationToken cancellation = default) =>
        client.CommittedOffsetsAsync(group, Destination.Group(group), cancellation);

    /// <summary>All offsets that a group has committed, from a broker that the caller chooses.</summary>
    public static async Task<Dictionary<TopicPartition, long>> CommittedOffsetsAsync(this KafkaClient client, string group, Destination coordinator, CancellationToken cancellation)
    {
        GroupView fetched = (await FetchCommitsAsync(client, coordinator, [group], cancellation))[0];
        KafkaException.ThrowIfError(fetched.Error, $"group {group}");
        var offsets = new Dictionary<TopicPartition, long>();
        foreach (OffsetView each in fetched.Offsets)
        {
            offsets[each.Partition] = each.Offset;
        }

        return offsets;
    }

    /// <summary>All start offsets of a share group. The offset is -1 where the group has not started.</summary>
    public static async Task<Dictionary<TopicPartition, long>> ShareStartOffsetsAsync(
        this KafkaClient client, string group, Destination coordinator, CancellationToken cancellation)
    {
        var request = new DescribeShareGroupOffsetsRequest { Groups = [new() { GroupId = group, Topics = null }] };
        DescribeShareGroupOffsetsResponse response = await client.SendAsync(coordinator, request, cancellation);
        List<GroupView> views = response.Groups.ConvertAll(GroupResponses.ToView);
        views.ForEach(view => KafkaException.ThrowIfError(view.Error, $"group {group}"));
        return views.SelectMany(view => view.Offsets).ToDictionary(each => each.Partition, each => each.Offset);
    }

    /// <summary>Commits offsets for a group. Without a member id and generation, the group must be empty.</summary>
    public static async Task CommitOffsetsAsync(
        this KafkaClient client, string group, IReadOnlyDictionary<TopicPartition, long> offsets, string memberId = "", int generation = -1, CancellationToken cancellation = default)
    {
        IEnumerable<OffsetView> views = offsets.Select(each => new OffsetView(each.Key, each.Value, Lag: null));
        PeerRequest<OffsetCommitResponse> request = client.CommitRequest(group, views, memberId, generation);
        OffsetCommitResponse response = await client.SendAsync(Destination.Group(group), request, errorOf: null, cancellation);
        if (FailureOf(group, response) is { } failure)
        {
            throw failure;
        }
    }

    /// <summary>The request that commits offsets.</summary>
    public static PeerRequest<OffsetCommitResponse> CommitRequest(
        this KafkaClient client, string group, IEnumerable<OffsetView> offsets, string memberId = "", int generation = -1)
    {
        var request = new OffsetCommitRequest { GroupId = group, MemberId = memberId, GenerationIdOrMemberEpoch = generation };
        foreach (IGrouping<string, OffsetView> topic in offsets.GroupBy(offset => offset.Partition.Topic))
        {
            request.Topics.Add(new() { Name = topic.Key });
            foreach (OffsetView each in topic)
            {
                request.Topics[^1].Partitions.Add(
                    new() { PartitionIndex = each.Partition.Partition, CommittedOffset = each.Offset, CommittedMetadata = each.Metadata });
            }
        }

        return client.Request(request, maxVersion: LastWithTopicNames);
    }

    /// <summary>The first error of a commit; null if it has none.</summary>
    public static KafkaException? FailureOf(string group, OffsetCommitResponse response)
    {
        foreach (var topic in response.Topics)
        {
            if (topic.Partitions.Find(each => each.ErrorCode != ErrorCode.None) is { ErrorCode: var error } failed)
            {
                return new KafkaException(error, $"group {group}, {topic.Name}-{failed.PartitionIndex}: {error.Message()}");
            }
        }

        return null;
    }

    /// <summary>The request that sets the start offsets of a share group.</summary>
    public static AlterShareGroupOffsetsRequest AlterShareOffsets(string group, IEnumerable<OffsetView> offsets)
    {
        var request = new AlterShareGroupOffsetsRequest { GroupId = group };
        foreach (IGrouping<string, OffsetView> topic in offsets.GroupBy(offset => offset.Partition.Topic))
        {
            request.Topics.Add(new() { TopicName = topic.Key });
            foreach (OffsetView each in topic)
            {
                request.Topics[^1].Partitions.Add(new() { PartitionIndex = each.Partition.Partition, StartOffset = each.Offset });
            }
        }

        return request;
    }

    /// <summary>The committed offsets of some groups. An old broker answers only for the first.</summary>
    internal static async Task<List<GroupView>> FetchCommitsAsync(KafkaClient client, Destination coordinator, List<string> groups, CancellationToken cancellation)
    {
        var batch = new OffsetFetchRequest();
        groups.ForEach(id => batch.Groups.Add(new() { GroupId = id, Topics = null }));
        PeerRequest<OffsetFetchResponse> request = client.Request(
            ApiKey.OffsetFetch, version => version >= FirstBatchedOffsetFetch ? batch : new OffsetFetchRequest { GroupId = groups[0], Topics = null }, minVersion: 2, LastWithTopicNames);
        OffsetFetchResponse response = await client.SendAsync(coordinator, request, errorOf: null, cancellation);
        return response.Groups.Count > 0 ? response.Groups.ConvertAll(GroupResponses.ToView) : [GroupResponses.ToView(groups[0], response)];
    }
}
