using Compat.Brokers.Tests.Data;
using Compat.Brokers.Tests.Groups;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Sharing;

/// <summary>A member of a share group that says what it is told to.</summary>
internal sealed class ShareMember(MemoryBroker broker, TestClient client, string memberId, string group = "g")
{
    private int _sessionEpoch;
    private Uuid _topicId;

    public string MemberId => memberId;

    public int Epoch { get; private set; }

    public Task<ShareGroupHeartbeatResponse> HeartbeatAsync(int? epoch = null) => AskAsync(new ShareGroupHeartbeatRequest
    {
        GroupId = group,
        MemberId = memberId,
        MemberEpoch = epoch ?? Epoch,
        SubscribedTopicNames = (epoch ?? Epoch) == 0 ? [MemoryBroker.Topic] : null,
    });

    /// <summary>Changes settings of the group.</summary>
    public async Task ConfigureAsync(params (string Name, string Value)[] settings)
    {
        IncrementalAlterConfigsResponse response = await client.AskAsync<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(
            new()
            {
                Resources =
                [
                    new()
                    {
                        ResourceType = (sbyte)ConfigResourceType.Group,
                        ResourceName = group,
                        Configs = [.. settings.Select(setting => new IncrementalAlterConfigsRequest.AlterableConfig { Name = setting.Name, Value = setting.Value })],
                    },
                ],
            },
            1);
        Assert.Equal(ErrorCode.None, response.Responses[0].ErrorCode);
    }

    /// <summary>Creates a topic for dead letters and has the group send whole records there.</summary>
    public async Task KeepDeadLettersAsync(string topic, int partitions = 1)
    {
        CreateTopicsResponse created = await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(
            new() { Topics = [new() { Name = topic, NumPartitions = partitions, ReplicationFactor = 1, Configs = [new() { Name = "errors.deadletterqueue.group.enable", Value = "true" }] }] }, 7);
        Assert.Equal(ErrorCode.None, created.Topics[0].ErrorCode);
        await ConfigureAsync(("errors.deadletterqueue.topic.name", topic), ("errors.deadletterqueue.keep.record.enable", "true"));
    }

    /// <summary>Joins, and waits until share coordinators have begun the group's progress.</summary>
    public async Task<ShareGroupHeartbeatResponse> JoinAsync()
    {
        ShareGroupHeartbeatResponse joined = await HeartbeatAsync(0);
        Assert.Equal(ErrorCode.None, joined.ErrorCode);
        await Eventually.True(async () => (await DescribeOffsetsAsync(1)).Topics.Sum(topic => topic.Partitions.Count) > 0);
        return joined;
    }

    public async Task<DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup> DescribeOffsetsAsync(short version) =>
        (await client.AskAsync<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse>(
            new DescribeShareGroupOffsetsRequest { Groups = [new() { GroupId = group, Topics = null }] }, version)).Groups[0];

    /// <summary>Reads what there is in partition 0 of the topic, which may have been created anew since the last time.</summary>
    public async Task<ShareFetchResponse> FetchAsync(short version, int maxRecords = 500, int maxWaitMs = 0, params ShareFetchRequest.AcknowledgementBatch[] acknowledgements)
    {
        var request = new ShareFetchRequest
        {
            GroupId = group,
            MemberId = memberId,
            ShareSessionEpoch = _sessionEpoch,
            MaxWaitMs = maxWaitMs,
            MinBytes = 1,
            MaxRecords = maxRecords,
            BatchSize = 500,
            Topics = broker.TopicId != _topicId || acknowledgements.Length > 0
                ? [new() { TopicId = broker.TopicId, Partitions = [new() { PartitionIndex = 0, AcknowledgementBatches = [.. acknowledgements] }] }]
                : [],
            ForgottenTopicsData = broker.TopicId != _topicId && _sessionEpoch > 0 ? [new() { TopicId = _topicId, Partitions = [0] }] : [],
        };
        ShareFetchResponse response = await client.AskAsync<ShareFetchRequest, ShareFetchResponse>(request, version);
        if (response.ErrorCode == ErrorCode.None)
        {
            _sessionEpoch++;
            _topicId = broker.TopicId;
        }

        return response;
    }

    /// <summary>The records that the member gets, by offset.</summary>
    public async Task<List<(long Offset, string Value, int Delivery)>> ReadAsync(short version = 2, int maxRecords = 500, int maxWaitMs = 0)
    {
        ShareFetchResponse response = await FetchAsync(version, maxRecords, maxWaitMs);
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        return Records(response);
    }

    /// <summary>Reads until there is something. A broker that has just started has to find out first how far the group is.</summary>
    public async Task<List<(long Offset, string Value, int Delivery)>> ReadSomeAsync()
    {
        List<(long Offset, string Value, int Delivery)> read = [];
        await Eventually.True(async () => (read = await ReadAsync()).Count > 0);
        return read;
    }

    public static List<(long Offset, string Value, int Delivery)> Records(ShareFetchResponse response)
    {
        var records = new List<(long, string, int)>();
        foreach (ShareFetchResponse.PartitionData partition in response.Responses.SelectMany(topic => topic.Partitions))
        {
            Assert.Equal(ErrorCode.None, partition.ErrorCode);
            foreach ((long offset, string value) in DataFixture.Values(partition.Records.Memory))
            {
                if (partition.AcquiredRecords.Find(acquired => acquired.FirstOffset <= offset && offset <= acquired.LastOffset) is { } acquired)
                {
                    records.Add((offset, value, acquired.DeliveryCount));
                }
            }
        }

        return records;
    }

    public async Task<ErrorCode> AcknowledgeAsync(short version, long first, long last, params sbyte[] types)
    {
        ShareAcknowledgeResponse response = await client.AskAsync<ShareAcknowledgeRequest, ShareAcknowledgeResponse>(
            new ShareAcknowledgeRequest
            {
                GroupId = group,
                MemberId = memberId,
                ShareSessionEpoch = _sessionEpoch++,
                IsRenewAck = types.Contains((sbyte)4),
                Topics =
                [
                    new()
                    {
                        TopicId = broker.TopicId,
                        Partitions = [new() { PartitionIndex = 0, AcknowledgementBatches = [new() { FirstOffset = first, LastOffset = last, AcknowledgeTypes = [.. types] }] }],
                    },
                ],
            },
            version);
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        return response.Responses[0].Partitions[0].ErrorCode;
    }

    private async Task<ShareGroupHeartbeatResponse> AskAsync(ShareGroupHeartbeatRequest request)
    {
        if (request.MemberEpoch == 0)
        {
            await client.FindAsync(group);
        }

        ShareGroupHeartbeatResponse response = await client.AskAsync<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>(request, 1);
        if (response.ErrorCode == ErrorCode.None)
        {
            Epoch = response.MemberEpoch;
        }

        return response;
    }
}
